/**
 * Writes the report of a simulation, once all its passes have ended.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { legible } from "../../report/text/string.ts"
import { isObstacle, splitsWrites } from "../scheduling/facts.ts"
import { FAULTS } from "../scheduling/options.ts"
import type { Progress } from "../search/progress.ts"
import type { Basis, Findings, Note, SimulationResult } from "./result.ts"

type Lines = ReadonlyArray<string>

const lineOf = (note: Note): string => {
  if (note.kind === "passed") return `${note.title} has passed ${counted(note.executions, "execution")}.`
  if (note.kind !== "edited") return `Warning: ${note.message}`
  return `Edited ${
    counted(note.definitions, "definition")
  } in PostgreSQL for virtual time, until the end of the search.`
}

/** The warnings that are not stated elsewhere in the report. */
const warningLines = ({ notes = [], result: { warnings = [] } }: Findings, headline?: string): Lines =>
  warnings.filter((warning) => !notes.includes(warning) && warning.message !== headline).map(lineOf)

/** The line of a report for the date at which the clock started, if it was read. */
export const startLines = ({ startDate }: Pick<SimulationResult, "startDate">): Lines =>
  startDate === undefined ? [] : [`The clock started at ${startDate}.`]

const ofSearch = ({ facts }: Findings): string => splitsWrites(facts) ? " of the second search" : ""

/** The largest number of faults of each kind that happened in one execution. */
const peakFaultsOf = ({ peakFaults }: Progress): string =>
  [...FAULTS, "partition" as const].flatMap((fault) => peakFaults[fault] ? `${fault}: ${peakFaults[fault]}` : [])
    .join(", ")

const ofScheduler = ({ result }: Findings): string => result.preemptions ? " of Effect's scheduler" : ""

const UNKNOWN_EFFECT = "The search does not know the internals of this release of Effect, so it must preempt fibers " +
  "at every operation. Upgrade Touchstone, or set maxDeviations."

const FEWER_FIBERS = "Fewer items or fibers need far fewer executions."

const SURCHARGE = "where a preemption counts as two before Effect's own code or a callback that builds no Effect"

const preemptionLines = ({ result: { preemptions } }: Findings): Lines => {
  if (preemptions === undefined) return []
  const { bound, executions } = preemptions
  const tried = `Fibers could also be preempted in ${executions.toLocaleString("en-US")} of the executions`
  if (!bound) return [`${tried}, which may not cover each single preemption. ${FEWER_FIBERS}`]
  const covered = `${tried}. These cover all schedules with at most ${counted(bound, "deviation")}`
  return [bound === 1 ? `${covered}.` : `${covered}, ${SURCHARGE}.`]
}

