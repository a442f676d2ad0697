/**
 * Opens a replay token whose schedule no longer exists or fails, because the scheduler or the scenario has changed. The
 * search then runs again, and starts from the token's faults, workload and deviations. It looks for the violation that the
 * token names. So no release needs to imitate the scheduler of an earlier one, except as the facts `isLegacy`,
 * `hasRealWait` and `hasRealAofWait`, and the granularity's `sparesDefaultFibers` say.
 *
 * The releases up to 0.18.0 guessed how long time runs in a scenario without `world.runFor`. Such a token implies a
 * time, which the search uses too.
 *
 * @module
 */
import { SimulationError } from "../base/simulation-error.ts"
import { currentExecution, type Execution, type Session } from "../execution/execution.ts"
import { TimeIsUnstated } from "../execution/unstated-time.ts"
import { withNotes } from "../result/outcome.ts"
import type { Findings } from "../result/result.ts"
import type { Facts } from "../scheduling/facts.ts"
import { type FaultModel, FAULTS, hasGlobalFaults } from "../scheduling/options.ts"
import { type Period, SHORT } from "../scheduling/periods.ts"
import { EPOCH } from "../scheduling/timeline.ts"
import type { Guess, Replay } from "../search/replay-token.ts"
import { following, type Schedule } from "../search/schedule.ts"
import { searchSample } from "../search/swarm.ts"
import type { Prelude } from "./pass.ts"

/** A replay, or a search if there is no token. */
export interface Opening extends Pick<Session, "scenario" | "settings" | "sought"> {
  readonly replay?: Replay
  readonly prelude?: Prelude
  /** Where the clock of a search starts, unless that is the usual date. */
  readonly date?: Pick<Facts, "origin" | "recordedStart"> & Partial<Pick<Facts, "hasRealWait">>
}

type Faults = FaultModel["faults"]

type Open = (opening: Opening) => Promise<Findings>

/** Ends a replay whose execution is not the one that its token has recorded. */
export class Misfit extends Error {}

const SEARCHED =
  "the schedule of the replay token no longer exists or no longer fails, so this is the result of a new " +
  "search with its faults."

/** The executions of a swarm search that has no limit of its own. */
const SWARM_EXECUTIONS = 1_000

/** A later scheduler mostly adds steps. So the search first tries the old deviations, this many steps later at most. */
const SHIFTS = { steps: 8, executions: 500 }

/** Long enough for one poll of any queue or scheduler that those releases followed, in milliseconds. */
const POLL = 31_000

const HOUR = 3_600_000

/** A token of 0.11.0 does not say for which near timers its execution has waited. */
const UNRECORDED: Guess = { wait: POLL, work: [], leaps: [], hasRivals: false, hasScheduler: false }

/** The schedules whose last deviation is `total` steps later, and whose other ones are at most that much later. */
function* shifted(schedule: Schedule, total: number): Generator<Schedule> {
  const [step, choice] = schedule.at(-1)!
  if (schedule.length === 1) return yield [[step + total, choice]]
  for (let before = 0; before <= total; before++) {
    for (const start of shifted(schedule.slice(0, -1), before)) yield [...start, [step + total, choice]]
  }
}

/** Tries the execution of a token, and those close to it. */
export const near = ({ granularity, plan, schedule }: Replay): Prelude => async (progress) => {
  if (plan !== undefined) return searchSample(progress, plan)
  if (schedule.length === 0) return undefined
  // A search must start with the plain schedule, which `first-schedule.ts` repeats.
  await progress.execute(following([], []))
  for (let total = 0; total <= SHIFTS.steps; total++) {
    for (const other of shifted(schedule, total)) {
      if (progress.executions >= SHIFTS.executions || progress.limit !== undefined) return undefined
      const run = await progress.execute(following(other, []), undefined, granularity)
      if (run.ending.type === "violated") return { violation: run }
    }
  }
  return undefined
}

/** A period that includes the job at the end of a leap. */
const periodOf = (leap: number, { hasRivals, hasScheduler }: Guess): Period => {
  // A cron scheduler would drop the runs that are skipped.
  if (hasScheduler) return { after: 0, length: leap + POLL }
  // Skipping postpones a package's short timers, so a sweeper's next round may be a whole period away.
  if (!hasRivals) return { after: leap, length: SHORT + 1_000 }
  // Rivals race only if they stay in phase. Skipping whole hours keeps the phase of any period that divides an hour.
  const after = Math.max(0, Math.floor((leap - SHORT) / HOUR)) * HOUR
  return { after, length: leap - after + POLL }
}

const periodsOf = (guess: Guess): ReadonlyArray<Period> => [
  { after: 0, length: Math.max(guess.wait, ...guess.work.map((delay) => delay + POLL)) },
  ...guess.leaps.map((leap) => periodOf(leap, guess)),
]

/** The budgets of a token must not hide the faults that a test has allowed since. */
const withAdded = (recorded: Faults, given: Faults): Faults => ({
  ...recorded,
  ...Object.fromEntries(FAULTS.map((fault) => [fault, Math.max(recorded[fault], given[fault])])),
  maxSkew: given.maxSkew || recorded.maxSkew,
})

const withNote = (findings: Findings, advice = ""): Findings =>
  withNotes(findings, [{ kind: "staleToken", message: SEARCHED + advice }])

