/**
 * Decides which timers of packages an execution with a declared server waits for.
 *
 * Node waits for all of them. But a pool reaps its connections and a worker polls for as long as the program lives, and
 * the final check must not run an hour late because of them. A debounced write, or the poll that will find a job, looks
 * the same when its timer is set. The rule is: **what a timer does forever is idle, and whatever else it does is work.**
 *
 * `look-ahead.ts` applies that rule after each execution. If it finds work, the search restarts, and its executions
 * continue until that work is done: in ordinary steps if it is near, and otherwise with a leap (`leap.ts`), which
 * `review.ts` plans. The result names each package whose timers were ignored.
 *
 * @module
 */
import { getOrInsert } from "../../../../src/model/values/lookup.ts"
import { EXPIRY, type PendingEvent, type PendingTimer, type TimerSite } from "../../base/actor.ts"
import type { Ending } from "../../base/ending.ts"
import { mix, mixText } from "../../base/hash.ts"
import type { SimulationError } from "../../base/simulation-error.ts"
import { atPlace, type PackageSite, withoutFolder } from "../../base/source-place.ts"
import { TICK } from "../../control/missed-runs.ts"
import type { Knowledge, Leap, TimerPlan } from "../../scheduling/facts.ts"

/** A chain of more timers than this is endless. */
export const MAX_TIMERS = 25

/** How long an execution may wait for endless timers without a leap, in milliseconds. */
export const HORIZON = 10_000

/** A timer that may only do a package's housekeeping. */
export type PackageTimer = PendingTimer & { readonly packageSite: TimerSite }

/** Whether an event is such a timer, and would keep Node alive. */
export const isPackageTimer = (event: PendingEvent): event is PackageTimer =>
  event.packageSite !== undefined && !event.isBackground && !event.actor.isDaemon

/** Whether it expires a key of Redis. Its only work is an event for a subscriber, which the look-ahead cannot miss. */
export const isExpiry = ({ packageSite }: PackageTimer): boolean => packageSite.place === EXPIRY

/** What a timer has caused: its requests, their findings, its errors, and the places of the user's code that have run. */
export type Effects = ReadonlySet<string>

/** The effect of a handler that rejects a job. It is never idle, since a queue may retry that job a thousand times. */
export const FAILED_ATTEMPT = "failed attempt"

/** The effects that are places of the user's code. */
export const codeIn = (effects: Effects): Effects => new Set(effects.values().filter((one) => one.includes(":")))

const hashOf = ({ place }: Pick<PackageSite, "place">): number => mixText(0, withoutFolder(place)) >>> 0

/** The delay of a cron job depends on the time of day, so its id takes the place of that. */
const rhythmOf = ({ packageSite, timer }: PackageTimer): number => packageSite.job?.id ?? timer.delay

/** Equal for the timers of one loop. */
export const keyOf = (timer: PackageTimer): number => mix(hashOf(timer.packageSite), rhythmOf(timer)) >>> 0

/** Equal for the pollers that a leap wakes together. They may race, even if they run different code. */
export const loopOf = (timer: PackageTimer): number => mixText(rhythmOf(timer), timer.packageSite.name) >>> 0

/** The timers that a leap to the time `end` wakes. Cron jobs with the same next run may race, as two instances of one do. */
export const wokenAmong = (timers: ReadonlyArray<PackageTimer>, loop: number, end: number): Array<PackageTimer> => {
  const own = timers.filter((timer) => loopOf(timer) === loop)
  const dates = own.flatMap(({ packageSite }) => packageSite.job?.date ?? [])
  return dates.length === 0
    ? own.filter(({ timer }) => timer.due <= end)
    : timers.filter(({ packageSite: { job } }) => job && dates.some((date) => Math.abs(job.date - date) < TICK))
}

/** What the executions of a simulation have learnt about the timers of packages. */
export class PackageTimers {
  /** Whether a token has given a plan that needs no look-ahead. */
  readonly isFixed: boolean
  /** A replay leaps, or waits for an expiry, only if its token says so. */
  readonly mayLeap: boolean
  /** The packages with a timer that behaves differently after a leap, as the heartbeat of a lease does. */
  readonly punctual = new Set<string>()
  /** Whether the delayed work seems to be the recovery from a fault, since the plain schedule has none. */
  isRecovery = false
  /** Why executions leap to each sweeper, if they do, by {@link loopOf}. See `sweeper.ts`. */
  readonly sweepers = new Map<number, "needed" | "tolerated" | "ignored">()
  /** The user's code that each sweeper runs without a fault, if the check passes before it. */
  readonly plainSweeps = new Map<number, Effects>()
  /** Whether the check seems to need the next run of a cron job. It does not if any execution has passed without one. */
  cronJobs: "needed" | "optional" | undefined
  /** The places of the timers that free the job of a crashed worker, which a poller then takes. */
  readonly recoverers = new Set<string>()
  /** The names of the remotes that have done real I/O in any execution. */
  readonly realRemotes = new Set<string>()
  /** The error of a search that finds no violation, if a check has failed perhaps because a request was withheld. */
  undecided: SimulationError | undefined
  /** How executions have ended without their delayed work, by their losses if that work is a recovery. */
  readonly #earlyEndings = new Map<string, Set<string>>()
  /** The effects that each endless timer repeats. */
  readonly #idle = new Map<number, Effects>()
  /** The effects of its sweeps that executions do not wait for. */
  readonly #skipped = new Map<number, Effects>()
  readonly #knowledge: Knowledge

