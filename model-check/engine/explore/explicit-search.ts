/**
 * Explicit-state search: explores the reachable states of a model in time slices and within limits, and reports the
 * results.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { underView } from "../../../src/model/numbers.ts"
import type { Found } from "../check/checks.ts"
import { LimitReached } from "../memory.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { Paused } from "../slice.ts"
import { collisionProbability } from "../state/fingerprint.ts"
import { Exploration } from "./exploration.ts"
import type { InitialStates } from "./initial-states.ts"
import type { Sample } from "./levels.ts"
import { type Faults, NONE } from "./minimal-faults.ts"
import type { Parts } from "./parts.ts"
import { type SearchOptions, validate } from "./search-options.ts"
import type { Search } from "./search.ts"

/** One search of a model. */
export class ExplicitSearch implements Search {
  readonly #model: Model<any>
  readonly #options: SearchOptions
  readonly #exploration: Exploration
  #over = false
  #seconds = 0

  /**
   * @param parts - what it is made of, where that is not as usual.
   * @throws a ModelError.
   */
  constructor(model: Model<any>, options: SearchOptions = {}, parts: Parts = {}) {
    validate(options)
    this.#model = underView(model)
    this.#options = options
    this.#exploration = new Exploration(this.#model, options, parts)
  }

  /** What it explores, for those who search together with it. */
  get exploration(): Exploration {
    return this.#exploration
  }

  /** Begins anew, at one of the initial states. What was found is forgotten, and what was learned is not. */
  restart(index: number): void {
    this.#exploration.restart(index)
    this.#over = false
  }

  /** Expands the states again that were expanded last, and goes on from there. What was decided is forgotten. */
  resume(): void {
    this.#exploration.resume()
    this.#over = false
  }

  /**
   * Explores until the search is over, or until `milliseconds` have passed and the call of a user's function that is under
   * way has returned. The result of a search does not depend on the slices in which it is done.
   *
   * @returns whether it is over.
   * @throws a ModelError; the report until then is kept.
   */
  run(milliseconds: number): boolean {
    const began = performance.now()
    const { maxSeconds = Infinity } = this.#options
    const most = Math.min(milliseconds, 1000 * (maxSeconds - this.#seconds))
    const { findings, questions: { slice } } = this.#exploration
    slice.begin(began + most)
    try {
      while (!this.#over) {
        if (this.#exploration.next()) {
          this.#over = this.stopped !== undefined
          if (most < Infinity && performance.now() - began > most) break
        } else {
          // What is asked again now has its answer, and is not to end a slice.
          slice.end()
          this.#over = this.stopped !== undefined || findings.judge(began + most)
          if (!this.#over) break
        }
      }
    } catch (error) {
      if (error instanceof LimitReached) this.stop("memory")
      else if (!(error instanceof Paused)) {
        this.stop("error")
        throw error
      }
    } finally {
      slice.end()
      this.#seconds += (performance.now() - began) / 1000
    }
    if (!this.#over && this.#seconds >= maxSeconds) this.stop("max-seconds")
    return this.#over
  }

  /** Ends the search where it stands. */
  stop(why: Stopped): void {
    this.#exploration.counts.stopped ??= why
    this.#over = true
  }

  /**
   * The initial states.
   *
   * @throws a ModelError if one of them is not as it should be.
   */
  initial(): InitialStates {
    const { checks, initial } = this.#exploration
    initial.pack(checks)
    return initial
  }

  /** By what properties have been decided so far. */
  get found(): ReadonlyMap<string, Found> {
    return this.#exploration.checks.found
  }

  /** Why the search ended before everything was explored, if it did. */
  get stopped(): Stopped | undefined {
    return this.#exploration.counts.stopped
  }

  /** Where the search stands. */
  progress(): Progress {
    return { ...this.#exploration.progress(), seconds: this.#seconds }
  }

  /** What has been found so far. */
  report(): Report {
    const { counts: { distinct, outside, stopped, stuttering }, findings, memory, names, transitions: { milestones } } =
      this.#exploration
    const complete = this.#over && stopped === undefined
    const { limit } = memory
    // Rebuilding the traces of what was found may take more than the limit.
    memory.lift()
    const verdicts = findings.verdicts(complete, outside)
    if (!this.#over) memory.limit = limit
    const coverage = this.#exploration.coverage()
    return {
      model: this.#model.name,
      ...verdicts,
      coverage,
      stuttering,
      ...(names !== undefined && { symmetric: names.lists }),
      ...(this.#model.constraint !== undefined && { outside }),
      ...(complete && findings.tested(coverage, milestones)),
      ...findings.remarks(milestones),
      ...this.progress(),
      peakMemoryBytes: memory.peak,
      collisionProbability: this.#options.exact === true ? 0 : collisionProbability(distinct),
      ...(stopped !== undefined && { stopped }),
    }
  }

  /** States of some levels. */
  samples(): ReadonlyArray<Sample> {
    return this.#exploration.levels.samples
  }

  /** What goes wrong on the way to what has decided a property. */
  faults(property: string): Faults {
    const found = this.found.get(property)
    if (found === undefined || found.state < 0 || this.#options.search === "dfs") return NONE
    return this.#exploration.paths.faults(found.state, found.instance)
  }

  /** It holds only memory. */
  end(): void {}
}
