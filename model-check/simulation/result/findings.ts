/**
 * Turns the end of a search into a verdict and a report.
 *
 * @module
 */
import type { SpaceTime } from "../../report/diagram/space-time.ts"
import { counted } from "../../report/text/count.ts"
import { legible } from "../../report/text/string.ts"
import type { SimulatedViolation } from "../base/ending.ts"
import type { SimulatedFault } from "../base/simulated-fault.ts"
import type { SimulationAssumption } from "../base/simulation-assumption.ts"
import { invalid, SimulationError } from "../base/simulation-error.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { SplitWrites } from "../base/split-writes.ts"
import type { Execution, Session } from "../execution/execution.ts"
import { conflictLines, unseenWriteLines } from "../reporting/conflicts.ts"
import { diagramOf, scheduleLines } from "../reporting/report.ts"
import { summaryLines } from "../reporting/summary.ts"
import { isObstacle, splitsWrites } from "../scheduling/facts.ts"
import type { EditedDefinition, Fixture } from "../scheduling/fixture.ts"
import { FAULTS } from "../scheduling/options.ts"
import { rejectWarmCaches } from "../search/first-schedule.ts"
import type { Progress, SearchEnd } from "../search/progress.ts"
import { tokenOf } from "../search/replay-token.ts"
import { deviationsOf, type Executed, isSuspect, repeated, type Run, unreviewed } from "../search/schedule.ts"
import { passingStartOf, timeOfDayLines } from "./time-of-day.ts"
import { warningsOfSearch } from "./untested.ts"

/**
 * The result of a simulation.
 *
 * @category Running simulations
 */
export interface SimulationResult {
  /**
   * - `holds`: every schedule within the fault budgets ran to its end without a violation;
   * - `violated`: one has a violation, and repeated it when run again;
   * - `incomplete`: none was found, but a limit was reached, the search was random or a replay, or the scenario
   *   has not tested what it says. Or an execution has failed, but did not repeat that, or correct code may fail too.
   */
  readonly verdict: "holds" | "violated" | "incomplete"
  /** Why a search is `incomplete`. */
  readonly reason?: string
  /** The executions of the search, not counting those for shrinking and for the report. */
  readonly executions: number
  /**
   * The second search, whose executions the other fields do not count. Absent for a replay, and if the first search
   * has found a violation or has scheduled no statement of PostgreSQL.
   */
  readonly splitWrites?: SplitWrites
  /** The steps of all executions. */
  readonly steps: number
  /** The number of executions that were cut off. */
  readonly cut: number
  /** How many faults of each kind were injected, in all executions. */
  readonly faults: { readonly [Kind in SimulatedFault["kind"]]?: number }
  /** The steps of a violation or a replay, as the report lists them. */
  readonly schedule?: ReadonlyArray<string>
  /** The data for the space-time diagram of a violation. */
  readonly diagram?: SpaceTime
  /** All schedules with at most this many deviations have passed. Absent if no such bound was completed. */
  readonly bound?: number
  /** Present if the verdict is `violated`. */
  readonly violation?: SimulatedViolation
  /** The value for the option `replay` that reruns the violation, or else an execution that was cut off. */
  readonly replay?: string
  /** The assumptions that excluded schedules from a search without a violation. Absent if there are none. */
  readonly assumed?: ReadonlyArray<SimulationAssumption>
  /** The messages of `assumed`. */
  readonly assumptions?: ReadonlyArray<string>
  /**
   * The gaps that could hide a bug from this search, and that the simulation cannot detect. The report leaves out those
   * that every program with timers has. Absent if there are none.
   */
  readonly limits?: ReadonlyArray<string>
  /** The signs that the search has tested less than its scenario suggests. Absent if there are none. */
  readonly warnings?: ReadonlyArray<SimulationWarning>
  /** The definitions in PostgreSQL that were edited for virtual time, and then restored. Absent if there are none. */
  readonly edited?: ReadonlyArray<EditedDefinition>
  /** The ISO date at which the last execution's clock started, if the clock was read. */
  readonly startDate?: string
  /** If a search has found a violation that depends on the time of day, an ISO date from which its schedule passes. */
  readonly passingStartDate?: string
  /** A readable report of the verdict. For a violation, it lists the schedule. */
  readonly report: string
}

