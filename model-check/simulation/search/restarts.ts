/**
 * Only an execution shows which clocks a scenario needs (`timeline.ts`), and which timers have work
 * (`package-timers.ts`). The search starts again whenever it has learnt either, and all attempts share one deadline.
 *
 * @module
 */
import { EventLoop, realTime } from "../base/event-loop.ts"
import { SimulationError } from "../base/simulation-error.ts"
import { underControl } from "../control/control.ts"
import { Assumptions } from "../execution/assumptions.ts"
import type { Session } from "../execution/execution.ts"
import { PackageTimers, Restart } from "../execution/guessing/package-timers.ts"
import { Warnings } from "../reporting/warnings.ts"
import type { Replay } from "./replay-token.ts"

/** Repeats a search, each time in a new session, until none of its executions calls for a restart. */
export const withRestarts = async <A>(
  shared: Pick<Session, "scenario" | "settings" | "sharing" | "timeline">,
  replay: Replay | undefined,
  search: (session: Session) => Promise<A>,
): Promise<A> => {
  const { settings, sharing, timeline } = shared
  let deadline = realTime() + settings.maxSeconds * 1_000
  let packageTimers = new PackageTimers(replay)
  for (;;) {
    const session: Session = {
      ...shared,
      settings: { ...settings, ...replay?.model },
      loop: new EventLoop(),
      assumptions: new Assumptions(settings, sharing),
      warnings: new Warnings(),
      packageTimers,
      deadline,
    }
    timeline.lateReading = undefined
    try {
      const found = await underControl(session.loop, () => search(session))
      if (session.error !== undefined) throw session.error
      return found
    } catch (thrown) {
      deadline = session.deadline
      const error = thrown instanceof Restart ? session.error ?? thrown : thrown
      // A client whose write was refused waits for the reply forever, and would stall the next setup.
      const hasEscaped = error instanceof SimulationError && error.reason === "escaped"
      if (hasEscaped || !(timeline.needsRestart || error instanceof Restart)) throw error
    }
    if (!timeline.needsRestart) continue
    // The wait for another simulation's database is no part of the search.
    const remaining = deadline - realTime()
    await timeline.prepareRestart()
    deadline = realTime() + remaining
    // With other clocks, the timers may have other work.
    packageTimers = new PackageTimers(replay)
  }
}
