/**
 * Verdicts in the test's own thread, with one solver for all tests: starting a worker for each takes seconds.
 *
 * @module
 */
import { type ProveOptions, withDefaults } from "../../../model-check/proof/options.ts"
import type { ProofResult } from "../../../model-check/proof/result.ts"
import { type Refutation, refute } from "../../../model-check/proof/solving/counterexample.ts"
import { followsFromHints, type Outcome, proveInductive, Prover } from "../../../model-check/proof/solving/induction.ts"
import { obligationsOf } from "../../../model-check/proof/solving/obligation.ts"
import { type Solver, startSolver } from "../../../model-check/proof/solving/solver.ts"
import { proofText } from "../../../model-check/proof/text.ts"
import { decide } from "../../../model-check/proof/verdict.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { translationOf } from "./modules.ts"

let started: Promise<Solver> | undefined

export const solver = (): Promise<Solver> =>
  // Z3 defines a global `Worker` for the threads of its timers. Without it, a query that depends on time fails.
  started ??= startSolver().finally(() => Reflect.deleteProperty(globalThis, "Worker"))

/** The result as users get it: the model checker may find a violation before the solver starts. */
export const usersResultOf = async (proof: Proof, own?: Solver): Promise<ProofResult> =>
  decide(proof, own ?? await solver(), withDefaults({ maxStates: 300 }))

/** The result if the solver goes first, whichever part of the prover then finds a counterexample. */
export const plainResultOf = async (proof: Proof, options: ProveOptions = {}, own?: Solver): Promise<ProofResult> =>
  decide(proof, own ?? await solver(), withDefaults({ maxStates: 300, ...options }), false)

/** Whether the solver accepts the formulas if each statement has hints that name all invariants. */
export const isAcceptedWithHints = async (proof: Proof): Promise<boolean> => {
  const translation = await translationOf(proof)
  const uses = translation.goals.map(({ name }) => name)
  const goals = translation.goals.map((goal) => ({
    ...goal,
    hints: { uses, usesLocally: uses, excludesFailures: true },
  }))
  const prover = new Prover(await solver(), { ...translation, goals }, { seed: 0, effort: 0.01 })
  return proveInductive(prover, () => "open").kind === "proved"
}

/** The solver's own answer about the steps of one handler. That saves minutes in a large proof. */
export const outcomeOfHandler = async (proof: Proof, name: string): Promise<Outcome<Refutation>> => {
  const translation = await translationOf(proof)
  const transitions = translation.transitions.filter(({ handler }) => handler === name)
  const prover = new Prover(await solver(), { ...translation, transitions }, withDefaults({}))
  return proveInductive(prover, (obligation, size) => refute(prover, proof.define, obligation, size))
}

/** Whether the solver shows that one handler preserves one lemma of a proof with hints. */
export const isPreserved = async (proof: Proof, lemma: string, handler: string): Promise<boolean> => {
  const translation = await translationOf(proof)
  const prover = new Prover(await solver(), translation, withDefaults({}))
  return obligationsOf(translation, translation.goals)
    .filter(({ goal, transition }) => goal?.name === lemma && transition?.handler === handler)
    .every((obligation) => followsFromHints(prover, obligation))
}

/** The result. The solver must not accept a false claim, with or without hints, even if a later test would notice. */
export const resultOf = async (proof: Proof, options: ProveOptions = {}): Promise<ProofResult> => {
  const result = await plainResultOf(proof, options)
  if (result.verdict === "proved" || result.verdict === "refused") return result
  const isContradicted = result.verdict === "not-inductive" && result.counterexample.contradictsSolver
  if (isContradicted || await isAcceptedWithHints(proof)) throw new Error(`the solver accepts ${proofText(result)}`)
  return result
}
