/**
 * Kinds of steps: whether a step changes something, and whether something goes wrong in it. What may go wrong need not, so a fault is no
 * way out of a state.
 *
 * Each kind is a bit, so that one number says which kinds there are among several steps.
 *
 * @module
 */
import { CHANGE, FAULTY, STUTTER } from "../abi.ts"

/** A step that changes something, and that fairness owes at some time. */
export const OWED = 16

/** The same kinds of steps in which something goes wrong. */
export const faulty = (kinds: number): number => kinds << FAULTY

/**
 * The kind of a step.
 *
 * @param isFair - whether its action is. What goes wrong is never owed.
 */
export const kindOf = (changes: boolean, isFault: boolean, isFair = false): number => {
  const kind = changes ? CHANGE : STUTTER
  return isFault ? faulty(kind) : changes && isFair ? CHANGE | OWED : kind
}
