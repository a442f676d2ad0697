/**
 * Marks actions of the library that are symmetric by construction, so that symmetry reduction need not call them under
 * every permutation. It is not exported to users: the checker trusts the mark.
 *
 * @module
 */
import type { AnyState } from "../actions/action.ts"

/** A predicate that contains everything user-defined in an action. */
export type Premise = (s: AnyState) => boolean

/** Keyed by the function, so an action that is wrapped or replaced loses its mark. */
const premises = new WeakMap<object, Premise>()

/** Declares that `run` commutes with every permutation of names under which `premise` keeps its value. */
export const equivariantGiven = <F extends object>(premise: Premise, run: F): F => {
  premises.set(run, premise)
  return run
}

/** The premise of a marked function. */
export const premiseOf = (run: object | undefined): Premise | undefined => run && premises.get(run)