const headline = (findings: Findings): string => {
  const { progress, result: { reason } } = findings
  const executions = counted(progress.executions, "execution") + ofSearch(findings)
  return reason === undefined
    ? `holds in all schedules${ofScheduler(findings)} (${executions}; ${peakFaultsOf(progress) || "no faults"})`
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
const estimateLines = ({ facts, progress: { executions, hasFibers, remaining, session } }: Findings): Lines => {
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
const shortcutLines = ({ facts, progress }: Findings): Lines => {
  const { executions, session: { assumptions, settings } } = progress
  const isSlow = facts.origin !== "serverless" && executions >= MANY_EXECUTIONS
  const mayReduce = settings.mayGiveUp && !isObstacle(facts.sharing) && assumptions.undeclaredHandlers.length === 0
  // A search that has paused has tried the reduction in vain.
  return isSlow && mayReduce && !progress.excludesIsolation && !progress.hasPaused ? [REDUCTION] : []
}

/** The coverage of an incomplete search, with advice on how to complete it. */
const coverageLines = (findings: Findings): Lines => {
  const { facts: { sharing }, progress } = findings
  const { bound, cut, session: { assumptions, settings } } = progress
  const schedules = `All schedules${ofScheduler(findings)}`
  const lines = bound === undefined ? [] : [`${schedules} with at most ${counted(bound, "deviation")} have passed.`]
  if (progress.hasUnknownEffect) lines.push(UNKNOWN_EFFECT)
  const faults = peakFaultsOf(progress)
  if (faults !== "") lines.push(`The most faults in one execution were ${faults}.`)
  if (settings.search !== "exhaustive" || cut !== undefined) return lines
  if (isObstacle(sharing)) return [...lines, `Partial-order reduction is off, because ${OBSTACLES[sharing]}.`]
  lines.push(...estimateLines(findings))
  const handlers = assumptions.undeclaredHandlers
  if (progress.excludesIsolation) return lines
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

const searchLines = (findings: Findings, { isLimited, limits }: Basis & { kind: "search" }): Lines => {
  const { assumptions = [], reason, replay } = findings.result
  return [
    headline(findings),
    ...preemptionLines(findings),
    ...isLimited ? coverageLines(findings) : [],
    ...reason === undefined ? shortcutLines(findings) : [],
    ...warningLines(findings, reason),
    ...limits,
    ...assumptions.length === 0 ? [] : ["Assumptions:", ...assumptions.map((sentence) => `  ${sentence}`)],
    ...startLines(findings.result),
    ...replay === undefined ? [] : [`To rerun that execution: { replay: "${replay}" }`],
  ]
}

const violationLines = (
  findings: Findings,
  { advice, condition, size, unit }: Basis & { kind: "violation" },
): Lines => {
  const { excused, progress: { executions }, result } = findings
  const { message, property } = result.violation ?? excused!
  const execution = executions.toLocaleString("en-US") + ofSearch(findings)
  const verdict = `violated in execution ${execution}, with ${counted(size, unit)}:`
  return [
    ...excused ? [`incomplete: ${result.reason}.`, `${condition}, it is ${verdict}`] : [verdict],
    ...result.schedule!,
    property === undefined ? message : `${property} is violated: ${message}`,
    ...advice,
    ...warningLines(findings),
    `To rerun this schedule: { replay: "${result.replay}" }`,
  ]
}

const linesOf = (findings: Findings): Lines => {
  const { basis, progress: { session }, result, result: { bound = 0, executions, reason } } = findings
  switch (basis.kind) {
    case "search":
      return searchLines(findings, basis)
    case "violation":
      return violationLines(findings, basis)
    case "replay":
      return [`incomplete: ${reason}`, ...result.schedule!, ...startLines(result), ...warningLines(findings)]
    case "question":
      return [`incomplete: ${reason}.`, "If so, this schedule fails:", ...basis.failure]
    case "unconfirmed":
      return [`incomplete: ${reason}`, basis.cause]
    case "holdsIfIsolated":
      return [
        `incomplete: ${reason}, which needs ${counted(basis.executions, "execution")}.`,
        `Otherwise make the scenario smaller, since its search cannot finish in ${session.settings.maxSeconds} s. ` +
        "To run it anyway, add { isolated: false } and raise maxSeconds.",
        `All schedules with at most ${counted(bound, "deviation")} have passed (${counted(executions, "execution")}).`,
        ...warningLines(findings),
      ]
  }
}

/** A result, with the extra data that assertions and kits need. */
export interface Reported extends Pick<Findings, "excused" | "isSuspect" | "passed"> {
  readonly result: SimulationResult
}

/**
 * Adds the report to the result.
 *
 * @param printed - turns the result's replay token into the one that the report shows.
 */
export const reported = (findings: Findings, printed = (token: string): string => token): Reported => {
  const { replay } = findings.result
  const shown = replay === undefined
    ? findings
    : { ...findings, result: { ...findings.result, replay: printed(replay) } }
  const report = legible([...linesOf(shown), ...(findings.notes ?? []).map(lineOf)].join("\n"))
  return { ...findings, result: { ...findings.result, report } }
}
