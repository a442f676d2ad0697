/**
 * Explicit-state search: explores the reachable states of a model in time slices and within limits, and reports the
 * results.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { underView } from "../../../src/model/reduction/view-trials.ts"
import type { Found } from "../check/checks.ts"
import { auditCostOf } from "../memo/audit-cost.ts"
import { LimitReached } from "../memory.ts"
import { costRemark, unauditedRemark, withRemarks } from "../remarks.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { Paused } from "../slice.ts"
import { collisionProbability } from "../state/fingerprint.ts"
import type { CycleCheck } from "./cycle-checks.ts"
import type { Sample } from "./depth-samples.ts"
import { Exploration } from "./exploration.ts"
import type { Extent } from "./findings.ts"
import type { InitialStates } from "./initial-states.ts"
import { type Faults, NO_FAULTS } from "./minimal-faults.ts"
import type { Parts } from "./parts.ts"
import { type SearchOptions, validate } from "./search-options.ts"
import type { LivenessSearch } from "./search.ts"

/**
 * The milliseconds allowed for the last cycle check after an interrupt. After a time limit, the check gets at least
 * this long.
 */
const GRACE = 150
/** After a time limit, the last cycle check gets this fraction of the elapsed time. */
const GRACE_SHARE = 1 / 10

/** One search of a model. */
export class ExplicitSearch implements LivenessSearch {
  readonly #model: AnyModel
  readonly #options: SearchOptions
  readonly #exploration: Exploration
  /** The search for fair cycles that is in progress. */
  #check: CycleCheck | undefined
  /** Whether the search is over once `#check` has finished. */
  #isLastCheck = false
  /** Whether `#check` is an early check, which is too brief to be shown as a phase. */
  #isEarlyCheck = false
  /** The queue length when the cycle check started, saved because the check borrows the frontier. */
  #queue: number | undefined
  #reached = 0
  #over = false
  #seconds = 0

  /**
   * @param parts - overrides for the default components.
   * @throws a ModelError.
   */
  constructor(model: AnyModel, options: SearchOptions = {}, parts: Parts = {}) {
    validate(options)
    this.#model = underView(model)
    this.#options = options
    this.#exploration = new Exploration(this.#model, options, parts)
  }

  /** The underlying exploration, for parallel and distributed drivers. */
  get exploration(): Exploration {
    return this.#exploration
  }

  /** Restarts from one initial state. Discards the findings, but keeps the caches. */
  restart(index: number): void {
    this.#exploration.restart(index)
    this.#reached = 0
    this.#over = this.#isLastCheck = false
  }

  /** Resets the verdicts, and continues by expanding the current page again. */
  resume(): void {
    this.#exploration.resume()
    this.#over = this.#isLastCheck = false
  }

