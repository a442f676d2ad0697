/**
 * What searches say of a model, whoever has found what.
 *
 * @module
 */
import type { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import type { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { isModelError } from "../../../../src/model/errors.ts"

/** Threads that are not done with a small model after so many milliseconds wait for each other. No timer can end a test that never yields. */
const PATIENCE = 60_000
/** Then they come to no other search either. */
let areStuck = false

/** Goes on with a search until it says that it is done. */
export const until = (isDone: () => boolean): void => {
  const deadline = Date.now() + PATIENCE
  while (!isDone()) {
    areStuck ||= Date.now() > deadline
    if (areStuck) throw new Error("the search does not end")
  }
}

/** Searches to the end. */
export const ended = (search: ExplicitSearch | ParallelSearch): Report => {
  until(() => search.run(Infinity))
  return search.report()
}

/** What does not depend on who has found what, or what was learned on the path. */
export const said = (
  { coverage, depth, distinct, generated, outside, properties, stuttering, verdict, ...report }: Report,
) => ({
  ...{ verdict, distinct, generated, depth, stuttering, outside },
  stopped: report.stopped,
  reached: report.reached,
  remarks: report.remarks,
  vacuous: report.vacuous,
  enabled: coverage.map(({ enabled }) => enabled),
  fresh: coverage.reduce((sum, { fresh }) => sum + fresh, 0),
  properties: properties.map(({ name, trace, verdict }) => [name, verdict, trace?.steps.length]),
})

/** What is said, or why the model is refused. */
export const outcome = (search: ExplicitSearch | ParallelSearch) => {
  try {
    return said(ended(search))
  } catch (error) {
    if (!isModelError(error)) throw error
    return error._tag
  }
}

/** The verdict on each property, and the length of its trace. */
export const verdicts = ({ properties }: Report) =>
  Object.fromEntries(
    properties.map(({ name, trace, verdict }) => [
      name,
      { verdict, ...(trace !== undefined && { steps: trace.steps.length - 1 }) },
    ]),
  )
