/**
 * A side search in which all delays are long. It joins once a default delay has ended before a timeout or lease might
 * have. Only its failures count, and it has a deadline of its own, so it costs the main search no verdict.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { splitsWrites } from "../scheduling/facts.ts"
import { Cursor } from "../search/cursor.ts"
import { byDeviations } from "../search/deviation-bounding.ts"
import type { StartSideSearch } from "../search/exhaustive.ts"
import { Progress } from "../search/progress.ts"
import { isSuspect } from "../search/schedule.ts"

/**
 * It tries each single fault, and prolongs each. Apart from that, it may take this many times the steps of the single
 * faults, this share of those of the main search, or this floor.
 */
const BUDGET = { factor: 4, share: 1 / 4, floor: 2_000 }

/** Starts the search with long delays. */
export const longDelays: StartSideSearch = (main) => {
  const deadline = main.session.deadline.spare
  /** The time in which no further execution starts. A confirmation that ran out of time would cost the verdict. */
  const reserve = deadline.remaining / 2
  const progress = new Progress({ ...main.session, deadline }, "skipped")
  const cursor = new Cursor(byDeviations(progress))
  /** The steps that the single faults have taken, once all have been tried. */
  let firstLevel = Infinity
  return {
    progress,
    hasTurn: (isAlone) => {
      const { next } = cursor
      if (!main.needsLongDelays || splitsWrites(main.facts) || next.done) return false
      if (progress.limit !== undefined || deadline.remaining < reserve) return false
      if (progress.work < BUDGET.share * main.work) return true
      const prolongsSingleFault = progress.bound === 1 && next.value.prolongs === true
      return isAlone && (prolongsSingleFault || progress.work < Math.max(BUDGET.factor * firstLevel, BUDGET.floor))
    },
    advance: async () => {
      const giveBack = main.session.deadline.lend()
      const found = await deadline.runningDuring(() => cursor.advance(progress))
      // After a failure, no further time could lead to `holds`.
      if (!isSuspect(progress.cut)) giveBack()
      // An execution that was cut off keeps the bound from rising.
      if (progress.bound || progress.cuts > 0) firstLevel = Math.min(firstLevel, progress.work)
      return found
    },
    end: () => {
      const { bound, cut, executions } = progress
      const isComplete = cursor.next.done && cursor.next.value.limit === undefined && cut === undefined
      if (executions > 0 && bound) {
        main.session.assumptions.longDelays = " A further search has tried longer ones" +
          `${isComplete ? "" : `, with at most ${counted(bound, "deviation")}`}; it skips repeated rounds of timers.`
      }
      return isSuspect(cut) ? { cut } : {}
    },
  }
}