/** Searches for the time that a guess implies, unless the scenario states its own by now. */
const searchFor = async (guess: Guess, { facts }: Replay, search: Opening, open: Open): Promise<Findings> => {
  const [periods, { origin = "serverless", recordedStart }] = [periodsOf(guess), facts]
  let isStated = false
  const findings = await open({
    ...search,
    // The leaps lead to the jobs of the recorded date. This search takes the place of a replay, so WAIT is as it was.
    date: {
      origin,
      recordedStart,
      hasRealWait: facts.hasRealWait === true && !hasGlobalFaults(search.settings.faults),
    },
    scenario: async (world) => {
      const stated = currentExecution().population.periods
      const check = await search.scenario(world)
      isStated = stated.length > 0
      if (!isStated) stated.push(...periods)
      return check
    },
  })
  if (isStated) return withNote(findings)
  const calls = periods.filter(({ after, length }) => after + length > 0 || periods.length === 1)
    .map(({ after, length }) => `world.runFor(${length}${after > 0 ? `, { after: ${after} }` : ""})`)
  return withNote(findings, ` To use a new token, add this to the setup: ${calls.join("; ")}`)
}

/**
 * Follows a search at the present with one on the token's date, on which the bug may depend. If the very first execution
 * fails there, the cause may just as well be a fixture with the real time, so that is only a warning.
 */
const withRecordedDate = async (
  present: Findings,
  { facts }: Replay,
  search: Opening,
  open: Open,
): Promise<Findings> => {
  const { origin, recordedStart } = facts
  const { isSuspect, result: { startDate, violation } } = present
  // The data of a real server must not meet another date.
  const hasOwnDate = origin === "serverless" && recordedStart !== undefined && recordedStart !== EPOCH
  const mayDiffer = hasOwnDate && startDate !== undefined && Date.parse(startDate) !== recordedStart
  if (violation !== undefined || isSuspect || !mayDiffer) return withNote(present)
  const dated = await open({ ...search, date: { origin, recordedStart } }).catch(() => undefined)
  if (dated?.result.violation && dated.result.executions > 1) return withNote(dated)
  if (dated?.passed && !dated.isSuspect) return withNote(present)
  return withNote(
    present,
    ` It says nothing about the token's date, ${new Date(recordedStart).toISOString()}, on which the scenario does ` +
      "not pass. Unless your fixtures need the present, a bug depends on that date.",
  )
}

/** There are no findings if the token does not fit. */
const attempt = (opening: Opening, open: Open): Promise<Findings | undefined> =>
  open(opening).catch((error: unknown) => error instanceof Misfit ? undefined : Promise.reject(error))

/**
 * An old token without a date had its execution in 2035, where a program would find real data expired. So it first runs
 * at the present, which stands unless the program has read the date and may safely run at that one.
 */
const attemptUndated = async (replay: Replay, given: Opening, open: Open): Promise<Findings | undefined> => {
  let execution: Execution | undefined
  const atPresent = await attempt({
    ...given,
    scenario: (world) => (execution = currentExecution(), given.scenario(world)),
    replay: { ...replay, facts: { ...replay.facts, recordedStart: undefined } },
  }, open)
  if (!execution?.timeline.wasRead || execution.population.hasRealServer) return atPresent
  return attempt({ ...given, replay }, open).catch((error: unknown) =>
    error instanceof SimulationError && error.reason === "escaped" && atPresent?.result.violation
      ? atPresent
      : Promise.reject(error)
  )
}

/** Replays a token, and searches unless that execution still fails: an edit may only have moved the bug. */
export const replayOrSearch = async (replay: Replay, given: Opening, open: Open): Promise<Findings> => {
  const [{ scenario }, settings] = [given, { ...given.settings, ...replay.model }]
  const swarm = { search: "swarm", maxExecutions: Math.min(settings.maxExecutions, SWARM_EXECUTIONS) } as const
  const search = {
    scenario,
    settings: {
      ...settings,
      faults: withAdded(settings.faults, given.settings.faults),
      ...replay.plan && settings.search !== "swarm" && swarm,
    },
    prelude: near(replay),
    sought: replay.violation,
  }
  if (replay.guess !== undefined) return searchFor(replay.guess, replay, search, open)
  const run = (token: Replay): Promise<Findings | undefined> =>
    token.isOld && token.facts.recordedStart === EPOCH
      ? attemptUndated(token, { scenario, settings }, open)
      : attempt({ scenario, settings, replay: token }, open)
  const replayed = await run(replay).catch(async (error: unknown) => {
    if (!(error instanceof TimeIsUnstated)) throw error
    // A timer is left, so the final check might fail only because it comes before a job.
    const waited = await searchFor(UNRECORDED, replay, search, open)
    return waited.result.violation ? waited : run({ ...replay, mayHaveWaited: false })
  })
  // A token may name an execution that was cut off. But the steps of an old one may exist, and yet lead elsewhere.
  const isCut = replayed?.passed === 0 && !replay.isOld
  if (replayed && (isCut || replayed.result.violation || replayed.isSuspect)) return replayed
  return open(search).then(
    (present) => withRecordedDate(present, replay, search, open),
    (error) =>
      replay.isOld && error instanceof TimeIsUnstated
        ? searchFor(UNRECORDED, replay, search, open)
        : Promise.reject(error),
  )
}
