/**
 * Predicates that several suites use to declare their features and their progress for pairwise coverage.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"

/** Whether the local state of some process satisfies a predicate. */
export const somewhere = (predicate: (local: AnyState) => boolean) => (s: AnyState): boolean =>
  Object.values<AnyState>(s.state).some(predicate)

/** Whether a step makes a predicate true for the local state of some process. */
export const becomes = (predicate: (local: AnyState) => boolean) => (before: AnyState, after: AnyState): boolean =>
  Object.keys(after.state).some((name) => predicate(after.state[name]) && !predicate(before.state[name]))

/** Whether a client acquires a lock in a step. */
export const acquires = becomes(({ phase }) => phase === "holding")
