/**
 * Fires one timer of a package after the last step of an execution, and records what it causes. That happens in one
 * schedule and without faults, so it gives no verdict.
 *
 * @module
 */
import { promiseHooks } from "node:v8"
import { currentActor, outside, type PendingEvent, receiverOf } from "../../base/actor.ts"
import { callingProject } from "../../base/source-place.ts"
import type { Execution } from "../execution.ts"
import { guessOf } from "./guess.ts"
import {
  codeIn,
  type Effects,
  FAILED_ATTEMPT,
  isExpiry,
  isPackageTimer,
  MAX_TIMERS,
  type PackageTimer,
} from "./package-timers.ts"

/** A round with more steps is endless. */
const MAX_STEPS = 1_000

/** The effect of real I/O that a round has tried to do. */
export const REAL_IO = "real I/O"

/** Comes with that effect if the gate has refused the I/O. */
export const WITHHELD = "withheld"

/** The effect of a round after which a poller has work. */
export const RECOVERY = "recovery"

/** A timer of a package, and all that follows from it up to the next such timers. */
export interface Round {
  readonly timer: PackageTimer
  readonly time: number
  readonly effects: Effects
  /** Whether it has called the user's code before any request, as a cron job does. A queue fetches its job first. */
  readonly callsFirst: boolean
  /** The timers of packages that it has set. The first continues its loop, if any does. */
  readonly timers: ReadonlyArray<PackageTimer>
}

/** The end of a connection is never delivered here, since it would free a lock that has leaked. */
const isClosing = ({ kind, message }: PendingEvent): boolean =>
  kind === "request" && message.label() === "close" && message.lose === undefined

const isEnabled = (event: PendingEvent): boolean =>
  !event.isBackground && !isPackageTimer(event) && !isClosing(event) &&
  (event.lane === undefined || event.lane[0] === event)

/** Orders events by the time at which they are due. Those that are no timers come first. */
export const byDueTime = (one: PendingEvent, other: PendingEvent): number =>
  (one.timer?.due ?? 0) - (other.timer?.due ?? 0)

/** @param isGuarded - whether real I/O of the scenario is refused. The timer of the test's own pool closes real sockets. */
const makeCurrent = (execution: Execution, event: PendingEvent, isGuarded: boolean): void => {
  const { actor } = event
  execution.current = actor.kind !== "scenario" || isGuarded ? { action: "run", actor, event } : undefined
}

const take = async (execution: Execution, event: PendingEvent): Promise<void> => {
  const { agenda, openCalls, realTime, watchdog } = execution
  agenda.now = Math.max(agenda.now, event.timer?.due ?? 0)
  agenda.remove(event)
  realTime.stepped()
  watchdog.stepped()
  receiverOf(event).dispatch(event.run)
  await realTime.servers(openCalls)
  for (const reply of realTime.arrivals.splice(0)) execution.schedule(reply)
}

/**
 * Fires a timer at a time, or when it is due if that is later. The clock may move back for it.
 *
 * @param horizon - the time after which a round starts a dry run, which lasts until {@link rollBack}.
 * @param isSerial - takes the newest message first, so that concurrent calls run sequentially and cannot race.
 */
