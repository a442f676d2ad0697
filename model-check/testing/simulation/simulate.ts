/**
 * Runs a search, and turns its end into a verdict.
 *
 * @module
 */
import type { SpaceTime } from "../../report/space-time.ts"
import { currentActor } from "./actor.ts"
import { underControl } from "./control/control.ts"
import { EventLoop } from "./event-loop.ts"
import type { Execution, Session, SimulatedViolation } from "./execution.ts"
import { FAULTS, settingsOf, type SimulationOptions } from "./options.ts"
import { shown } from "./remote/payload.ts"
import { count, diagramOf, scheduleLines } from "./report.ts"
import type { InjectedFault, Scenario } from "./scenario.ts"
import { searchExhaustively } from "./search/exhaustive.ts"
import { Progress } from "./search/progress.ts"
import { searchRandomly } from "./search/random.ts"
import { checksumOf, parseToken, type Replay, tokenOf } from "./search/replay-token.ts"
import { execute, following, type Run, unrepeatable } from "./search/schedule.ts"
import { replaySample, searchSwarm } from "./search/swarm.ts"
import { invalid } from "./simulation-error.ts"
import { summaryLines } from "./summary.ts"

/**
 * What a simulation found.
 *
 * @category Running simulations
 */
export interface SimulationResult {
  /**
   * - `holds`: every schedule within the fault budgets ran to its end without a violation;
   * - `violated`: one has a violation, and repeated it when run again;
   * - `incomplete`: none was found, but a limit was reached, or the search was random or a replay.
   */
  readonly verdict: "holds" | "violated" | "incomplete"
  /** The executions of the search, not counting those for shrinking and for the report. */
  readonly executions: number
  /** The steps of all executions. */
  readonly steps: number
  /** The number of executions that were cut off. */
  readonly cut: number
  /** How many faults of each kind were injected, in all executions. */
  readonly faults: { readonly [Kind in InjectedFault["kind"]]?: number }
  /** The steps of a violation or a replay, as the report lists them. */
  readonly schedule?: ReadonlyArray<string>
  /** The data for the space-time diagram of a violation. */
  readonly diagram?: SpaceTime
  /** All schedules with at most this many deviations have passed. Absent if no such bound was completed. */
  readonly bound?: number
  /** Present if the verdict is `violated`. */
  readonly violation?: SimulatedViolation
  /** The value for the option `replay` that reruns the violation, or else the first execution that was cut off. */
  readonly replay?: string
  /** The verdict for people. For a violation, it lists the schedule. */
  readonly report: string
}

/** A result, and what assertions need besides. */
export interface Findings {
  readonly result: SimulationResult
  /** The executions that ran to their end without a violation. */
  readonly passed: number
}

const SEARCHES = { exhaustive: searchExhaustively, random: searchRandomly, swarm: searchSwarm }

const coverageOf = (
  { bound, cuts, executions, faults, steps }: Progress,
): Omit<SimulationResult, "verdict" | "report"> => ({
  executions,
  steps,
  cut: cuts,
  faults,
  ...bound !== undefined && { bound },
})

const linesOf = ({ settings: { maxLines } }: Session, { trace }: Execution, message = ""): ReadonlyArray<string> =>
  maxLines === Infinity ? scheduleLines(trace!.steps) : summaryLines(trace!.steps, maxLines, message)

type Traced = { readonly run: Run; readonly execution: Execution }

/** Runs an execution again with a trace, which also confirms that it is repeatable. */
const repeated = async (session: Session, first: Run): Promise<Traced> => {
  const again = await execute(session, following(first.schedule, first.signatures), true, first.sample?.rewound())
  const kindOf = ({ ending }: Run): string => ending.type === "violated" ? ending.violation.kind : ending.type
  const { run } = again
  if (kindOf(run) === kindOf(first) && run.widths.length === first.widths.length) return again
  throw await unrepeatable(session, run)
}

const violated = (progress: Progress, { execution, run }: Traced): Findings => {
  const { executions, session } = progress
  const { violation } = run.ending as Extract<Run["ending"], { readonly type: "violated" }>
  const { message, property } = violation
  const schedule = linesOf(session, execution, message)
  const diagram = diagramOf(execution.trace!.steps)
  const size = run.sample ? count(execution.faults.length, "fault") : count(run.schedule.length, "deviation")
  const replay = tokenOf(session.settings.faults, run)
  const report = [
    `violated in execution ${executions.toLocaleString("en-US")}, with ${size}:`,
    ...schedule,
    property === undefined ? message : `${property} is violated: ${message}`,
    `To rerun this schedule: { replay: "${replay}" }`,
  ].join("\n")
  return {
    result: { verdict: "violated", ...coverageOf(progress), violation, replay, report, schedule, diagram },
    passed: 0,
  }
}

