/**
 * Fires the timers of packages that an execution has not waited for, to find out what they do. Each is followed alone,
 * in one schedule and without faults, so nothing that happens here is a verdict. See `package-timers.ts`.
 *
 * @module
 */
import { type PendingEvent, receiverOf } from "./actor.ts"
import type { Execution } from "./execution.ts"
import { isPackageTimer, type PackageTimer } from "./package-timers.ts"

/** A chain of timers is abandoned after this many in a row have led to no request. */
const QUIET_TIMERS = 4

/** A longer chain is endless. */
const MAX_TIMERS = 25
const MAX_STEPS = 1_000

/** The end of a connection is never delivered here, since it would free a lock that has leaked. */
const isClosing = ({ kind, message }: PendingEvent): boolean =>
  kind === "request" && message.label() === "close" &&
  message.lose === undefined

const isEnabled = (event: PendingEvent): boolean =>
  !event.isBackground && !isClosing(event) && (event.lane === undefined || event.lane[0] === event)

const byDueTime = (one: PendingEvent, other: PendingEvent): number => (one.timer?.due ?? 0) - (other.timer?.due ?? 0)

/** Takes a step, and returns whether it has had an effect that the search must explore. */
const take = async (execution: Execution, event: PendingEvent): Promise<boolean> => {
  const { agenda, arrivals, openCalls, realTime } = execution
  const { actor } = event
  agenda.now = Math.max(agenda.now, event.timer?.due ?? 0)
  agenda.remove(event)
  // A timer of the scenario may belong to the test's own pool, whose sockets are real.
  execution.current = actor.kind === "scenario" ? undefined : { action: "run", actor, event }
  realTime.stepped()
  receiverOf(event).dispatch(event.run)
  await realTime.servers(openCalls)
  for (const reply of arrivals.splice(0)) execution.schedule(reply)
  const hasThrown = execution.violation !== undefined
  execution.violation = undefined
  return hasThrown || event.kind === "request"
}

/** Follows a timer and all that it causes. Returns the timers that have led to work, unless that does not end. */
const follow = async (execution: Execution, first: PackageTimer): Promise<Array<PackageTimer> | "endless"> => {
  const { agenda } = execution
  const others = new Set(agenda.events.filter((event) => event !== first))
  const caused = (): Array<PendingEvent> => agenda.events.filter((event) => !others.has(event))
  const fired: Array<PendingEvent> = []
  let working = 0
  try {
    for (let steps = 0, next; !execution.hasFailed && (next = caused().filter(isEnabled).toSorted(byDueTime)[0]);) {
      if (next.kind === "timer" && fired.push(next) > working + QUIET_TIMERS) break
      if (fired.length > MAX_TIMERS || ++steps > MAX_STEPS) return "endless"
      if (await take(execution, next)) working = fired.length
    }
    const work = fired.slice(0, working).filter(isPackageTimer)
    // A periodic flush falls quiet, but does not end.
    const pending = new Set(caused().filter(isPackageTimer).map(({ housekeeper }) => housekeeper.place))
    return work.some(({ housekeeper }) => pending.has(housekeeper.place)) ? "endless" : work
  } finally {
    for (const event of caused()) agenda.remove(event)
  }
}

/** Fires timers, and returns those that do work. The execution keeps its time, its trace and its violation. */
export const lookAhead = async (
  execution: Execution,
  timers: ReadonlyArray<PackageTimer>,
): Promise<Array<PackageTimer>> => {
  const { agenda, current, now, session, trace, violation } = execution
  const lines = trace?.steps.length ?? 0
  const work: Array<PackageTimer> = []
  execution.violation = undefined
  execution.isScheduling = execution.isLookingAhead = true
  for (const timer of timers.toSorted(byDueTime)) {
    const found = await follow(execution, timer)
    if (found === "endless") {
      session.packageTimers.addEndless(timer)
      execution.assume(
        `Executions end although a periodic timer of ${timer.housekeeper.name} causes requests; a process that sleeps ` +
          "lets it fire.",
      )
    } else if (found.length > 0) work.push(...found)
    else execution.assume(`Executions end before the timers of ${timer.housekeeper.name} that cause no request.`)
  }
  execution.isScheduling = execution.isLookingAhead = false
  execution.violation = violation
  execution.current = current
  agenda.now = now
  trace?.steps.splice(lines)
  return work
}