  /**
   * Explores until the search ends or `milliseconds` have passed. A running model function is never interrupted. The
   * method also returns after each cycle check. The result does not depend on the time slices.
   *
   * @param states - once this many states have been found, the method returns at the end of the current frontier page.
   * @returns whether the search has ended.
   * @throws a ModelError; `report` then has the results so far.
   */
  run(milliseconds: number, states = Infinity): boolean {
    const startedAt = performance.now()
    const { cycles, calls: { slice } } = this.#exploration
    const isHurried = () => cycles?.isHurried === true
    const wasHurried = isHurried()
    const until = startedAt + milliseconds
    slice.begin(until)
    try {
      this.#work(until, states)
    } catch (error) {
      if (error instanceof LimitReached) this.stop("memory")
      else if (!(error instanceof Paused)) {
        this.stop("error")
        throw error
      }
    } finally {
      slice.end()
      this.#seconds += (performance.now() - startedAt) / 1000
    }
    if (this.#over || wasHurried || !isHurried()) return this.#over
    // The search has just stopped. Use the rest of the time slice for its last cycle check.
    return this.run(milliseconds - (performance.now() - startedAt))
  }

  #work(until: number, states: number): void {
    const exploration = this.#exploration
    const { counts, cycles, findings, calls: { slice } } = exploration
    while (!this.#over) {
      if (this.#check !== undefined) {
        // Clear the deadline, because a cycle check may pause only at a `yield`. With a deadline, any model call could
        // throw `Paused`. Then end the unit of work, to discard the results cached for functions without a decision
        // tree.
        slice.end()
        slice.done(0)
        const isDone = this.#check.next().done === true
        if (!this.#isLastCheck && counts.stopped !== undefined) this.stop(counts.stopped)
        else if (isDone) {
          this.#check = undefined
          this.#over = this.#isLastCheck
          if (!this.#over) this.#queue = undefined
          return
        }
      } else {
        const hasMore = exploration.next()
        const due = hasMore ? exploration.dueCheck : undefined
        if (counts.stopped !== undefined) this.stop(counts.stopped)
        else if (due !== undefined) this.#start(cycles?.periodic(due), due <= this.nextCheck)
        else if (hasMore) {
          this.#reached = counts.distinct
          if (counts.distinct >= states) return
        } else {
          this.#start(cycles?.whole() ?? findings.checkGraph())
          this.#isLastCheck = true
          continue
        }
      }
      if (until < Infinity && performance.now() > until) return
    }
  }

  /** Stops the search early. At a limit, a search with liveness properties still checks its partial graph. */
  stop(reason: Stopped): void {
    const { counts, cycles } = this.#exploration
    const isBetweenPages = counts.stopped === reason && this.#check === undefined
    counts.stopped ??= reason
    if (this.#over) return
    if (cycles?.isHurried === true && reason !== "error") return cycles.hurry(reason, this.#graceAfter(reason))
    this.#start(cycles?.after(reason, this.#graceAfter(reason), isBetweenPages))
    this.#isLastCheck = true
    this.#over = this.#check === undefined
  }

  #start(check: CycleCheck | undefined, isEarly = false): void {
    this.#check = check
    this.#isEarlyCheck = isEarly
    if (this.#exploration.cycles !== undefined) this.#queue ??= this.#exploration.progress().queue
  }

  #graceAfter(reason: Stopped): number {
    return reason === "max-seconds" ? Math.max(GRACE, 1000 * GRACE_SHARE * this.#seconds) : GRACE
  }

  /** The number of states that had been found when the last page was completed. */
  get reached(): number {
    return this.#reached
  }

  /** The number of states at which the next cycle check is due. */
  get nextCheck(): number {
    return this.#exploration.cycles?.next ?? Infinity
  }

  firstAt(depth: number): number {
    return this.#exploration.liveness!.firstAt(depth)
  }

  /** Whether a search for fair cycles is in progress. */
  get isCheckingCycles(): boolean {
    return this.#check !== undefined
  }

  /**
   * The initial states.
   *
   * @throws a ModelError if one of them is invalid.
   */
  initial(): InitialStates {
    const { checks, initial } = this.#exploration
    initial.pack(checks.predicates)
    return initial
  }

  /** The witnesses of the properties decided so far. */
  get found(): ReadonlyMap<string, Found> {
    return this.#exploration.checks.found
  }

  /** Why the search ended before everything was explored, if it did. */
  get stopped(): Stopped | undefined {
    return this.#exploration.counts.stopped
  }

  progress(): Progress {
    const progress = { ...this.#exploration.progress(), seconds: this.#seconds }
    if (this.#exploration.cycles === undefined) return progress
    const phase = this.isCheckingCycles && !this.#isEarlyCheck ? "liveness cycles" : "liveness graph"
    return { ...progress, queue: this.#queue ?? progress.queue, ...(!this.#over && { phase }) }
  }

  get #extent(): Extent {
    const { counts: { stopped }, findings, liveness, transitions } = this.#exploration
    if (this.#over && stopped === undefined) return "complete"
    // The soundness of a view is audited only when the search is over. Until then, a search under a view counts as
    // partial.
    const isFinal = stopped !== "error" && (this.#over || !transitions.hasView)
    return liveness !== undefined && findings.isSafetyChecked && isFinal ? "explored" : "partial"
  }

  report(): Report {
    const { counts: { distinct, outside, stopped, stuttering }, findings, memory, names, transitions: { milestones } } =
      this.#exploration
    const extent = this.#extent
    const { limit } = memory
    // Lift the memory limit, because rebuilding the traces may exceed it.
    memory.lift()
    const verdicts = findings.verdicts(extent, outside)
    if (!this.#over) memory.limit = limit
    const coverage = this.#exploration.coverage()
    const report: Report = {
      model: this.#model.name,
      ...verdicts,
      coverage,
      stuttering,
      ...(names !== undefined && { symmetric: names.lists }),
      ...(this.#model.constraint !== undefined && { outside }),
      ...(extent !== "partial" && findings.tested(coverage, milestones)),
      ...findings.remarks(milestones),
      ...this.progress(),
      peakMemoryBytes: memory.peak,
      collisionProbability: this.#options.exact === true ? 0 : collisionProbability(distinct),
      ...(stopped !== undefined && { stopped }),
    }
    const cost = auditCostOf(this.#exploration.transitions.layout.orders, report)
    return withRemarks(report, ...this.#exploration.unaudited.map(unauditedRemark), ...cost ? [costRemark(cost)] : [])
  }

  samples(): ReadonlyArray<Sample> {
    return this.#exploration.levels.samples
  }

  /** The faults in the trace that decides a property. */
  faults(property: string): Faults {
    const found = this.found.get(property)
    if (found === undefined || found.state < 0 || this.#options.search === "dfs") return NO_FAULTS
    return this.#exploration.paths.faults(found.state, found.instance)
  }

  /** There are no resources to release. */
  end(): void {}
}
