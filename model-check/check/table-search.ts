/**
 * The search of a model that keeps tables in single variables: an ordinary search, which hands over to a split one.
 *
 * A table is one value, so a function that reads it is called again whenever any row changes. The ordinary search has a
 * head start, which shows the keys of the tables, and whether splitting them is likely to pay. The split search
 * (`engine/tables`) then starts from the initial states, while the ordinary one serves as its witness.
 *
 * Only two results of the split search count: that it has explored every state, and a trace that the user's own model
 * reproduces. After anything else, such as a suspect of the identity audit, the ordinary search continues where it was
 * paused. All these decisions depend on counts, and not on the clock.
 *
 * @module
 */
import { Result, Struct } from "effect"
import { isModelError } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Sample } from "../engine/explore/depth-samples.ts"
import { ExplicitSearch } from "../engine/explore/explicit-search.ts"
import type { Exploration } from "../engine/explore/exploration.ts"
import { overallVerdict } from "../engine/explore/findings.ts"
import type { Faults } from "../engine/explore/minimal-faults.ts"
import { inMemory, type Stores } from "../engine/explore/parts.ts"
import { withProperties } from "../engine/explore/safety-model.ts"
import type { SearchOptions } from "../engine/explore/search-options.ts"
import type { Search } from "../engine/explore/search.ts"
import { LimitReached } from "../engine/memory.ts"
import type { Progress, PropertyResult, Report, Stopped } from "../engine/report.ts"
import { PagedFrontier } from "../engine/state/frontier.ts"
import { splitTables, type Tables } from "../engine/tables/parts.ts"
import { SplitModel } from "../engine/tables/split-model.ts"
import { Witness } from "../engine/tables/witness.ts"
import {
  GROUPED_INSTANCES,
  TABLE_CALLS,
  TABLE_CALLS_PER_STATE,
  TABLE_FORECAST,
  TABLE_MAX_HEAD_START,
  TABLE_PAGE,
  TABLE_SAVING,
  TABLE_TRIAL_SHARE,
  TABLE_VALUES_PER_STATE,
} from "../engine/thresholds.ts"
import { searchAlong } from "./confirmed-error.ts"

/** A breadth-first search in this thread that can be paused between two pages. */
export interface OrdinarySearch extends Search {
  /** @param states - once this many states are found, finish the current frontier page and return. */
  run(milliseconds: number, states?: number): boolean
  /** How many states had been found when the search last finished a frontier page. */
  readonly reached: number
  readonly exploration: Exploration
}

/** The head start grows by this factor between two looks at its counts. */
const TURN_GROWTH = 1.125
/** A search is widening if its queue has grown by this share of the states that its last turn has found. */
const WIDENING = 1 / 5
/** In a widening search, a queued state is expected to lead to this many further states. */
const STATES_PER_QUEUED = 6

const SMALL_PAGES: Stores = { ...inMemory, frontier: (layout, order) => new PagedFrontier(layout, order, TABLE_PAGE) }

const expandedBy = ({ distinct, queue }: Progress): number => distinct - queue

/** A split search, and the searches of the user's model that have reproduced its traces, by property. */
interface Split {
  readonly model: SplitModel
  readonly search: ExplicitSearch
  readonly confirmed: Map<string, { readonly result: PropertyResult; readonly faults: Faults }>
}

/** Runs an ordinary search, and a split one if that pays. Its generators yield when the time slice is over. */
export class TableSearch implements Search {
  readonly #model: AnyModel
  readonly #options: SearchOptions
  readonly #ordinary: OrdinarySearch
  readonly #schedule = this.#turns()
  /** See {@link Report.tables}. */
  #tables: Report["tables"] = []
  /** The split search, unless it has not started or has given up. */
  #split: Split | undefined
  /** Whether it has ended, and has passed every test. */
  #isConfirmed = false
  /** The calls of a split search that has given up. */
  #wastedCalls = 0
  #seconds = 0
  #until = 0
  #stopped: Stopped | undefined

  constructor(model: AnyModel, options: SearchOptions, ordinary: OrdinarySearch) {
    this.#model = model
    this.#options = { ...options, varying: ordinary.exploration.calls.layout.orders.findings }
    this.#ordinary = ordinary
  }

  run(milliseconds: number): boolean {
    const startedAt = performance.now()
    this.#until = startedAt + milliseconds
    try {
      return this.#schedule.next().done === true
    } finally {
      this.#seconds += (performance.now() - startedAt) / 1000
    }
  }

  stop(why: Stopped): void {
    this.#stopped ??= why
    this.#split?.search.stop(why)
    this.#ordinary.stop(why)
  }

