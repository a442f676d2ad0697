/**
 * Fires the timers of packages that an execution has not waited for, to tell their work from their idle rounds. See
 * `package-timers.ts`.
 *
 * Each timer is followed alone, from the time at which the execution ended: first as it would run, and then once a year.
 * A job is done after a few of those years, whereas heartbeats, maintenance and cron jobs recur in all of them.
 *
 * @module
 */
import type { PackageSite } from "../../base/source-place.ts"
import type { Execution } from "../execution.ts"
import { type Guess, guessOf } from "./guess.ts"
import {
  codeIn,
  type Effects,
  HORIZON,
  isExpiry,
  isPackageTimer,
  MAX_TIMERS,
  type PackageTimer,
} from "./package-timers.ts"
import {
  byDueTime,
  fire,
  fireWithPollers,
  lookingAhead,
  REAL_IO,
  RECOVERY,
  rollBack,
  type Round,
  WITHHELD,
} from "./round.ts"

const MINUTE = 60_000

/** In milliseconds. */
export const DAY = 86_400_000

/** A little over a year. */
export const YEAR = 400 * DAY

/** For how many years a timer is followed, and how many of the last count as idle. */
const YEARS = { all: 36, idle: 8 }

/** The user's code counts as idle only after this many rounds. It may be a job that adds itself again, or a backlog. */
const ROUNDS_OF_CODE = 128

/** A chain of timers is abandoned after this many in a row have had no effect. */
const QUIET_TIMERS = 4

/** A queue may need this many rounds to recover the job of a crashed worker: it first only marks the job as stalled. */
const ROUNDS_OF_RECOVERY = 3

/** A timer that an execution has left, and the rounds that have followed from it. */
interface Chain {
  readonly first: PackageTimer
  readonly near: ReadonlyArray<Round>
  /** The timer that continues it, if it has not ended. */
  readonly next: PackageTimer | undefined
}

interface Work {
  /** The timers of the chains that end, up to the last with an effect. */
  readonly finite: Array<PackageTimer>
  /** The rounds of each endless timer that were not idle. */
  readonly polled: Map<PackageTimer, ReadonlyArray<Round>>
}

/** Whether a job may be locked by a worker that has crashed, or has never heard that it got the job. */
const mayStrandJob = ({ faults }: Execution): boolean => faults.some(({ kind }) => kind === "crash" || kind === "lost")

const hasEffects = ({ effects }: Round): boolean => effects.size > 0

const effectsOf = (rounds: ReadonlyArray<Round>): Effects => new Set(rounds.flatMap(({ effects }) => [...effects]))

const commonTo = (rounds: ReadonlyArray<Round>): Effects => {
  const all = rounds.filter(hasEffects).map(({ effects }) => effects)
  return all.reduce((common, one) => common.intersection(one), all[0] ?? new Set())
}

const workOf = ({ session }: Execution, first: PackageTimer, rounds: ReadonlyArray<Round>): Array<Round> =>
  rounds.filter(({ effects }) => session.packageTimers.workIn(first, effects).size > 0)

const needsMoreRounds = ({ session }: Execution, first: PackageTimer, rounds: ReadonlyArray<Round>): boolean => {
  const work = session.packageTimers.workIn(first, effectsOf(rounds.slice(-YEARS.idle)))
  // Refused I/O eventually stops throwing, which would look like the end of a job.
  return rounds.filter(hasEffects).length < ROUNDS_OF_CODE && codeIn(work).size > 0 && !work.has(REAL_IO)
}

const isQuiet = (rounds: ReadonlyArray<Round>): boolean =>
  rounds.length - rounds.findLastIndex(hasEffects) > QUIET_TIMERS

const addIdle = ({ session }: Execution, { first, near }: Chain, effects: Effects): void => {
  for (const timer of [first, ...near.filter(hasEffects).map((round) => round.timer)]) {
    session.packageTimers.addIdle(timer, effects)
  }
}

