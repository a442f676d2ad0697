/**
 * Decides a history with many timeouts, for any object.
 *
 * An update with an unknown outcome may take effect at any later time, so each dead end of an exact search tries every
 * subset of them. But most take effect soon or never. This search assumes so, first for a short time and then for longer
 * ones. Its witness is valid. Its failure proves nothing, but shows where a window may refute the history.
 *
 * @module
 */
import { RegisterTransitions } from "../../../../src/history/register-transitions.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../src/history/witness.ts"
import { concatenated } from "../../../../src/model/values/lookup.ts"
import { violationOf } from "../violation.ts"
import { anyObject } from "./decider.ts"
import { type Decider, eachTask } from "./inquiry.ts"
import { LAST_SLICE } from "./partition-search.ts"
import { prunedTransitions } from "./pruned-transitions.ts"
import { runWhile } from "./run-while.ts"
import { refutedWindow, WINDOW_STEPS } from "./window.ts"

/** The exact search copes with this many updates whose outcome is unknown. */
const FEW_TIMEOUTS = 8
/** The times after which an update expires, in mean durations of an operation. */
const EXPIRIES = [2, 16, 1_024]
/** A search gives up after this many steps without progress. Those on a register's table are far cheaper. */
const PATIENCE = { perEntry: 32, most: 2 ** 17, mostOnRegister: 2 ** 21 }

/** Updates with unknown outcomes take effect soon, or never. */
export const expiringTimeouts: Decider = {
  levels: ["linearizable"],
  objects: anyObject,
  can: "both",
  decide: eachTask((task, { check, criterion }) => {
    const { bytes, few = FEW_TIMEOUTS, hasTime } = check
    const { threads } = task.threads
    const entries = concatenated(threads)
    const completed = entries.filter(({ answer }) => answer !== undefined)
    const duration = completed.reduce((sum, { invoked, returned }) => sum + returned - invoked, 0) / completed.length
    if (!criterion.isAtomic || entries.length - completed.length <= few || !Number.isFinite(duration)) return undefined
    const transitions = prunedTransitions(new Transitions(criterion.object), entries)
    const most = transitions instanceof RegisterTransitions ? PATIENCE.mostOnRegister : PATIENCE.most
    const patience = Math.min(most, PATIENCE.perEntry * entries.length)
    for (const expiry of EXPIRIES) {
      const search = new WitnessSearch(transitions, threads, { bytes, expiry: expiry * duration })
      let [progress, since] = [0, 0]
      runWhile(search, Infinity, () => {
        if (search.progress > progress) [progress, since] = [search.progress, search.steps]
        return search.steps - since < patience && hasTime()
      })
      if (search.ending === "found") return task.operationsAt(search.order)
      const steps = Math.min(patience, WINDOW_STEPS)
      const window = refutedWindow(criterion, task.operations, task.operationsAt(search.stuck), steps, hasTime)
      if (window !== undefined) {
        search.extendLongest(LAST_SLICE)
        const [longest, stuck] = [task.operationsAt(search.longest), task.operationsAt(search.stuck)]
        return violationOf(check.object, check.operations, criterion, { problem: task, longest, stuck, window })
      }
      if (search.ending === "memory" || !hasTime()) break
    }
    return undefined
  }),
}
