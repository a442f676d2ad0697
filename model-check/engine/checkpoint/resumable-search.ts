/**
 * A search with liveness properties and checkpoints. It runs on one thread, because the liveness check needs state IDs
 * that are unique across the whole search.
 *
 * Its checkpoints hold the same data as the checkpoints of a parallel search, plus the labels of the states
 * (`stored-labels.ts`). Steps are not stored: a cycle check recomputes the ones that it needs.
 *
 * A checkpoint is written before each cycle check, so a search that is interrupted during a check repeats only that
 * check.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Sample } from "../explore/depth-samples.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import { inMemory } from "../explore/parts.ts"
import { type SearchOptions, validate } from "../explore/search-options.ts"
import type { LivenessSearch, SafetyResults } from "../explore/search.ts"
import { Memory } from "../memory.ts"
import { unauditedRemark, withRemarks } from "../remarks.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import type { Page } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { FingerprintSet } from "../state/visited-set.ts"
import { FRONTIER_PAGE } from "../thresholds.ts"
import { LevelFrontier } from "../transfer/level-frontier.ts"
import { countsOf } from "../transfer/partial-report.ts"
import { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import type { StateVisitor } from "../transfer/state-transfer.ts"
import { CheckpointDriver } from "./checkpoint-driver.ts"
import { type OpenFolder, release } from "./checkpoint-folder.ts"
import type { CheckpointedSearch } from "./checkpoint-writer.ts"
import type { Part } from "./checkpoint.ts"
import { restoreLabels, storedLabels } from "./stored-labels.ts"
import { finishSuspension, isSuspension, type Suspension } from "./suspension.ts"

/** The sizes of a resumable search. Tests shrink them, so that small random models have many pages and cycle checks. */
interface ResumableSizes {
  /** The number of states per frontier page. */
  readonly page: number
  /** The minimum seconds between periodic checkpoints. Each second spent writing one adds `rest` more. */
  readonly rest: number
  readonly firstCheck?: number
  readonly kernel?: number
  readonly audit?: number
}

const SIZES: ResumableSizes = { page: FRONTIER_PAGE, rest: 10 }

/** A frontier that checks before each page whether the search may continue. */
class GuardedFrontier extends LevelFrontier {
  /**
   * True while the checkpoint that precedes a cycle check is being written. At that point the current page has been
   * taken from the frontier but not expanded, so the checkpoint must store it as part of the frontier.
   */
  isHeldBack = false
  readonly #mayTake: () => boolean

  constructor(layout: Layout, pageSize: number, onReceived: StateVisitor, mayTake: () => boolean) {
    super(layout, pageSize, onReceived)
    this.#mayTake = mayTake
  }

  take(): boolean {
    if (!this.#mayTake()) return false
    this.nextLevelIfDone()
    return this.now.take()
  }

  nextLevelIfDone(): void {
    if (this.now.size === 0) this.nextLevel()
  }

  override get waiting(): ReadonlyArray<Page> {
    return this.isHeldBack && this.current.count > 0 ? [this.current, ...super.waiting] : super.waiting
  }
}

/** A search of a model with liveness properties that writes checkpoints, so that a later process can resume it. */
export class ResumableSearch implements LivenessSearch {
  safety: SafetyResults | undefined

