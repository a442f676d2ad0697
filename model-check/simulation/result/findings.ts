/**
 * Turns the end of one search or replay into a verdict. A failed execution runs again, to record its steps.
 *
 * @module
 */
import { legible } from "../../report/text/string.ts"
import { invalid } from "../base/simulation-error.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { Execution, Session } from "../execution/execution.ts"
import { conflictLines, unseenWriteLines } from "../reporting/conflicts.ts"
import { diagramOf, scheduleLines } from "../reporting/report.ts"
import { summaryLines } from "../reporting/summary.ts"
import { splitsWrites } from "../scheduling/facts.ts"
import { rejectWarmCaches } from "../search/first-schedule.ts"
import type { Progress, SearchEnd } from "../search/progress.ts"
import { tokenOf } from "../search/replay-token.ts"
import { deviationsOf, type Executed, isSuspect, repeated, type Run, unreviewed } from "../search/schedule.ts"
import { startLines } from "./report.ts"
import type { Findings, SimulationResult } from "./result.ts"
import { passingStartOf, timeOfDayLines } from "./time-of-day.ts"
import { warningsOfSearch } from "./untested.ts"

const CLOCK_REMEDY = "Connect as the owner of a default, function or view; drop any other such definition from the " +
  "test database; or, if time does not matter to the SQL, pass { virtualTime: false }"

const startOf = ({ fixture: { timeline } }: Session): Pick<SimulationResult, "startDate"> =>
  timeline.wasRead ? { startDate: new Date(timeline.start).toISOString() } : {}

const boundsOf = ({ bound, preemptions }: Progress): Pick<SimulationResult, "bound" | "preemptions"> => {
  if (bound === undefined) return preemptions ? { preemptions } : {}
  if (preemptions === undefined) return { bound }
  // Each of several deviations may be one that counts as two there.
  const covered = Math.min(bound, preemptions.bound === 1 ? 1 : Math.floor((preemptions.bound ?? 0) / 2))
  return { bound: covered, preemptions: { ...preemptions, schedulerBound: bound } }
}

const coverageOf = (
  progress: Progress,
  warnings: ReadonlyArray<SimulationWarning>,
): Omit<SimulationResult, "verdict" | "report"> => ({
  executions: progress.executions,
  steps: progress.steps,
  cut: progress.cuts,
  faults: progress.faults,
  ...boundsOf(progress),
  ...startOf(progress.session),
  ...warnings.length > 0 && { warnings },
})

/** The lines of a report of conflicting statements. At least half of them are for the schedule. */
const REPORT_LINES = 40

/** The headline, the replay token, and the name of the page. */
const FIXED_LINES = 3

const linesOf = (session: Session, { trace }: Execution, message = "", advice = 0): ReadonlyArray<string> => {
  const [{ maxLines }, { steps }] = [session.settings, trace!]
  const others = FIXED_LINES + advice + message.split("\n").length + session.warnings.list(false).length
  const room = Math.max(REPORT_LINES - others, REPORT_LINES / 2)
  const conflicts = maxLines === undefined && steps.length > room ? conflictLines(steps, room) : undefined
  const isLimited = maxLines !== undefined && maxLines < Infinity
  return (conflicts ?? (isLimited ? summaryLines(steps, maxLines, message) : scheduleLines(steps)))
    .map((line) => legible(line))
}

/** Why a violation leaves the verdict open, and the case in which it is a violation all the same. */
interface Excuse {
  readonly reason: string
  readonly condition: string
}

/**
 * Keeps the code from being blamed for stored SQL that stayed real. Until virtual time passes, the real clock is nearly
 * right, so a violation stands if it happens both with that clock slightly behind and with it slightly ahead.
 */
const doubtAboutSql = async (session: Session, run: Run): Promise<Excuse | undefined> => {
  const { timeline } = session.fixture
  const { realReading } = timeline.usage
  const repeats = (): Promise<boolean> => repeated(unreviewed(session), run).then(() => true, () => false)
  if (realReading === undefined || (!realReading.isLate && await timeline.withoutLead(repeats))) return undefined
  const reason = `an execution fails, perhaps because ${realReading.name} uses the real clock. ${CLOCK_REMEDY}`
  return { reason, condition: "If the clock is not the cause" }
}

const ROW_ORDER = "  A statement locks its rows one at a time. Sort them in the same order everywhere, or retry."

/** Says what the second search has done within a statement. */
const causeLines = ({ facts }: Progress, { seen, trace }: Executed["execution"]): ReadonlyArray<string> => {
  if (facts.pass === "pausedBatches" && seen.deadlockVictim) return [ROW_ORDER]
  return splitsWrites(facts) ? unseenWriteLines(trace!.steps).map((line) => legible(line)) : []
}

const MACHINES = "Each process counts as a machine with its own clock; tasks that share memory belong in one process."

/** The simulation cannot see that two processes share a variable, in which one might leave a date for the other. */
const machineLines = ({ clocks, kit, population }: Execution): ReadonlyArray<string> =>
  clocks?.hasFailed && !clocks.isShared && kit === undefined && population.processes.length > 1 ? [MACHINES] : []