const replayed = async (session: Session, { checksum, plan, schedule }: Replay): Promise<Findings> => {
  const traced = await (plan ? replaySample(session, plan) : execute(session, following(schedule, []), true))
  const { execution, run } = traced
  if (run.schedule.length < schedule.length || checksumOf(run) !== checksum) {
    throw invalid("the replay token does not fit this scenario, which has changed since; search again without it")
  }
  const { ending } = run
  const progress = new Progress(session, undefined)
  progress.count(execution)
  if (ending.type === "violated") return violated(progress, traced)
  progress.cuts = Number(ending.type === "cut")
  const lines = linesOf(session, execution)
  const report = [
    `incomplete: one schedule was replayed, and ${ending.type === "cut" ? ending.reason : "it has no violation"}`,
    ...lines,
  ].join("\n")
  return {
    result: { verdict: "incomplete", ...coverageOf(progress), report, schedule: lines },
    passed: Number(ending.type === "passed"),
  }
}

const searched = async (session: Session, signal: AbortSignal | undefined): Promise<Findings> => {
  const { faults, search } = session.settings
  const progress = new Progress(session, signal)
  const { limit, violation } = await SEARCHES[search](progress)
  const { bound, cut, executions, passed } = progress
  if (violation !== undefined) return violated(progress, await repeated(session, violation))
  if (progress.hasHistory && !progress.hasResults && limit === undefined && cut === undefined) {
    throw invalid("no operation in the recorded history ever had a result; call the function that world.record returns")
  }
  const covered = coverageOf(progress)
  if (limit === undefined && cut === undefined) {
    const budgets = FAULTS.filter((fault) => faults[fault] > 0).map((fault) => `${fault}: ${faults[fault]}`)
    const verdict = `holds in all schedules (${count(executions, "execution")}; ${budgets.join(", ") || "no faults"})`
    const report = [verdict, ...session.assumptions].join("\n")
    return { result: { verdict: "holds", ...covered, report }, passed }
  }
  const ending = cut && (await repeated(session, cut)).run.ending
  const replay = cut && tokenOf(faults, cut)
  const report = [
    `incomplete: no violation in ${count(executions, "execution")}, but ${
      ending?.type === "cut" ? ending.reason : limit
    }`,
    ...bound === undefined ? [] : [`All schedules with at most ${count(bound, "deviation")} have passed.`],
    ...replay === undefined ? [] : [`To rerun that execution: { replay: "${replay}" }`],
  ].join("\n")
  return { result: { verdict: "incomplete", ...covered, ...replay !== undefined && { replay }, report }, passed }
}

/** @param signal - stops the search after the current execution. */
export const explore = async (
  scenario: Scenario,
  options: SimulationOptions,
  signal?: AbortSignal,
): Promise<Findings> => {
  if (typeof scenario !== "function") throw invalid(`the scenario is ${shown(scenario)}; give (world) => { … }`)
  const enclosing = currentActor()
  if (enclosing !== undefined) throw enclosing.environment.abort(invalid("a simulation cannot run inside another"))
  const settings = settingsOf(options)
  const replay = options.replay === undefined ? undefined : parseToken(options.replay)
  const session: Session = {
    scenario,
    settings: replay === undefined ? settings : { ...settings, faults: replay.faults },
    loop: new EventLoop(),
    assumptions: new Set(),
  }
  const findings = await underControl(
    session.loop,
    () => replay ? replayed(session, replay) : searched(session, signal),
  )
  if (session.error !== undefined) throw session.error
  return findings
}

/**
 * Runs a scenario under every schedule of its processes, with virtual time and the given faults.
 *
 * @throws {@link SimulationError} if the scenario cannot be simulated, or what its setup throws.
 *
 * @example
 * ```ts
 * import assert from "node:assert"
 * import { simulate } from "touchstone/simulation"
 *
 * const result = await simulate((world) => {
 *   const rows = new Map([["visits", 0]])
 *   const db = world.remote("db", {
 *     get: async (key: string) => rows.get(key) ?? 0,
 *     set: async (key: string, value: number) => void rows.set(key, value),
 *   })
 *   const visit = async () => db.set("visits", await db.get("visits") + 1)
 *   world.process("a", visit)
 *   world.process("b", visit)
 *   return () => assert.equal(rows.get("visits"), 2)
 * })
 * result.verdict // => "violated"
 * ```
 *
 * @category Running simulations
 */
export const simulate = async (scenario: Scenario, options: SimulationOptions = {}): Promise<SimulationResult> =>
  (await explore(scenario, options)).result
