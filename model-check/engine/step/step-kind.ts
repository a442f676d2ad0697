/**
 * Step kinds: whether a step changes the state, and whether it is a fault. Faults are optional, so a state that only a
 * fault can leave is a deadlock.
 *
 * Each kind is one bit, so a single number summarises the kinds of several steps.
 *
 * @module
 */
import { CHANGE, FAIR_STEP, FAULTY, STUTTER } from "../abi.ts"

/** Converts a bit mask of step kinds to its fault version. For example, `faulty(CHANGE)` is a state-changing fault. */
export const faulty = (kinds: number): number => kinds << FAULTY

/**
 * The kind of a step.
 *
 * @param isFair - whether its action is fair. Fairness never applies to faults.
 */
export const kindOf = (changes: boolean, isFault: boolean, isFair = false): number => {
  const kind = changes ? CHANGE : STUTTER
  return isFault ? faulty(kind) : changes && isFair ? CHANGE | FAIR_STEP : kind
}