/** @param isBrief - stops early, if the first rounds are known to be idle. */
const follow = async (
  execution: Execution,
  first: PackageTimer,
  start: number,
  { horizon = Infinity, isBrief = false },
): Promise<Chain> => {
  const { agenda, session: { packageTimers } } = execution
  const near: Array<Round> = []
  const pending = (): Array<PackageTimer> =>
    [first, ...near.flatMap(({ timers }) => timers)].filter((timer) => agenda.events.includes(timer))
  const enough = mayStrandJob(execution) ? ROUNDS_OF_RECOVERY : 1
  agenda.now = start
  for (let next; !execution.hasFailed && (next = pending().toSorted(byDueTime).at(0));) {
    near.push(await fire(execution, next, agenda.now, horizon))
    // Keys without a subscriber say nothing about those that expire later.
    if (!isExpiry(first) && isQuiet(near)) break
    if (near.length >= MAX_TIMERS && !(isBrief && needsMoreRounds(execution, first, near))) break
    const isIdle = packageTimers.isEndless(first) && workOf(execution, first, near).length === 0
    if (isBrief && isIdle && near.length >= enough) break
  }
  await rollBack(execution)
  const active = [first, ...near.filter(hasEffects).map(({ timer }) => timer)]
  const loop = pending().find((timer) =>
    active.some(({ packageSite }) => packageSite.place === timer.packageSite.place)
  )
  return { first, near, next: loop ?? (near.length >= MAX_TIMERS ? pending()[0] : undefined) }
}

/** Follows an endless chain through the years, learns its idle effects, and returns those rounds. */
const followFar = async (execution: Execution, chain: Chain, start: number): Promise<Array<Round>> => {
  const { first, near, next } = chain
  // Some effects are idle only in the present, as the renewal of a lease is.
  if (near.some(hasEffects)) addIdle(execution, chain, commonTo(isQuiet(near) ? [] : near.slice(MAX_TIMERS / 2)))
  // Likewise, a poller runs other code before the gate withholds its requests.
  const sent = near.filter((round) => hasEffects(round) && !round.effects.has(WITHHELD))
  if (near.some(({ effects }) => effects.has(WITHHELD))) {
    addIdle(execution, chain, commonTo(sent.slice(sent.length / 2)))
  }
  const far: Array<Round> = []
  for (let timer = next; timer && execution.agenda.events.includes(timer) && !execution.hasFailed;) {
    far.push(await fire(execution, timer, start + YEAR * (far.length + 1), start + HORIZON))
    const isDone = far.length >= YEARS.all && !needsMoreRounds(execution, first, far)
    // A scheduler may run all its jobs from one timer, in turns.
    const idleRounds = first.packageSite.job === undefined ? YEARS.idle : Math.ceil(far.length / 2)
    if (isDone) addIdle(execution, chain, effectsOf(far.slice(-idleRounds)))
    if (isDone || workOf(execution, first, [...near, ...far]).length === 0) break
    timer = far.at(-1)!.timers[0]
  }
  await rollBack(execution)
  return far
}

/**
 * The place of a timer that is set for each run of a cron job, if there is a new one. A scheduler that polls the clock
 * instead must see it leap, to find a distant job. An interval is not late for its owner, who reads no clock.
 */
const newScheduler = (chains: ReadonlyArray<Chain>): PackageSite | undefined => {
  // The first run may be late, and so be dropped.
  const rounds = chains.flatMap(({ near }) => near.slice(1))
  const polls = ({ place }: PackageSite): boolean =>
    rounds.some(({ callsFirst, timer }) =>
      timer.packageSite.place === place && !callsFirst && timer.timer.delay < MINUTE
    )
  const isJob = ({ first, near, next }: Chain): boolean =>
    first.packageSite.job === undefined && next?.packageSite.isRearmed === true &&
    next.packageSite.place === first.packageSite.place &&
    near.some(({ callsFirst }) => callsFirst)
  return chains.filter(isJob).map(({ first }) => first.packageSite).find((site) => !polls(site))
}

/** The round in which a maintenance timer frees the job of a crashed worker within a day, if it does. */
const findRecovery = async (
  execution: Execution,
  first: PackageTimer,
  rare: PackageTimer,
  start: number,
): Promise<Round | undefined> => {
  Object.assign(rare.timer, { due: start + DAY })
  const round = await fireWithPollers(execution, rare, start, start + HORIZON)
  await rollBack(execution)
  if (!round.effects.has(RECOVERY)) return undefined
  execution.session.packageTimers.recoverers.add(first.packageSite.place)
  return round
}