/** A result, with the extra data that assertions need. */
export interface Findings {
  readonly result: SimulationResult
  /** The executions that ran to their end without a violation. */
  readonly passed: number
  /** Whether an execution has failed, although the verdict is not `violated`. No test must accept such a result. */
  readonly isSuspect?: boolean
  /** The violation of a result that is `incomplete` because correct code may have it too. */
  readonly excused?: SimulatedViolation
}

const CLOCK_REMEDY = "Connect as the owner of a default, function or view; drop any other such definition from the " +
  "test database; or, if time does not matter to the SQL, pass { virtualTime: false }"

const startOf = ({ fixture: { timeline } }: Session): Pick<SimulationResult, "startDate"> =>
  timeline.wasRead ? { startDate: new Date(timeline.start).toISOString() } : {}

const startLines = (session: Session): ReadonlyArray<string> => {
  const { startDate } = startOf(session)
  return startDate === undefined ? [] : [`The clock started at ${startDate}.`]
}

const coverageOf = (
  { bound, cuts, executions, faults, session, steps }: Progress,
  warnings: ReadonlyArray<SimulationWarning>,
): Omit<SimulationResult, "verdict" | "report"> => ({
  executions,
  steps,
  cut: cuts,
  faults,
  ...bound !== undefined && { bound },
  ...startOf(session),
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

/** The lines of a report for its warnings. */
export const warningLines = (warnings: ReadonlyArray<SimulationWarning>): ReadonlyArray<string> =>
  warnings.map(({ message }) => `Warning: ${message}`)

/** Leaves the verdict on a violation open. */
const excusing = (findings: Findings, reason: string, condition: string): Findings => {
  const { diagram: _, violation, ...result } = findings.result
  const report = `incomplete: ${reason}.\n${condition}, it is ${result.report}`
  return {
    result: { ...result, verdict: "incomplete", reason, report },
    passed: 0,
    isSuspect: true,
    excused: violation!,
  }
}

/**
 * Keeps the code from being blamed for stored SQL that stayed real. Until virtual time passes, the real clock is nearly
 * right, so a violation stands if it happens both with that clock slightly behind and with it slightly ahead.
 */
const confirmed = async (session: Session, run: Run, findings: Findings): Promise<Findings> => {
  const { timeline } = session.fixture
  const { realReading } = timeline.usage
  const repeats = (): Promise<boolean> => repeated(unreviewed(session), run).then(() => true, () => false)
  if (realReading === undefined || (!realReading.isLate && await timeline.withoutLead(repeats))) return findings
  const reason = `an execution fails, perhaps because ${realReading.name} uses the real clock. ${CLOCK_REMEDY}`
  return excusing(findings, reason, "If the clock is not the cause")
}

const ROW_ORDER = "  A statement locks its rows one at a time. Sort them in the same order everywhere, or retry."

const ofSearch = ({ facts }: Progress): string => splitsWrites(facts) ? " of the second search" : ""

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
const doubtAboutClocks = ({ clocks, kit }: Execution): string | undefined =>
  clocks?.hasFailed && clocks.scenarioReading !== undefined && kit === undefined
    ? `an execution fails with a wrong clock, perhaps only because ${clocks.scenarioReading} on the right one. ` +
      "Use world.now there, or move that reading into a process or a fake"
    : undefined

const violated = async (
  progress: Progress,
  { execution, run }: Executed,
  replay: string,
  passingStart?: Date,
): Promise<Findings> => {
  const { executions, session } = progress
  const { violation } = run.ending as Extract<Run["ending"], { readonly type: "violated" }>
  const { message, property } = violation
  const advice = [
    ...machineLines(execution),
    ...startLines(session),
    ...passingStart ? timeOfDayLines(passingStart) : [],
  ]
  const cause = causeLines(progress, execution)
  const schedule = [...linesOf(session, execution, message, advice.length + cause.length), ...cause]
  const diagram = diagramOf(execution.trace!.steps)
  const size = run.sample ? counted(execution.faults.length, "fault") : counted(deviationsOf(run), "deviation")
  const warnings = session.warnings.list(false)
  const report = [
    `violated in execution ${executions.toLocaleString("en-US")}${ofSearch(progress)}, with ${size}:`,
    ...schedule,
    property === undefined ? message : `${property} is violated: ${message}`,
    ...advice,
    ...warningLines(warnings),
    `To rerun this schedule: { replay: "${replay}" }`,
  ].join("\n")
  const coverage = {
    ...coverageOf(progress, warnings),
    ...passingStart && { passingStartDate: passingStart.toISOString() },
  }
  const findings: Findings = {
    result: { verdict: "violated", ...coverage, violation, replay, report, schedule, diagram },
    passed: 0,
  }
  const { openFailure } = execution
  if (openFailure?.violation === violation) return excusing(findings, openFailure.question, "If it is a failure")
  const doubt = doubtAboutClocks(execution)
  return doubt ? excusing(findings, doubt, "If that reading is not the cause") : confirmed(session, run, findings)
}

/** The findings of the traced execution of a token. */
export const findingsOfReplay = async (progress: Progress, traced: Executed, token: string): Promise<Findings> => {
  const [{ session }, { execution, run: { ending } }] = [progress, traced]
  progress.count(execution)
  if (ending.type === "violated") return violated(progress, traced, token)
  progress.cuts = Number(ending.type === "cut")
  const lines = linesOf(session, execution)
  const warnings = session.warnings.list(false)
  const reason = `one schedule was replayed, and ${ending.type === "cut" ? ending.reason : "it has no violation"}`
  const report = [`incomplete: ${reason}`, ...lines, ...startLines(session), ...warningLines(warnings)].join("\n")
  return {
    result: { verdict: "incomplete", reason, ...coverageOf(progress, warnings), report, schedule: lines },
    passed: Number(ending.type === "passed"),
  }
}

/** The largest number of faults of each kind that happened in one execution. */
const peakFaultsOf = ({ peakFaults }: Progress): string =>
  [...FAULTS, "partition" as const].flatMap((fault) => peakFaults[fault] ? `${fault}: ${peakFaults[fault]}` : [])
    .join(", ")

/** @param reason - why the search is incomplete, if it is. */
const headline = (progress: Progress, reason: string | undefined): string => {
  const executions = counted(progress.executions, "execution") + ofSearch(progress)
  return reason === undefined
    ? `holds in all schedules (${executions}; ${peakFaultsOf(progress) || "no faults"})`
    : `incomplete: no violation in ${executions}, but ${reason}`
}

const OBSTACLES = {
  faults: "a fault may affect all processes that share a connection",
  busy: "processes share a connection during a statement or a transaction, or while it holds a lock",
  global: "a failover or a wrong clock may affect all processes",
}

/** A larger estimate only says that the search will not end. */
const MAX_ESTIMATE = 1e6

/** Tells the user of a slow application whether a higher limit is worth the wait. */
const estimateLines = ({ executions, facts, hasFibers, remaining, session }: Progress): ReadonlyArray<string> => {
  // Faults and fibers add further rounds, which the estimate does not cover.
  if (facts.sharing !== "pooled" || hasFibers || session.settings.faults.crash > 0 || remaining === 0) return []
  const total = executions + remaining
  if (total > MAX_ESTIMATE) return ["A complete search may need over a million executions; race fewer requests."]
  const unit = 10 ** Math.floor(Math.log10(total))
  const rounded = (Math.ceil(total / unit) * unit).toLocaleString("en-US")
  return [`A complete search needs roughly ${rounded} executions; raise the limit to match, or race fewer requests.`]
}

const REDUCTION = "If the processes share no memory, { isolated: true } needs far fewer executions."

/** On a real server, this many executions take seconds. */
const MANY_EXECUTIONS = 300

/** Shows how a complete search can be shortened, if it has kept its user waiting. */
const shortcutLines = ({ executions, facts, session: { assumptions, settings } }: Progress): ReadonlyArray<string> => {
  const isSlow = facts.origin !== "serverless" && executions >= MANY_EXECUTIONS
  const mayReduce = settings.mayGiveUp && !isObstacle(facts.sharing) && assumptions.undeclaredHandlers.length === 0
  return isSlow && mayReduce ? [REDUCTION] : []
}

/** The coverage of an incomplete search, with advice on how to complete it. */
const coverageLines = (progress: Progress): ReadonlyArray<string> => {
  const { bound, cut, session: { assumptions, fixture, settings } } = progress
  const lines = bound === undefined ? [] : [`All schedules with at most ${counted(bound, "deviation")} have passed.`]
  const faults = peakFaultsOf(progress)
  if (faults !== "") lines.push(`The most faults in one execution were ${faults}.`)
  if (settings.search !== "exhaustive" || cut !== undefined) return lines
  const { sharing } = fixture.knowledge.facts
  if (isObstacle(sharing)) return [...lines, `Partial-order reduction is off, because ${OBSTACLES[sharing]}.`]
  lines.push(...estimateLines(progress))
  const handlers = assumptions.undeclaredHandlers
  if (!settings.isolated && handlers.length === 0) lines.push(REDUCTION)
  if (settings.isolated && settings.maxDeviations < Infinity) {
    lines.push("Partial-order reduction is off because of maxDeviations.")
  }
  for (const name of handlers) {
    lines.push(
      `If the requests of ${name} share no memory, world.fetch(…, { stateless: true }) with { isolated: true } needs ` +
        "far fewer executions.",
    )
  }
  return lines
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
    throw invalid("no operation in the recorded history ever had a result; call the function that world.record returns")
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
  const report = [
    headline(progress, reason),
    // A larger search would not help with any other reason.
    ...reason !== undefined && (cut !== undefined || reason === limit) ? coverageLines(progress) : [],
    ...reason === undefined ? shortcutLines(progress) : [],
    ...warningLines(warnings.filter(({ message }) => message !== reason)),
    ...passed > 0 && gap === undefined ? assumptions.reportedLimits : [],
    ...sentences.length === 0 ? [] : ["Assumptions:", ...sentences.map((sentence) => `  ${sentence}`)],
    ...startLines(session),
    ...replay === undefined ? [] : [`To rerun that execution: { replay: "${replay}" }`],
  ].join("\n")
  const result: SimulationResult = {
    verdict: reason === undefined ? "holds" : "incomplete",
    ...reason !== undefined && { reason },
    ...coverageOf(progress, warnings),
    ...replay !== undefined && { replay },
    ...sentences.length > 0 && { assumed, assumptions: sentences },
    ...limits.length > 0 && { limits },
    report,
  }
  return { result, passed, isSuspect: isSuspect(cut) }
}

/** Throws if the last restoration has left a database changed, unless that would hide a failed execution. */
const requireReset = (findings: Findings, all: ReadonlyArray<Fixture>): Findings => {
  const error = all.find(({ resetError }) => resetError !== undefined)?.resetError
  if (error === undefined || findings.isSuspect || findings.result.verdict === "violated") return findings
  throw error
}

/**
 * Adds what the fixtures have to say about the user's database: the definitions that were edited, and the warnings
 * about its data. An error loses no warning, since one may say where data is.
 */
export const withFixtures = async (outcome: Promise<Findings>, all: ReadonlyArray<Fixture>): Promise<Findings> => {
  await outcome.catch(() => {})
  const edited = [...new Map(all.flatMap((fixture) => [...fixture.edited])).values()]
  const added = [...new Map(all.flatMap(({ warnings }) => warnings).map((one) => [one.message, one])).values()]
  const { result, ...rest } = await outcome.then((findings) => requireReset(findings, all)).catch((error: unknown) => {
    // A skipped clean-up is then the likely cause.
    const isUnrepeatable = error instanceof SimulationError && error.reason === "unrepeatable"
    for (const { kind, message } of added) {
      if (isUnrepeatable && kind === "abandonedTeardown") {
        Object.assign(error, { message: `${error.message}\n${message}` })
      } else process.emitWarning(legible(message), "SimulationWarning")
    }
    throw error
  })
  const edits = `Edited ${counted(edited.length, "definition")} in PostgreSQL for virtual time`
  const lines = [...edited.length > 0 ? [`${edits}, until the end of the search.`] : [], ...warningLines(added)]
  const report = legible([result.report, ...lines].join("\n"))
  const warnings = added.length > 0 && { warnings: [...result.warnings ?? [], ...added] }
  return { ...rest, result: { ...result, ...edited.length > 0 && { edited }, ...warnings, report } }
}