/** Why a wrong clock may only have exposed the test itself. A kit's setup belongs to the store, whose time is right. */
const doubtAboutClocks = ({ clocks, kit }: Execution): Excuse | undefined => {
  if (!clocks?.hasFailed || clocks.scenarioReading === undefined || kit !== undefined) return undefined
  const reason =
    `an execution fails with a wrong clock, perhaps only because ${clocks.scenarioReading} on the right one. ` +
    "Use world.now there, or move that reading into a process or a fake"
  return { reason, condition: "If that reading is not the cause" }
}

const violated = async (
  progress: Progress,
  { execution, run }: Executed,
  replay: string,
  passingStart?: Date,
): Promise<Findings> => {
  const { facts, session } = progress
  const { violation } = run.ending as Extract<Run["ending"], { readonly type: "violated" }>
  const advice = [
    ...machineLines(execution),
    ...startLines(startOf(session)),
    ...passingStart ? timeOfDayLines(passingStart) : [],
  ]
  const cause = causeLines(progress, execution)
  const result = {
    ...coverageOf(progress, session.warnings.list(false)),
    ...passingStart && { passingStartDate: passingStart.toISOString() },
    replay,
    schedule: [...linesOf(session, execution, violation.message, advice.length + cause.length), ...cause],
  }
  const size = run.sample ? execution.faults.length : deviationsOf(run)
  const basis = { kind: "violation", size, unit: run.sample ? "fault" : "deviation", advice } as const
  const found = { passed: 0, basis, progress, facts }
  const diagram = diagramOf(execution.trace!.steps)
  const { openFailure } = execution
  const excuse = openFailure?.violation === violation
    ? { reason: openFailure.question, condition: "If it is a failure" }
    : doubtAboutClocks(execution) ?? await doubtAboutSql(session, run)
  if (excuse === undefined) return { ...found, result: { verdict: "violated", ...result, violation, diagram } }
  const { condition, reason } = excuse
  const open = { verdict: "incomplete", reason, ...result } as const
  return { ...found, result: open, basis: { ...basis, condition }, isSuspect: true, excused: violation }
}

/** The findings of the traced execution of a token. */
export const findingsOfReplay = async (progress: Progress, traced: Executed, token: string): Promise<Findings> => {
  const { facts, session } = progress
  const { execution, run: { ending } } = traced
  progress.count(execution)
  if (ending.type === "violated") return violated(progress, traced, token)
  progress.cuts = Number(ending.type === "cut")
  const reason = `one schedule was replayed, and ${ending.type === "cut" ? ending.reason : "it has no violation"}`
  const coverage = coverageOf(progress, session.warnings.list(false))
  const result = { verdict: "incomplete", reason, ...coverage, schedule: linesOf(session, execution) } as const
  return { result, passed: Number(ending.type === "passed"), basis: { kind: "replay" }, progress, facts }
}

/** The findings of a search that has ended. */
export const findingsOfSearch = async (progress: Progress, { limit, violation }: SearchEnd): Promise<Findings> => {
  const { cut, passed, session } = progress
  const { assumptions } = session
  if (violation !== undefined) {
    const traced = await repeated(session, violation)
    return violated(progress, traced, tokenOf(session, traced.run), await passingStartOf(session, traced.run))
  }
  rejectWarmCaches(session)
  // Only a complete search shows that no schedule has a result.
  if (progress.hasHistory && !progress.hasResults && limit === undefined && cut === undefined) {
    throw invalid(
      "no operation in the recorded history ever had a result that could be wrong; " +
        "call the function that world.record returns, and also record a read, or Drained for an at-least-once queue",
    )
  }
  const { isDisconnected, limits, list: assumed } = assumptions
  const sentences = assumed.map(({ message }) => message)
  const warnings = warningsOfSearch(progress, limit)
  const preventing = (what: SimulationWarning["prevents"]): string | undefined =>
    warnings.find(({ prevents }) => prevents === what)?.message
  const { lateReading } = session.fixture.timeline
  const lag = lateReading && `${lateReading} stayed on the real clock while virtual time passed. ${CLOCK_REMEDY}`
  const gap = isDisconnected ? assumptions.warning?.message : preventing("pass")
  const otherReason = gap ?? limit ?? lag ?? preventing("holds")
  // The execution that was cut off is repeated with a trace, so that its reason can name source lines.
  const ending = cut && (await repeated(session, cut)).run.ending
  const reason = ending?.type === "cut" ? ending.reason : otherReason
  const replay = cut && tokenOf(session, cut)
  const result: Findings["result"] = {
    verdict: reason === undefined ? "holds" : "incomplete",
    ...reason !== undefined && { reason },
    ...coverageOf(progress, warnings),
    ...replay !== undefined && { replay },
    ...sentences.length > 0 && { assumed, assumptions: sentences },
    ...limits.length > 0 && { limits },
  }
  // A larger search would not help with any other reason.
  const isLimited = reason !== undefined && (cut !== undefined || reason === limit)
  const basis = { kind: "search", isLimited, limits: passed > 0 && !gap ? assumptions.reportedLimits : [] } as const
  return { result, passed, isSuspect: isSuspect(cut), basis, progress, facts: progress.facts }
}
