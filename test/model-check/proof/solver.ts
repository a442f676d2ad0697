/**
 * Verdicts in the test's own thread, with one solver for all tests: starting a worker for each takes seconds.
 *
 * @module
 */
import { type ProveOptions, withDefaults } from "../../../model-check/proof/options.ts"
import type { ProofResult } from "../../../model-check/proof/result.ts"
import { type Solver, startSolver } from "../../../model-check/proof/solving/solver.ts"
import { decide } from "../../../model-check/proof/verdict.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"

let started: Promise<Solver> | undefined

export const solver = (): Promise<Solver> =>
  // Z3 defines a global `Worker` for the threads of its timers. Without it, a query that depends on time fails.
  started ??= startSolver().finally(() => Reflect.deleteProperty(globalThis, "Worker"))

export const resultOf = async (proof: Proof, options: ProveOptions = {}): Promise<ProofResult> =>
  decide(proof, await solver(), withDefaults({ maxStates: 300, ...options }))
