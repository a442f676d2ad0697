/**
 * Symbolic search: explores sets of states as decision diagrams, in time slices and within limits, and reports the results.
 *
 * It decides invariants, reachability, step properties, deadlock freedom and the safety part of refinements. Counts are
 * exact, and traces are shortest. It cannot decide properties of the state graph, such as liveness.
 *
 * @module
 */
import { isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Sample } from "../explore/depth-samples.ts"
import { exercised, overallVerdict, remarksOn, verdictOn } from "../explore/findings.ts"
import { type Faults, NO_FAULTS } from "../explore/minimal-faults.ts"
import { type SearchOptions, validate } from "../explore/search-options.ts"
import type { Search } from "../explore/search.ts"
import { LimitReached } from "../memory.ts"
import type { Progress, PropertyResult, Remark, Report, Stopped } from "../report.ts"
import { rounded } from "./counting.ts"
import type { Task } from "./diagrams.ts"
import { isRepeatable, TreeAbandoned } from "./examiner.ts"
import { Reachability } from "./reachability.ts"

/** The options of a symbolic search. `seed`, `exact` and `expectedStates` have no effect, since it uses no fingerprints. */
export type SymbolicOptions = Omit<SearchOptions, "search">

/** One symbolic search of a model. */
export class SymbolicSearch implements Search {
  readonly #model: AnyModel
  readonly #options: SymbolicOptions
  readonly #task: Task
  #reachability: Reachability
  #isOver = false
  #stopped: Stopped | undefined
  #seconds = 0
  /** If an error made the search start over, this keeps the first attempt's user call count and peak memory. */
  #former = { userCalls: 0, peak: 0 }
  readonly #remarks: Array<Remark> = []

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SymbolicOptions = {}) {
    validate(options)
    this.#model = model
    this.#options = options
    this.#reachability = new Reachability(model, options)
    this.#task = this.#explore()
  }

  /** The current exploration, for tests and benchmarks. */
  get reachability(): Reachability {
    return this.#reachability
  }

  /**
   * Searches for about `milliseconds`. With 0, it does one unit of work, whose size does not depend on the clock.
   *
   * @returns whether the search is over.
   * @throws a ModelError. The results so far remain available from `report`.
   */
  run(milliseconds: number): boolean {
    const started = performance.now()
    const deadline = started + milliseconds
    try {
      while (!this.#isOver) {
        this.#isOver = this.#task.next().done === true
        const { diagrams } = this.#reachability
        if (!this.#isOver && diagrams.isCrowded) diagrams.collect()
        if (deadline < Infinity && performance.now() >= deadline) break
      }
    } catch (error) {
      if (error instanceof TreeAbandoned) {
        this.#remarks.push({ kind: "search", text: `${error.message}; use breadth-first search` })
      }
      const isLimit = error instanceof LimitReached || error instanceof TreeAbandoned
      this.#stopped ??= isLimit ? "memory" : "error"
      this.#isOver = true
      if (!isLimit) throw error
    } finally {
      this.#seconds += (performance.now() - started) / 1000
    }
    return this.#isOver
  }

  stop(why: Stopped): void {
    if (!this.#isOver) this.#stopped = why
    this.#isOver = true
  }

  progress(): Progress {
    const { examiner, memory, totals } = this.#reachability
    return {
      distinct: rounded(totals.distinct),
      distinctExact: String(totals.distinct),
      generated: rounded(totals.enabled.reduce((sum, enabled) => sum + enabled, this.#model.initial.length)),
      depth: totals.depth,
      queue: 0,
      userCalls: this.#former.userCalls + examiner.userCalls,
      memoryBytes: memory.held,
      seconds: this.#seconds,
    }
  }

  report(): Report {
    const model = this.#model
    const { cleared, evidence, examiner, memory, totals, transitions: { actions, milestones } } = this.#reachability
    const stopped = this.#stopped ?? totals.stopped
    const isComplete = this.#isOver && stopped === undefined
    const undecided = [...examiner.undecided].filter(([name]) => !evidence.has(name))
    const properties = Object.entries(model.properties).map(([name, { kind, sought }]): PropertyResult => {
      const found = evidence.get(name)
      if (found !== undefined) {
        const { parameters, trace } = found
        return { name, kind, verdict: verdictOn(sought, true), parameters, trace }
      }
      // As in explicit search, a violation or an error that stops the search leaves the other properties undecided.
      const isDecided = cleared.has(name) && !examiner.undecided.has(name) && stopped !== "violation" &&
        stopped !== "error"
      return { name, kind, verdict: isDecided ? verdictOn(sought, false) : "incomplete" }
    })
    const coverage = actions.map((name, action) => ({ name, enabled: totals.enabled[action] ?? 0, fresh: 0 }))
    const open = undecided.map(([name, why]): Remark => ({ kind: "undecided", text: `${name} is undecided: ${why}` }))
    return {
      model: model.name,
      properties,
      verdict: overallVerdict(properties, isComplete),
      coverage,
      stuttering: totals.stuttering,
      ...(model.constraint !== undefined && { outside: totals.outside }),
      ...(isComplete &&
        exercised(
          model,
          coverage,
          milestones,
          (name, property) => examiner.undecided.has(name) ? undefined : examiner.predicates.vacuity(name, property),
        )),
      ...(undecided.length > 0 && { undecided: undecided.map(([name]) => name) }),
      ...remarksOn(model, milestones, [...open, ...this.#remarks]),
      ...this.progress(),
      peakMemoryBytes: Math.max(this.#former.peak, memory.peak),
      collisionProbability: 0,
      ...(stopped !== undefined && { stopped }),
    }
  }

  /** Returns no sample states, because saturation does not know the depth of a state. */
  samples(): ReadonlyArray<Sample> {
    return []
  }

  faults(property: string): Faults {
    return this.#reachability.evidence.get(property)?.faults ?? NO_FAULTS
  }

  /** Does nothing: a symbolic search holds no resources except memory, which is garbage collected. */
  end(): void {}

  *#explore(): Task {
    try {
      yield* this.#reachability.run(false)
    } catch (error) {
      const { examiner, hasTraces, memory } = this.#reachability
      if (hasTraces || !isModelError(error)) throw error
      // The error has no trace yet. Search again breadth-first, which finds the shortest trace to the error, or an
      // earlier violation. Compile the model again too, because the error may have left a new set element half
      // registered.
      this.#former = { userCalls: examiner.userCalls, peak: memory.peak }
      const again = this.#reachability = new Reachability(this.#model, this.#options)
      yield* again.run(true)
      // The second search did not hit the error. Drop the error if that search stopped early. Also drop a repeatable
      // error if the search found a counterexample or witness. A decided property is no longer evaluated, so the search
      // may have skipped the call that threw.
      if (again.totals.stopped === undefined && !(isRepeatable(error) && again.evidence.size > 0)) throw error
    }
  }
}
