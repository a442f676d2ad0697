/**
 * Finds the callbacks that reject every request. For example, a saga's step that lacks a `return` always fails. The
 * saga then satisfies its invariants vacuously, because its later steps never run.
 *
 * @module
 */
import type { Attempt } from "../../../src/model/caught-error.ts"
import type { Report, Vacuous } from "../report.ts"

/**
 * The prefix of the milestone that records a callback's success. The callback's name follows it. Checkpoints store
 * these milestones, so their form must not change.
 */
const SUCCEEDED = "touchstone/succeeded "
/**
 * The prefix of the milestone that records a callback's rejection of a request. Checkpoints store these milestones, so
 * the prefix must not change.
 */
const REJECTED = "touchstone/rejected "

/** Returns the milestone to record for one call of a callback. It says whether the call succeeded or rejected. */
export const milestoneOf = ({ callback, hasSucceeded }: Attempt): string =>
  (hasSucceeded ? SUCCEEDED : REJECTED) + callback

const goalOf = (callback: string): string => `${callback} succeeds`

/**
 * Classifies callbacks by the milestones of a complete search. A callback is `reached` if it has succeeded at least
 * once, and `vacuous` if it was called but never succeeded.
 */
export const callbackCoverage = (milestones: Iterable<string>): Required<Pick<Report, "reached" | "vacuous">> => {
  const all = [...milestones].toSorted()
  const [succeeded, rejected] = [SUCCEEDED, REJECTED].map((prefix) =>
    all.filter((milestone) => milestone.startsWith(prefix)).map((milestone) => milestone.slice(prefix.length))
  )
  return {
    reached: succeeded.map(goalOf),
    vacuous: rejected.filter((callback) => !succeeded.includes(callback)).map((callback): Vacuous => ({
      kind: "milestone",
      name: goalOf(callback),
      reason: "every call returned undefined or threw; check that it has a `return`",
      callback,
      mayBe: true,
    })),
  }
}