  readonly #folder: OpenFolder
  readonly #search: ExplicitSearch
  readonly #checkpoints: CheckpointDriver
  readonly #traces: PartitionedTraceStore
  readonly #visited: FingerprintSet
  #frontier: GuardedFrontier | undefined
  /** Whether the search has found the initial states, and has started to load its checkpoint, if any. */
  #hasStarted = false
  #suspension: Suspension | undefined
  /** How many counterexamples and examples `#replayFound` has replayed. */
  #replayed = 0

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SearchOptions, folder: OpenFolder, sizes = SIZES) {
    validate(options)
    this.#folder = folder
    const memory = new Memory()
    const traces = this.#traces = new PartitionedTraceStore(memory)
    const visited = this.#visited = new FingerprintSet(memory, true, options.expectedStates)
    const search = () => this.#checkpointed
    const checkpoints = this.#checkpoints = new CheckpointDriver(folder.runFolder, 0, { model, options, sizes, search })
    // Wait a full interval before the first periodic checkpoint. A short search then writes only the checkpoint that
    // precedes its cycle check.
    checkpoints.interval = sizes.rest
    const onReceived: StateVisitor = (words, base, state) =>
      this.#search.exploration.checks.learnReads(words, base, state)
    // Withhold the depth and state limits from the exploration, which would drop states or stop within a page.
    // `#mayTake` enforces these limits instead, by suspending the search between two pages.
    const { maxDepth: _, maxStates: __, ...others } = options
    this.#search = new ExplicitSearch(model, others, {
      memory,
      kernel: sizes.kernel,
      cycles: { first: sizes.firstCheck, before: () => this.#write(true) },
      stores: {
        ...inMemory,
        traces: () => traces,
        frontier: (layout) =>
          this.#frontier = new GuardedFrontier(layout, sizes.page, onReceived, () => this.#mayTake()),
        visited: () => checkpoints.journalled(visited),
      },
    })
  }

  run(milliseconds: number, states?: number): boolean {
    const isOver = this.#search.run(milliseconds, states)
    if (isOver) this.#replayFound()
    return isOver
  }

  store({ distinct, outside, properties, reached = [], symmetric, vacuous = [] }: Report): void {
    this.safety = {
      ...{ distinct, properties: properties.filter(({ trace }) => trace === undefined), reached, vacuous },
      ...(outside !== undefined && { outside }),
      ...(symmetric !== undefined && { symmetric }),
    }
  }

  get loading(): number {
    return this.#checkpoints.loading
  }

  get reached(): number {
    return this.#search.reached
  }

  get nextCheck(): number {
    return this.#search.nextCheck
  }

  get stopped(): Stopped | undefined {
    return this.#search.stopped
  }

  /** Whether the search is still expanding states, and so will reach a point at which it can write a checkpoint. */
  get #isExploring(): boolean {
    return this.stopped === undefined && !this.#search.exploration.isExplored && !this.#search.isCheckingCycles
  }

  stop(why: Stopped): void {
    if (this.#hasStarted && this.#isExploring && isSuspension(why)) this.#suspension ??= why
    else this.#search.stop(why)
  }

  /**
   * Whether the search may take the next page of the frontier. The first call loads the checkpoint. Each call writes a
   * checkpoint if one is due, and suspends the search if it has reached a limit.
   */
  #mayTake(): boolean {
    // A cycle check also takes pages from the frontier. It must not trigger a checkpoint or a suspension.
    if (!this.#isExploring) return true
    const { checks, counts } = this.#search.exploration
    const frontier = this.#frontier as GuardedFrontier
    if (!this.#hasStarted) {
      this.#hasStarted = true
      const { parts = [] } = this.#folder
      for (const part of parts) this.#load(part)
      this.#folder.upgrade()
    }
    this.#replayFound()
    frontier.nextLevelIfDone()
    if (frontier.size === 0) return true
    const limit = this.#checkpoints.poll(counts.distinct)
    // Ignore the depth limit after a violation, because the search then ends at this level anyway.
    if (limit !== "max-depth" || checks.stopDepth === Infinity) this.#suspension ??= limit
    if (this.#suspension !== undefined || this.#checkpoints.isDue) this.#write(false)
    counts.stopped = this.#suspension
    return counts.stopped === undefined
  }

  get #checkpointed(): CheckpointedSearch {
    const { exploration } = this.#search
    const counts = () => countsOf(exploration, this.progress())
    return { exploration, frontier: this.#frontier as GuardedFrontier, traces: this.#traces, counts }
  }

  #write(isBeforeCheck: boolean): void {
    const { exploration } = this.#search
    // Write no checkpoint after a counterexample that ends the search. A resumed search will find it again and stop.
    if (exploration.checks.stopDepth < Infinity) return
    const frontier = this.#frontier as GuardedFrontier
    const { attachments, liveness } = storedLabels(exploration, this.safety)
    frontier.isHeldBack = isBeforeCheck
    try {
      this.#checkpoints.write({ isMidLevel: true, liveness }, attachments)
    } finally {
      frontier.isHeldBack = false
    }
    // If a suspension has been requested, stop now. Waiting for the next page would write a second checkpoint.
    if (isBeforeCheck && !exploration.isExplored) exploration.counts.stopped = this.#suspension
  }

  #load(part: Part): void {
    const { exploration, frontier } = this.#checkpointed
    this.#checkpoints.load([part], this.#visited, (audited) => restoreLabels(exploration, part, audited))
    // If only the cycle check is left, restore the count of expanded states, which that check never advances. With a
    // count of 0, the call cache would abandon its decision trees for too many misses per state, and the kernel would
    // never start.
    if (frontier.size === 0) exploration.calls.states = part.header.states
    this.safety = part.header.liveness?.safety
  }

  /**
   * Replays the path to each new counterexample or example, so that the state layout has bits for all its values. This
   * process may never have seen those values if an earlier process explored the path.
   */
  #replayFound(): void {
    const { exploration } = this.#search
    const { checks: { found }, findings } = exploration
    if (this.#folder.parts === undefined || found.size === this.#replayed) return
    this.#replayed = found.size
    for (const { instance, state } of found.values()) {
      const { initial, instances } = this.#traces.path(state)
      exploration.initial.after(initial, instance < 0 ? instances : [...instances, instance])
    }
    findings.forgetTraces()
  }

  /** Writes a checkpoint if the search was abandoned, and releases the folder. */
  end(): void {
    if (this.#hasStarted && this.#isExploring) {
      this.stop("interrupted")
      finishSuspension(() => this.#search.run(0) || !this.#isExploring)
    }
    if (!this.#hasStarted) { for (const part of this.#folder.parts ?? []) part.close() }
    this.#checkpoints.writer.close()
    release(this.#folder.runFolder.folder)
  }

  progress(): Progress {
    const progress = this.#search.progress()
    return { ...progress, seconds: progress.seconds + this.#checkpoints.earlierSeconds }
  }

  report(): Report {
    const report = { ...this.#search.report(), ...this.progress() }
    const stored = this.#folder.parts?.[0]?.header.liveness?.safety
    // Stored safety verdicts come from an earlier process. Mark them as unaudited until this search has explored all
    // states.
    if (stored === undefined || stored !== this.safety || report.vacuous !== undefined) return report
    return withRemarks(report, unauditedRemark({ kind: "checkpoint", states: stored.distinct, audited: 0 }))
  }

  samples(): ReadonlyArray<Sample> {
    return this.#search.samples()
  }

  faults(property: string): Faults {
    return this.#search.faults(property)
  }
}