/** Follows all timers that an execution has left, and names those that it ignores. */
const findWork = async (execution: Execution): Promise<Work> => {
  const { now, session: { packageTimers } } = execution
  const { unfired } = guessOf(execution)
  const chains: Array<Chain> = []
  for (const timer of unfired.filter((one) => packageTimers.mayLeap || !isExpiry(one)).toSorted(byDueTime)) {
    chains.push(await follow(execution, timer, now, { horizon: now + HORIZON, isBrief: true }))
  }
  const scheduler = packageTimers.mayLeap ? newScheduler(chains) : undefined
  if (scheduler !== undefined) packageTimers.addScheduler(scheduler)
  const work: Work = { finite: [], polled: new Map() }
  /** The current timer of each loop that is rarer than a poller. */
  const rareTimers = new Map<PackageTimer, PackageTimer>()
  for (const chain of chains) {
    const { first, near, next } = chain
    const { name } = first.packageSite
    if (next === undefined && !packageTimers.isEndless(first)) {
      work.finite.push(...near.slice(0, near.findLastIndex(hasEffects) + 1).map(({ timer }) => timer))
    } else {
      const far = await followFar(execution, chain, now)
      const rounds = workOf(execution, first, [...near, ...far])
      const rare = far.some(hasEffects) ? far.at(-1)!.timers.at(0) : undefined
      if (rare !== undefined && rare.timer.delay > HORIZON) rareTimers.set(first, rare)
      if (rounds.length > 0) work.polled.set(first, rounds)
    }
    if (packageTimers.isEndless(first)) {
      execution.assume(
        `Executions end although a periodic timer of ${name} causes requests or runs your code, since it repeats ` +
          "that forever, as a heartbeat or a cron job does.",
      )
    } else if (near.length > 0 && !near.some(hasEffects)) {
      execution.assume(`Executions end before the timers of ${name} that cause no request.`)
    }
  }
  for (const [first, rare] of mayStrandJob(execution) && work.finite.length === 0 ? rareTimers : []) {
    if (work.polled.size > 0 || !execution.agenda.events.includes(rare)) continue
    const round = await findRecovery(execution, first, rare, now)
    if (round !== undefined) work.polled.set(first, [round])
  }
  return work
}

/**
 * Restarts the search if the execution has ended before work that it can wait for. Otherwise returns the timers that have
 * work further away.
 */
export const lookAhead = async (execution: Execution): Promise<Guess["distant"]> => {
  const { session } = execution
  const { settledAt } = guessOf(execution)
  const { fixture, packageTimers } = session
  const { finite, polled } = await lookingAhead(execution, () => findWork(execution))
  if (session.error !== undefined) return new Map()
  if (polled.size > 0) fixture.knowledge.learn({ repeatsJitter: true })
  const times = [...polled.values()].flat().map(({ time }) => Math.ceil(time - settledAt!))
  const wait = Math.max(...times.filter((time) => time <= HORIZON))
  if (wait > (packageTimers.plan.wait ?? -1)) packageTimers.restartWith(finite, { wait })
  if (finite.length > 0) packageTimers.restartWith(finite)
  return new Map(polled.entries().map(([timer, rounds]) => [timer, effectsOf(rounds)]))
}

/** The unfired timers that run the user's code forever. */
export const cronJobsIn = (execution: Execution): Array<PackageTimer> =>
  guessOf(execution).unfired.filter((timer) => codeIn(execution.session.packageTimers.idleOf(timer)).size > 0)

/** Runs each cron job once, if that is due within a day. A scheduler that polls the clock needs a leap for that. */
export const fireCronJobs = (execution: Execution): Promise<void> =>
  lookingAhead(execution, async () => {
    const { now } = execution
    for (const timer of cronJobsIn(execution).filter(({ timer: { due } }) => due <= now + DAY)) {
      const { callsFirst, timers } = await fire(execution, timer, now, Infinity)
      if (!callsFirst && timers.length > 0) await fire(execution, timers[0], now + DAY, Infinity)
    }
  })

/** Fires all remaining timers, idle or not, except for cron jobs that would only remove the evidence of a race. */
export const fireAll = (execution: Execution): Promise<void> =>
  lookingAhead(execution, async () => {
    const { agenda, faults, session: { packageTimers } } = execution
    const { unfired } = guessOf(execution)
    if (packageTimers.cronJobs === "optional" && faults.length === 0) {
      for (const job of unfired) if (job.packageSite.job !== undefined) agenda.remove(job)
    }
    for (const timer of unfired.toSorted(byDueTime)) await follow(execution, timer, agenda.now, {})
    // A timer may have made work for one that was followed before it, as a relay does for a worker.
    for (const timer of agenda.events.filter(isPackageTimer)) {
      await follow(execution, timer, agenda.now, { isBrief: true })
    }
  })
