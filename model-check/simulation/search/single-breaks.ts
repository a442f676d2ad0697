/**
 * The first schedules of a pass that ends connections in another way. Each is the plain schedule with one fault, `lost` or
 * `failover`.
 *
 * @module
 */
import type { Strategy } from "../execution/execution.ts"
import type { Choice } from "../scheduling/agenda.ts"
import type { Progress, SearchEnd } from "./progress.ts"
import { following, type Schedule } from "./schedule.ts"

/** The positions 8, then 4 and 12, and so on, so that a budget which ends early has covered all parts of the schedule. */
const spread = <A>(items: ReadonlyArray<A>): ReadonlyArray<A> => {
  const strideOf = (index: number): number => (index + 1) & -(index + 1)
  return [...items.keys()].toSorted((one, other) => strideOf(other) - strideOf(one)).map((index) => items[index])
}

/** Runs the plain schedule, and then one for each such fault. It returns nothing if the usual search is to follow. */
export const searchSingleBreaks =
  (isBreak: (choice: Choice) => boolean) => async (progress: Progress): Promise<SearchEnd | undefined> => {
    // An execution of a swarm search needs a sample.
    if (progress.session.settings.search === "swarm") return undefined
    const schedules: Array<Schedule> = []
    const plain: Strategy = (choices, { step }) => {
      for (const [index, choice] of choices.entries()) if (isBreak(choice)) schedules.push([[step, index]])
      return 0
    }
    const execute = (strategy: Strategy) => progress.execute(strategy, undefined, progress.granularity("cooperative"))
    let run = await execute(plain)
    for (const schedule of spread(schedules)) {
      if (run.ending.type === "violated" || progress.limit !== undefined) break
      run = await execute(following(schedule, []))
    }
    if (run.ending.type === "violated") return { violation: run }
    const { limit } = progress
    return limit === undefined ? undefined : { limit }
  }
