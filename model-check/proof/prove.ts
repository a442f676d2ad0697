/**
 * `prove`: runs proofs in a worker thread.
 *
 * The translation into formulas is trusted, so three tests precede every `proved`:
 *
 * | test | a failure gives |
 * |---|---|
 * | Before the solver starts, the real code is model-checked at sizes 1, 2 and 3, which share `--max-states` (10,000), to a depth of 250. | `not-inductive`, with a trace; or a warning, for an error that the proof does not cover |
 * | Random walks at sizes 2 and 3 must match the formulas step by step. | an error, and no verdict |
 * | The real handlers run from up to 750 mutated states that satisfy the invariants, with integers near the literals of your source. This sample misses many mistakes, and with a focus it ignores exceptions. | `not-inductive`, with the step |
 *
 * A mutated state may be unreachable. If the delay of a timer throws there, exclude the state with a lemma.
 *
 * @module
 */
import { Data, Effect, Queue } from "effect"
import { createRequire } from "node:module"
import { extname } from "node:path"
import { fileURLToPath } from "node:url"
import { Worker } from "node:worker_threads"
import { type Awaitable, awaitable } from "../../src/model/awaitable.ts"
import { isProof, type Proof, serialOf } from "../../src/system/proof/proof.ts"
import { type ProveOptions, withDefaults } from "./options.ts"
import type { ProofResult } from "./result.ts"
import type { Job, Report, Task } from "./worker.ts"

/**
 * The optional package that proofs need is not installed.
 *
 * @category Errors
 */
export class SolverMissing extends Data.TaggedError("SolverMissing")<{}> {
  override get message(): string {
    return "proofs need the package z3-solver; install it with: npm install --save-dev z3-solver@5.5.0"
  }
}

/**
 * A proof reached no verdict: its module cannot be loaded or exports another proof, an option or its definition is
 * invalid, the solver reported an error, or the formulas disagree with the real code.
 *
 * @category Errors
 */
export class ProofFailed extends Data.TaggedError("ProofFailed")<{ readonly reason: string }> {
  override get message(): string {
    return this.reason
  }
}

const isInstalled = (name: string): boolean => {
  try {
    return createRequire(import.meta.url).resolve(name) !== ""
  } catch {
    return false
  }
}

/** @throws an Error if the prover's thread could not load the proof. */
const taskOf = (proof: Proof): Task => {
  if (!isProof(proof)) throw new Error("prove was not given a proof; make one with proof({ name, module }, …)")
  const { module, name } = proof
  if (typeof module === "string" && module.startsWith("file:")) {
    return { name, module: module.replace(/[?#].*/, ""), serial: serialOf(proof) }
  }
  throw new Error(`the module of the proof ${name} is ${module}; give import.meta.url, in a file that is an ES module`)
}

const validated = <A>(validate: () => A): Effect.Effect<A, ProofFailed> =>
  Effect.try({ try: validate, catch: (error) => new ProofFailed({ reason: (error as Error).message }) })

/**
 * Starts a thread with a solver, and returns the function that proves on it, one proof at a time and none after a
 * failure. Its callback receives a counterexample to induction while the search for a real violation still runs.
 * Closing the scope ends the thread.
 *
 * @param loader - see {@link Job.loader}.
 */
export const startProver = Effect.fnUntraced(function*(options: ProveOptions, loader?: string) {
  const workerData: Job = { loader, options: yield* validated(() => withDefaults(options)) }
  if (!isInstalled("z3-solver")) return yield* new SolverMissing()
  const { behaviourOf } = yield* Effect.promise(() => import("./checking/behaviour.ts"))
  // This file runs from the sources and from `dist`.
  const file = new URL(`./worker${extname(fileURLToPath(import.meta.url))}`, import.meta.url)
  const reports = yield* Queue.unbounded<Report>()
  const fail = (failure: string): void => void Queue.offerUnsafe(reports, { failure })
  const worker = yield* Effect.acquireRelease(
    Effect.sync(() =>
      new Worker(file, { workerData, execArgv: ["--disable-warning=ExperimentalWarning"] })
        .on("message", (report: Report) => Queue.offerUnsafe(reports, report))
        .on("error", (error) => fail(error instanceof Error ? error.message : String(error)))
        .on("exit", (status) => fail(`the prover ended with status ${status} before it had a verdict`))
    ),
    (worker) => Effect.promise(() => worker.terminate()),
  )
  return Effect.fnUntraced(function*(
    proof: Proof,
    onPreliminary?: (result: ProofResult) => void,
  ): Effect.fn.Return<ProofResult, ProofFailed> {
    worker.postMessage(yield* validated(() => taskOf(proof)))
    let report = yield* Queue.take(reports)
    while ("preliminary" in report) {
      onPreliminary?.(report.preliminary)
      report = yield* Queue.take(reports)
    }
    if ("failure" in report) return yield* new ProofFailed({ reason: `${proof.name}: ${report.failure}` })
    if (report.behaviour === undefined || report.behaviour === behaviourOf(proof)) return report.result
    return yield* new ProofFailed({
      reason: `${proof.name}: the proof behaves differently when its module is loaded again; it must not depend on ` +
        "mocks, arguments of the process, or variables and files that have changed since",
    })
  })
})

/**
 * Proves the claims of a proof for every size, or explains why not. Only the verdict `proved` establishes anything.
 *
 * Node itself loads the proof's module again, in a worker thread. So the module must export the proof, must not be a
 * test file, and must import other files with their extensions.
 *
 * @example
 * ```ts
 * import { prove } from "touchstone/proof"
 * import { optimisticLockProof } from "touchstone/spec/lock"
 *
 * const result = await prove(optimisticLockProof)
 * result.verdict // => "proved"
 * ```
 *
 * @category Proving
 */
export const prove = (
  proof: Proof,
  options: ProveOptions = {},
): Awaitable<ProofResult, SolverMissing | ProofFailed> =>
  awaitable(Effect.scoped(Effect.flatMap(startProver(options), (proveOne) => proveOne(proof))))
