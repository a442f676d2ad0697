/**
 * Fuzzing for the project's own tests, through `touchstone/fast-check`.
 *
 * @module
 */
import * as fc from "fast-check"
import { behaviours, type FuzzedBehaviour } from "../../model-check/testing/fast-check/index.ts"
import type { AnyModel } from "../../src/index.ts"
import { runDetails } from "../support/run-details.ts"

/** How long to fuzz. */
export interface Effort {
  readonly walks: number
  /** From this many walks on, the search ends as soon as every `reachable` property has been reached. */
  readonly enough?: number
  readonly depth: number
  readonly seed: number
  /** Default: guided walks of the scheduler `swarm`. */
  readonly scheduler?: "rounds"
  /** Whether a counterexample is shrunk. Default: false. */
  readonly shrinks?: boolean
}

/** The result of fuzzing a model. */
export interface Fuzzed {
  /** The number of walks, including the one that failed. */
  readonly walks: number
  readonly counterexample: FuzzedBehaviour | undefined
  /** The `reachable` properties that no walk reached. */
  readonly unreached: ReadonlyArray<string>
}

/** Searches for a violation. */
export const search = async (
  model: AnyModel,
  { depth, enough = Infinity, scheduler, seed, shrinks = false, walks }: Effort,
): Promise<Fuzzed> => {
  const arbitrary = behaviours(model, scheduler === undefined ? { depth, guided: true } : { depth, scheduler })
  const unreached = () => Object.keys(arbitrary.reachedBy).filter((name) => arbitrary.reachedBy[name] === 0)
  let made = 0
  let hasFailed = false
  const isCorrect = fc.property(arbitrary, ({ violation }) => {
    hasFailed ||= violation !== undefined
    // This is how a predicate interrupts a run without failing it.
    if (!hasFailed && ++made > enough && unreached().length === 0) throw new fc.PreconditionFailure(true)
    return violation === undefined
  })
  const { counterexample, numRuns } = await runDetails(isCorrect, { seed, numRuns: walks, endOnFailure: !shrinks })
  return { walks: numRuns, counterexample: counterexample?.[0], unreached: unreached() }
}