  constructor(knowledge: Knowledge, isReplay: boolean) {
    this.#knowledge = knowledge
    this.isFixed = isReplay && this.isBeyondReplay
    this.mayLeap = !isReplay
    // A replay cannot see the schedule that has passed.
    if (isReplay) this.cronJobs = "optional"
  }

  get plan(): TimerPlan {
    return this.#knowledge.facts
  }

  /** Whether executions that must agree have ended differently without their delayed work. */
  get isSuspect(): boolean {
    return this.#earlyEndings.values().some(({ size }) => size > 1)
  }

  /** Whether executions wait for the keyspace event `expired`. */
  get awaitsExpiry(): boolean {
    return this.plan.work.has(hashOf({ place: EXPIRY }))
  }

  /** Whether a replay could not learn the plan from its one schedule. */
  get isBeyondReplay(): boolean {
    const { leaps, schedulers, wait } = this.plan
    return leaps.length > 0 || wait !== undefined || this.awaitsExpiry || schedulers.size > 0
  }

  /** @param settledAt - the time at which the execution would have ended without the timers of packages. */
  isAwaited(event: PendingEvent, settledAt: number): boolean {
    if (!isPackageTimer(event)) return false
    const { wait = -Infinity, work } = this.plan
    const { packageSite, timer: { delay, due } } = event
    return due <= settledAt + wait || (delay <= (work.get(hashOf(packageSite)) ?? 0) && !this.isEndless(event))
  }

  isEndless(timer: PackageTimer): boolean {
    return this.plan.endless.has(keyOf(timer))
  }

  /** The effects that a timer is known to repeat forever. */
  idleOf(timer: PackageTimer): Effects {
    return this.#idle.get(keyOf(timer)) ?? new Set()
  }

  /** The effects of a round that are neither idle nor those of a skipped sweep. */
  workIn(timer: PackageTimer, effects: Effects): Effects {
    return effects.difference(this.idleOf(timer)).difference(this.#skipped.get(keyOf(timer)) ?? new Set())
  }

  skipSweep(timer: PackageTimer, effects: Effects): void {
    this.#addRepeated(this.#skipped, keyOf(timer), effects)
  }

  addIdle(timer: PackageTimer, effects: Effects): void {
    this.#addRepeated(this.#idle, keyOf(timer), effects)
  }

  #addRepeated(known: Map<number, Effects>, key: number, effects: Effects): void {
    this.#knowledge.learn({ endless: new Set(this.plan.endless).add(key) })
    known.set(key, effects.union(known.get(key) ?? new Set<string>()).difference(new Set([FAILED_ATTEMPT])))
  }

  isScheduler(site: PackageSite): boolean {
    return this.plan.schedulers.has(hashOf(site))
  }

  /** Restarts the search, since the timers from this place get other keys. */
  addScheduler(site: PackageSite): never {
    return this.restartWith([], { schedulers: new Set(this.plan.schedulers).add(hashOf(site)), leaps: [] })
  }

  isHeartbeat(site: PackageSite): boolean {
    return this.plan.heartbeats.has(hashOf(site))
  }

  /** Restarts the search if the short timeouts of an execution that was cut off, counted by place, show a new heartbeat. */
  findHeartbeats(timeouts: ReadonlyMap<string, number>): void {
    const heartbeats = new Set(this.plan.heartbeats)
    for (const [place, count] of timeouts) if (count > MAX_TIMERS) heartbeats.add(hashOf({ place }))
    if (heartbeats.size > this.plan.heartbeats.size) throw this.#knowledge.restart("timerPlan", { heartbeats })
  }

  /** Restarts the search, which then also waits for timers like these. */
  restartWith(timers: ReadonlyArray<PackageTimer>, change: Partial<TimerPlan> = {}): never {
    const work = new Map(this.plan.work)
    for (const { packageSite, timer: { delay } } of timers) {
      work.set(hashOf(packageSite), Math.max(delay, work.get(hashOf(packageSite)) ?? 0))
    }
    this.#earlyEndings.clear()
    this.undecided = undefined
    throw this.#knowledge.restart("timerPlan", { ...change, work })
  }

  /**
   * Records how an execution ends without its delayed work, and returns whether a comparable one disagrees.
   *
   * @param losses - is given if that work is a recovery from them.
   */
  noteEarly(ending: Ending, losses?: string): boolean {
    const endings = getOrInsert(this.#earlyEndings, losses ?? "", () => new Set<string>())
    if (ending.type === "passed") endings.add("passed")
    // A loss may fail one assertion in every schedule, while a race fails another.
    if (ending.type === "violated") {
      endings.add(losses === undefined ? "" : atPlace(Object(ending.violation.error).stack))
    }
    return endings.size > 1
  }

  /** Runs an execution that neither leaps nor waits for an expiry. */
  withoutDelayedWork<A>(run: () => Promise<A>): Promise<A> {
    const { leaps, work } = this.plan
    const others = [...work].filter(([place]) => place !== hashOf({ place: EXPIRY }))
    this.#knowledge.learn({ leaps: [], work: new Map(others) })
    return run().finally(() => this.#knowledge.learn({ leaps, work }))
  }

  /** Restarts the search, with a leap to the first of these. */
  restartAfter(leaps: ReadonlyArray<Leap>): never {
    const leap = leaps.reduce((first, other) => other[0] < first[0] ? other : first)
    const loops = new Set(leaps.map(([, loop]) => loop))
    const racing = loops.size > 1 ? this.plan.racing.union(loops) : this.plan.racing
    throw this.#knowledge.restart("timerPlan", { leaps: [...this.plan.leaps, leap], racing })
  }
}
