/**
 * Runs searches, and extracts the results that do not depend on scheduling.
 *
 * @module
 */
import type { Phase } from "../../../../model-check/check/plan.ts"
import { runPlan } from "../../../../model-check/check/run-plan.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Search } from "../../../../model-check/engine/explore/search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import type { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { isModelError } from "../../../../src/model/errors.ts"
import type { AnyModel } from "../../../../src/model/model.ts"
import type { Trace } from "../../../../src/model/trace.ts"

/** Milliseconds after which threads on a small model count as deadlocked. No timer can end a test that never yields. */
const DEADLOCK_TIMEOUT = 60_000
/** Deadlocked workers cannot join later searches, so those fail immediately. */
let areStuck = false

/** Calls `isDone` until it returns true, or throws at the timeout. */
export const until = (isDone: () => boolean): void => {
  const deadline = Date.now() + DEADLOCK_TIMEOUT
  while (!isDone()) {
    areStuck ||= Date.now() > deadline
    if (areStuck) throw new Error("the search does not end")
  }
}

/** Searches to the end. */
export const runToEnd = (search: Search): Report => {
  until(() => search.run(Infinity) === true)
  return search.report()
}

/** Runs a parallel search in a plan, which can fall back to one thread. Its pool of threads stays alive. */
export const withFallback = (model: AnyModel, options: SearchOptions, search: ParallelSearch): Search => {
  search.end = () => {}
  const threads = { count: 2, module: "", isDefault: true }
  const create = ({ on }: Phase) => on.has("threads") ? search : new ExplicitSearch(model, options)
  return runPlan(model, { ...options, threads }, create)
}

/** Stuttering forever counts as one step, as in the engine, which may choose either of two equally long lassos. */
const lengthOf = ({ loop, steps }: Trace): number => steps.length + Number(loop === steps.length - 1)

/** The parts of a report that depend neither on scheduling nor on caching. */
export const reportSummary = (
  { coverage, depth, distinct, generated, outside, properties, stuttering, verdict, ...report }: Report,
) => ({
  ...{ verdict, distinct, generated, depth, stuttering, outside },
  stopped: report.stopped,
  reached: report.reached,
  // Only a resumed search can have audited a sample of its checkpoint.
  remarks: report.typedRemarks?.filter(({ kind }) => kind !== "unaudited").map(({ text }) => text) ?? [],
  vacuous: report.vacuous,
  enabled: coverage.map(({ enabled }) => enabled),
  fresh: coverage.reduce((sum, { fresh }) => sum + fresh, 0),
  properties: properties.map(({ name, trace, verdict }) => [name, verdict, trace && lengthOf(trace)]),
})

/** The summary of a search, or the tag of its model error. */
export const outcome = (search: Search) => {
  try {
    return reportSummary(runToEnd(search))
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