  end(): void {
    this.#ordinary.end()
  }

  progress(): Progress {
    const [own, other] = [this.#ordinary.progress(), this.#split?.search.progress()]
    return {
      ...this.#leading === undefined ? own : other!,
      userCalls: this.#wastedCalls + own.userCalls + (other?.userCalls ?? 0),
      memoryBytes: own.memoryBytes + (other?.memoryBytes ?? 0),
      seconds: this.#seconds,
    }
  }

  report(): Report {
    const own = this.#ordinary.report()
    const split = this.#leading
    const tables = this.#tables && { tables: this.#tables }
    if (split === undefined) return { ...own, ...this.progress(), ...tables }
    const other = split.search.report()
    const properties = other.properties.map((result, index) => {
      if (own.properties[index].trace !== undefined) return own.properties[index]
      const isFinal = this.#isConfirmed && result.trace === undefined
      return split.confirmed.get(result.name)?.result ?? (isFinal ? result : own.properties[index])
    })
    return {
      ...this.#isConfirmed ? other : Struct.omit(other, ["reached", "vacuous"]),
      ...this.progress(),
      ...tables,
      properties,
      verdict: overallVerdict(properties, this.#isConfirmed && other.stopped === undefined),
      peakMemoryBytes: own.peakMemoryBytes + other.peakMemoryBytes,
    }
  }

  samples(): ReadonlyArray<Sample> {
    const split = this.#leading
    if (split === undefined) return this.#ordinary.samples()
    return split.search.samples().map(({ depth, state }) => ({ depth, state: split.model.joinState(state) }))
  }

  faults(property: string): Faults {
    const isOwn = this.#ordinary.exploration.checks.found.has(property)
    return (isOwn ? undefined : this.#split?.confirmed.get(property)?.faults) ?? this.#ordinary.faults(property)
  }

  /** The split search, once it has caught up with the ordinary one. */
  get #leading(): Split | undefined {
    const distinct = this.#split?.search.exploration.counts.distinct ?? -1
    return distinct >= this.#ordinary.exploration.counts.distinct ? this.#split : undefined
  }

  get #remaining(): number {
    return Math.max(0, this.#until - performance.now())
  }

  get #hasSuspects(): boolean {
    return this.#options.varying!.suspicions.size > 0
  }

  *#turns(): Generator<void, void> {
    const ordinary = this.#ordinary
    for (let states = 1;; states = TURN_GROWTH * ordinary.reached) {
      const before = ordinary.progress()
      while (ordinary.reached < states) {
        if (ordinary.run(this.#remaining, states)) return this.#tables = undefined
        if (ordinary.reached < states || this.#remaining === 0) yield
      }
      if (this.#isHeadStartOver(before)) break
    }
    // A value may be valid, and yet not the plain data that its Schema suggests. Its table then stays whole.
    this.#split = Result.getOrUndefined(Result.try(() => this.#createSplit()))
    if (this.#split !== undefined) {
      this.#tables = this.#split.model.tables.roots.map(({ key }) => key)
      this.#isConfirmed = yield* this.#searchSplit(this.#split)
      if (this.#isConfirmed) return
      this.#wastedCalls = this.#split.search.progress().userCalls
    }
    this.#split = this.#tables = undefined
    while (!ordinary.run(this.#remaining)) yield
  }

  /** A split search takes time to start, so the ordinary one must have been costly, and must seem far from its end. */
  #isHeadStartOver(before: Progress): boolean {
    const { distinct, queue, userCalls } = this.#ordinary.progress()
    const isWidening = queue - before.queue >= WIDENING * (distinct - before.distinct)
    const isLarge = distinct + (isWidening ? STATES_PER_QUEUED * queue : 0) >= TABLE_FORECAST
    return distinct >= TABLE_MAX_HEAD_START || (isLarge && userCalls >= TABLE_CALLS)
  }

  /** The split tables, if they are what keeps the calls of the ordinary search from being memoised. */
  #promisingTables(): Tables | undefined {
    const progress = this.#ordinary.progress()
    const { checks, transitions: { instances, layout } } = this.#ordinary.exploration
    const isEnding = this.#stopped !== undefined || checks.stopDepth < Infinity
    if (isEnding || this.#hasSuspects || progress.userCalls < TABLE_CALLS_PER_STATE * expandedBy(progress)) {
      return undefined
    }
    // One call evaluates a whole group of instances, and the witness would have to repeat it for each.
    const byAction = Map.groupBy(
      instances.filter(({ elementFields }) => elementFields.length === 0),
      (one) => one.action,
    )
    if (byAction.values().some(({ length }) => length >= GROUPED_INSTANCES)) return undefined
    const tables = splitTables(this.#model, layout)
    const isVaried = ({ slot }: { readonly slot: number }): boolean =>
      layout.discovered(slot) >= TABLE_VALUES_PER_STATE * progress.distinct
    return tables.roots.some(isVaried) ? tables : undefined
  }

  #createSplit(): Split | undefined {
    const tables = this.#promisingTables()
    if (tables === undefined) return undefined
    const model = new SplitModel(this.#model, tables, this.#ordinary.exploration.initial.plain)
    const memory = Math.max(1, (this.#options.memory ?? Infinity) - this.#ordinary.progress().memoryBytes)
    const search = new ExplicitSearch(
      model.model,
      { ...this.#options, memory },
      { slots: tables.slots, stores: SMALL_PAGES },
    )
    model.calls = search.exploration.calls
    return { model, search, confirmed: new Map() }
  }

  /**
   * Runs the split search page by page, and returns whether its results count.
   *
   * @throws a ModelError that the user's own model has shown.
   */
  *#searchSplit(split: Split): Generator<void, boolean> {
    const { model, search } = split
    const start = this.#ordinary.progress()
    const witness = new Witness(model, this.#ordinary.exploration, search.exploration)
    for (;;) {
      let isOver: boolean
      try {
        isOver = search.run(this.#remaining, 0)
      } catch (error) {
        yield* this.#confirmError(model, error)
        return false
      }
      if (model.isUnsupported || !(yield* this.#confirmTraces(split))) return false
      if (!isOver && !(yield* this.#passesAudit(witness))) return false
      if (model.isUnsupported || this.#hasSuspects) return false
      if (isOver) return this.#leading !== undefined
      if (search.exploration.expandedPage === undefined) yield
      else if (!this.#pays(search.progress(), start)) return false
      else if (this.#remaining === 0) yield
    }
  }

  /** Whether the split search saves enough calls. Once it has caught up, starting again would cost more. */
  #pays(split: Progress, ordinary: Progress): boolean {
    const share = expandedBy(split) / expandedBy(ordinary)
    return share > 1 || split.userCalls <= (TABLE_TRIAL_SHARE + share / TABLE_SAVING) * ordinary.userCalls
  }

  *#passesAudit(witness: Witness): Generator<void, boolean> {
    try {
      for (const _ of witness.auditPage(this.#options.maxDepth)) {
        if (this.#stopped !== undefined || this.#hasSuspects) break
        if (this.#remaining === 0) yield
      }
    } catch (error) {
      if (error instanceof LimitReached) this.stop("memory")
      else if (error !== witness.failure) return false
      else {
        this.stop("error")
        throw error
      }
    }
    return true
  }

  /**
   * Repeats each new trace on the user's model. It has the split search's length, and so is a shortest one. The replay
   * also audits the call that has decided the property, which the witness no longer sees.
   */
  *#confirmTraces({ confirmed, model, search }: Split): Generator<void, boolean> {
    if (search.found.size === confirmed.size) return true
    const { onCall, varying } = this.#options
    // Only a report can rebuild a trace at the memory limit.
    for (const { name, trace: found } of search.report().properties) {
      if (found === undefined || confirmed.has(name)) continue
      const trace = model.joinTrace(found)
      const { length } = trace.steps
      // A deadlock is detected only when the state is expanded, which takes one more level.
      const maxDepth = length + Number(this.#model.properties[name].about === "ends")
      const only = withProperties(this.#model, (_, other) => other === name)
      const replay = searchAlong(only, trace, { maxDepth, onCall, varying } as SearchOptions)
      try {
        while (!replay.run(this.#remaining)) yield
      } catch (error) {
        if (isModelError(error)) return false
        throw error
      }
      const [result] = replay.report().properties
      if (result.trace?.steps.length !== length) return false
      confirmed.set(name, { result, faults: replay.faults(name) })
    }
    return true
  }

  /** Throws an error of the split search if the user's model has one of the same kind on the way there. */
  *#confirmError(model: SplitModel, suspect: unknown): Generator<void, void> {
    if (!isModelError(suspect) || !("trace" in suspect) || suspect.trace === undefined) return
    const { keepGoing, onCall } = this.#options
    const replay = searchAlong(this.#model, model.joinTrace(suspect.trace), { keepGoing, onCall } as SearchOptions)
    try {
      while (!replay.run(this.#remaining)) yield
    } catch (error) {
      if (isModelError(error) && error._tag !== suspect._tag) return
      this.stop("error")
      throw error
    }
  }
}
