/**
 * The thread in which proofs run. The solver blocks it, and the load hook that rewrites modules stays inside it.
 *
 * @module
 */
import { parentPort, workerData } from "node:worker_threads"
import type { Serial } from "../../src/system/proof/serial.ts"
import { registerTransformHook } from "../project/transform-hook.ts"
import type { ProveOptions } from "./options.ts"
import type { ProofResult } from "./result.ts"
import type { Solver } from "./solving/solver.ts"

/** The settings of a thread. */
export interface Job {
  readonly options: Required<ProveOptions>
  /** The URL of a module whose `loadModule` imports the proofs' modules. Node's own `import` unless given. */
  readonly loader: string | undefined
}

/** The message that asks a thread for a proof. */
export interface Task {
  readonly module: string
  readonly name: string
  readonly serial: Serial | undefined
}

/**
 * One result or failure for each task; nothing follows a failure. Rejected code may be impure, so it is not sampled.
 * A `preliminary` result may come first.
 */
export type Report =
  | { readonly preliminary: ProofResult }
  | { readonly result: ProofResult; readonly behaviour: string | undefined }
  | { readonly failure: string }

const { loader, options } = workerData as Job
const report = (message: Report): void => parentPort!.postMessage(message)
/** There is no listener during a task, so the thread exits if a module waits for something that never happens. */
const nextTask = (): Promise<Task> => new Promise((resolve) => parentPort!.once("message", resolve))

const { serialOf } = await import("../../src/system/proof/proof.ts")
const { isSameProof } = await import("../../src/system/proof/serial.ts")
const { behaviourOf } = await import("./checking/behaviour.ts")
const { Mismatch } = await import("./checking/interpretation.ts")
const { SolverError, startSolver } = await import("./solving/solver.ts")
const { decide, proofNamed } = await import("./verdict.ts")

const reasonOf = (error: unknown): string => {
  if (error instanceof SolverError) return `the solver reported an error: ${error.message}`
  if (!(error instanceof Mismatch)) return error instanceof Error ? error.message : String(error)
  return `the formulas disagree with the real code: ${error.message}; unless a handler or a statement is impure, this ` +
    "is a bug in Touchstone, please report it"
}

if (loader === undefined) registerTransformHook()
try {
  const { loadModule }: { readonly loadModule: (url: URL) => Promise<object> } = loader === undefined
    ? { loadModule: (url: URL) => import(url.href) }
    : await import(loader)
  let solver: Solver | undefined
  for (;;) {
    const { module, name, serial } = await nextTask()
    const proof = proofNamed(await loadModule(new URL(module)), module, name)
    if (!isSameProof(serial, serialOf(proof))) {
      throw new Error(
        `this is not the proof that ${module} exports under that name; make each ` +
          "variant with proof({ name, module }, …), with its own name and the import.meta.url of the file " +
          "that exports it",
      )
    }
    solver ??= await startSolver()
    const result = await decide(proof, solver, options, true, (preliminary) => report({ preliminary }))
    report({ result, behaviour: result.verdict === "refused" ? undefined : behaviourOf(proof) })
  }
} catch (error) {
  report({ failure: reasonOf(error) })
}