export const fire = async (
  execution: Execution,
  timer: PackageTimer,
  earliest: number,
  horizon: number,
  isSerial = false,
): Promise<Round> => {
  const { agenda, session } = execution
  const { gate } = guessOf(execution)
  // A cron job that no execution reaches must neither do real I/O, nor end the simulation by trying to.
  const isAhead = earliest > timer.timer.due || timer.timer.due > horizon
  let next: PendingEvent | undefined = timer
  const time = agenda.now = Math.max(earliest, timer.timer.due)
  Object.assign(timer.timer, { due: time })
  if (time > horizon) gate.dryRun ??= { rollbacks: [] }
  const others = new Set(agenda.events)
  const caused = (): Array<PendingEvent> => agenda.events.filter((event) => !others.has(event)).toSorted(byDueTime)
  const following = (): PendingEvent | undefined => {
    const enabled = caused().filter(isEnabled)
    return enabled.findLast(({ kind }) => isSerial && kind !== "timer") ?? enabled.at(0)
  }
  const effects = new Set<string>()
  const [places, findings] = [new Set<string>(), new Set<string>()]
  const taken = { requests: 0, timers: 0, steps: 0 }
  const withheld = gate.withheld.length
  let handler: Promise<unknown> | undefined
  // The user's code shows itself by the promises that it creates. A handler without any is seen by its acknowledgement.
  const stop = promiseHooks.onInit((promise) => {
    const place = currentActor() && callingProject()
    if (place === undefined) return
    if (places.size === 0 && taken.requests > 0) handler = promise
    places.add(place)
    if (isAhead && next !== undefined) makeCurrent(execution, next, true)
  })
  try {
    for (; next && !execution.hasFailed; next = following()) {
      if (++taken.steps > MAX_STEPS || (next.kind === "timer" && ++taken.timers > MAX_TIMERS)) break
      makeCurrent(execution, next, isAhead && places.size > 0)
      await take(execution, next)
      if (isAhead && session.error?.reason === "escaped") {
        effects.add(REAL_IO)
        delete session.error
      }
      if (next.kind === "request") effects.add(`request ${++taken.requests}`)
      if (isExpiry(timer) && next !== timer) effects.add("keyspace event")
      if (next.hasData) findings.add(`data ${findings.size + 1}`)
      if (execution.violation !== undefined) effects.add("error")
      execution.violation = undefined
    }
  } finally {
    stop()
  }
  if (gate.withheld.length > withheld) effects.add(REAL_IO).add(WITHHELD)
  const isRejected = await Promise.race([handler, undefined]).then(() => false, () => true)
  if (isRejected && !effects.has(REAL_IO)) effects.add(FAILED_ATTEMPT)
  // The user's poller may send the same requests with and without work. A package that deletes its old rows has none.
  if (places.size > 0) { for (const effect of places.union(findings)) effects.add(effect) }
  for (const event of caused()) if (!isPackageTimer(event)) agenda.remove(event)
  // A loop may set its first timer at another place than the later ones.
  const distance = ({ packageSite: { name, place } }: PackageTimer): number =>
    Number(place !== timer.packageSite.place) + Number(name !== timer.packageSite.name)
  const timers = caused().filter(isPackageTimer).toSorted((one, other) => distance(one) - distance(other))
  return { timer, time, effects, callsFirst: places.size > 0 && handler === undefined, timers }
}

/**
 * Fires a timer, and then the pollers of its package, whose work counts as its own. One timer of a queue frees the job of a
 * crashed worker, and another takes it, so neither has work alone.
 */
export const fireWithPollers: typeof fire = async (execution, timer, earliest, horizon) => {
  const { agenda, session: { packageTimers } } = execution
  const round = await fire(execution, timer, earliest, horizon)
  const effects = new Set(round.effects)
  const isPoller = (other: PackageTimer): boolean =>
    other.packageSite.name === timer.packageSite.name && other.timer.delay < timer.timer.delay &&
    packageTimers.isEndless(other)
  for (const poller of agenda.events.filter(isPackageTimer).filter(isPoller)) {
    // With jitter, the timer's own successor may be shorter than it is.
    if (round.timers.includes(poller) || !agenda.events.includes(poller)) continue
    Object.assign(poller.timer, { due: round.time })
    const polled = await fire(execution, poller, round.time, horizon)
    // Further requests alone are no work: a poller may have to reconnect.
    if (codeIn(packageTimers.workIn(poller, polled.effects)).size > 0) effects.add(RECOVERY)
  }
  return { ...round, effects }
}

/** Ends the dry run, if there is one. */
export const rollBack = async (execution: Execution): Promise<void> => {
  const { gate } = guessOf(execution)
  const rollbacks = gate.dryRun?.rollbacks ?? []
  while (rollbacks.length > 0) await outside(rollbacks.pop()!)
  gate.dryRun = undefined
}

/** Runs code that fires timers. The execution keeps its time, its trace and its violation. */
export const lookingAhead = async <A>(execution: Execution, body: () => Promise<A>): Promise<A> => {
  const { agenda, current, now, trace, violation } = execution
  const lines = trace?.steps.length ?? 0
  const earlier = new Set(agenda.events)
  execution.violation = undefined
  execution.phase = "lookAhead"
  execution.timeline.usage.looksAhead = execution.session.packageTimers.mayLeap
  const result = await body().finally(() => rollBack(execution))
  for (const event of agenda.events.filter((one) => !earlier.has(one))) agenda.remove(event)
  execution.phase = "check"
  execution.violation = violation
  execution.current = current
  agenda.now = now
  trace?.steps.splice(lines)
  return result
}
