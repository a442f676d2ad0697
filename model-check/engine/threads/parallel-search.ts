/**
 * Parallel search. It starts on one thread, and others join at the end of a level once there are many states.
 *
 * Only the visited set is shared. Each thread stores the states that it finds, under its own state IDs.
 *
 * Counts, depths, verdicts and trace lengths do not depend on the number of threads, because each level ends in a
 * barrier.
 *
 * The threads may find any of several shortest counterexamples, so `first-counterexamples.ts` chooses one at the end.
 *
 * @module
 */
import { ImpureFunction } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { CheckpointFailed } from "../checkpoint/checkpoint-failed.ts"
import { type OpenFolder, release } from "../checkpoint/checkpoint-folder.ts"
import { finishSuspension, isSuspension } from "../checkpoint/suspension.ts"
import type { Sample } from "../explore/depth-samples.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Exploration } from "../explore/exploration.ts"
import { Fallback } from "../explore/fallback.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import { inMemory } from "../explore/parts.ts"
import { type SearchOptions, validate } from "../explore/search-options.ts"
import type { Search } from "../explore/search.ts"
import { Memory } from "../memory.ts"
import { withRemarks } from "../remarks.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { THREAD_SIZES } from "../thresholds.ts"
import { identityOf } from "../transfer/identity.ts"
import {
  interimReport,
  mergeCounts,
  mergeFindings,
  type PartialReport,
  withArguments,
} from "../transfer/partial-report.ts"
import type { PortableTrace } from "../transfer/portable-trace.ts"
import { revived } from "../transfer/portable.ts"
import { probe } from "../transfer/probe.ts"
import { CanonicalPaths, confinedTo } from "./canonical-paths.ts"
import { FirstCounterexamples } from "./first-counterexamples.ts"
import { SearchThread } from "./search-thread.ts"
import { NO_TREE } from "./search-tree.ts"
import {
  createSharedMemory,
  type Figure,
  publishedTotal,
  type SharedMemory,
  type Sizes,
  tableBytes,
  Word,
} from "./shared-memory.ts"
import { type LevelSample, repaysLearning } from "./thread-payoff.ts"
import type { ModelSource, Task, Threads } from "./threads.ts"

/** The worker threads and the checkpoint folder of a search. */
export interface ParallelOptions {
  /** The pool of worker threads. It is empty for a single-threaded search. */
  readonly threads: Threads
  /** How many threads may run now, including this one. Default: all. */
  readonly available?: (() => number) | undefined
  /** Whether workers join only if they are predicted to shorten the search. */
  readonly onlyIfFaster?: boolean | undefined
  readonly source: ModelSource
  readonly sizes?: Sizes
  readonly folder?: OpenFolder
}

/** One search of a model, by several threads. */
export class ParallelSearch implements Search {
  readonly #model: AnyModel
  readonly #options: SearchOptions
  readonly #parallel: ParallelOptions
  readonly #shared: SharedMemory
  readonly #main: SearchThread
  /** The task that is sent to the workers. It is created when the first worker is recruited. */
  #task: Task | undefined
  /** The number of workers to which the task has been sent. */
  #recruited = 0
  /** Progress samples, one per level, from before any worker was recruited. They predict whether workers will help. */
  readonly #levels: Array<LevelSample> = []
  /** The workers' results, by thread, once the search has ended. */
  readonly #partials = new Map<number, PartialReport | undefined>()
  /** Replaces the threads' counterexamples with deterministic ones. */
  #first: FirstCounterexamples | undefined
  /** A checkpoint error. It is held here, and thrown after the threads' results have been merged. */
  #failed: CheckpointFailed | undefined
  /** The error that prevented the workers from joining, if any. */
  #joinFailure: string | undefined
  /** The peak memory of the search for canonical paths, in bytes. */
  #pathBytes = 0
  #isOver = false
  #seconds = 0

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SearchOptions, parallel: ParallelOptions) {
    this.#model = model
    this.#options = options
    this.#parallel = parallel
    const { maxStates, ...own } = options
    this.#shared = createSharedMemory(
      parallel.threads.count + 1,
      parallel.sizes ?? THREAD_SIZES,
      maxStates,
      options.memory,
      parallel.folder?.runFolder,
    )
    validate(options)
    this.#main = new SearchThread(model, own, this.#shared, 0, parallel.folder)
  }

  /** @param states - once this many states are found, finish the current frontier page and return. */
  run(milliseconds: number, states = Infinity): boolean {
    const startedAt = performance.now()
    try {
      if (this.#first !== undefined) return this.#first.run(milliseconds)
      this.#isOver ||= this.#run(milliseconds, states)
      return this.#isOver && this.#first === undefined
    } finally {
      this.#seconds += (performance.now() - startedAt) / 1000
    }
  }

  #run(milliseconds: number, states = Infinity): boolean {
    const { barrier, search } = this.#main
    const { threads } = this.#parallel
    if (this.#recruited === 0 && this.#isForecast) this.#sampleLevel()
    if (this.#recruited < threads.count && this.#isDue) this.#recruit()
    this.#shared.room[0] = Memory.pool?.room() ?? Infinity
    const startsTogether = this.#shared.sizes.alone === 0 && search.progress().distinct === 0
    if (startsTogether && barrier.waiting < threads.count) return this.#wait()
    if (!this.#runMain(milliseconds, states)) return false
    if (search.stopped !== undefined) barrier.end(search.stopped === "memory" ? "memory" : "stopped")
    if (!this.#collectResults()) return this.#wait()
    this.#main.close()
    this.#isOver = this.#conclude()
    if (this.#failed !== undefined) throw this.#failed
    if (this.#isOver) return true
    // Fall back to a single-threaded search after an error, because thread timing decides which error comes first. Also
    // fall back after losing a worker, because its results are missing.
    const text = barrier.ending === "error" ? "the parallel search met an error" : "a worker thread was lost"
    throw new Fallback({ feature: "threads", text })
  }

  /** Runs the main thread's search for one time slice, and returns whether it is over. An error ends all threads. */
  #runMain(milliseconds: number, states: number): boolean {
    const { barrier, search } = this.#main
    try {
      if (search.run(milliseconds, states)) return true
      if (this.#workers.some((thread) => this.#parallel.threads.isLost(thread))) barrier.end("memory")
      return false
    } catch (error) {
      barrier.end(error instanceof CheckpointFailed ? "disk" : "error")
      if (error instanceof CheckpointFailed) this.#failed = error
      else if (this.#isFinal(error)) throw error
      return true
    }
  }

  /** Whether to report a main thread's error immediately, instead of reproducing it in a single-threaded search. */
  #isFinal(error: unknown): boolean {
    // Report an impure function immediately, because a second search might not detect it again.
    if (error instanceof ImpureFunction) return true
    // Repeat the search if the error may be spurious. To choose a canonical counterexample, this search keeps
    // evaluating a property after its first violation. An ordinary search does not, and might never hit the error.
    const hasViolators = (this.#main.search.exploration.checks.violators?.size ?? 0) > 0
    return this.#workers.length === 0 && !hasViolators
  }

  /** Receives the results of the workers, and returns whether every worker has either sent its result or been lost. */
  #collectResults(): boolean {
    const { threads } = this.#parallel
    for (const thread of this.#workers) {
      if (this.#partials.has(thread) || threads.isLost(thread)) continue
      const result = threads.result(thread)
      if (result === undefined) return false
      this.#partials.set(
        thread,
        result.partial && withArguments(this.#main.search.exploration, result.partial, revived),
      )
      if (result.reason !== undefined) {
        this.#failed ??= new CheckpointFailed(this.#shared.runFolder?.folder ?? "", result.reason)
      }
    }
    return true
  }

  /**
   * Whether to predict the speed-up before recruiting workers. A resumed search never does. It has no timings of its
   * earlier levels, and measuring new ones could use up most of its run.
   */
  get #isForecast(): boolean {
    return this.#parallel.onlyIfFaster === true && this.#parallel.folder?.parts === undefined
  }

  #sampleLevel(): void {
    const { words } = this.#shared
    const level = words[Word.level]
    if (level === this.#levels.at(-1)?.level) return
    const { distinct, queue } = this.#main.search.progress()
    this.#levels.push({ level, found: words[Word.distinctBefore], expanded: distinct - queue, seconds: this.#seconds })
  }

  /**
   * Whether it is time to recruit workers, because the search looks large enough. They are recruited before they are
   * needed, so that they have time to load the model.
   */
  get #isDue(): boolean {
    const { distinct, queue } = this.#main.search.progress()
    const { alone, transferSize, page } = this.#shared.sizes
    const { expectedStates } = this.#options
    if (this.#isForecast) {
      // Early levels are a poor guide to the speed of later ones, so make no forecast until `sizes.alone` states have
      // been found. Once any worker has been recruited, recruit the rest without another forecast.
      return this.#recruited > 0 ||
        (queue >= transferSize * page && this.#levels.at(-1)!.found >= alone &&
          repaysLearning(this.#levels, expectedStates))
    }
    if (alone === 0 || (expectedStates ?? 0) >= 4 * alone) return true
    // Recruit early if the search grows fast: if half of all states found are still queued, the levels are roughly
    // doubling in width.
    return queue >= transferSize * page && (distinct >= alone / 2 || 2 * queue >= distinct)
  }

  /** Starts more workers, as many as `available` allows, and sends them the search task. */
  #recruit(): void {
    const { available = () => Infinity, source, threads } = this.#parallel
    const wanted = threads.numbers.slice(this.#recruited, available() - 1)
    if (wanted.length === 0) return
    // Start the workers first, so that they load the engine while this thread computes the model's identity below.
    threads.start(wanted)
    if (this.#task === undefined) {
      const { maxStates: _, onCall: __, varying, ...options } = this.#options
      const identity = {
        ...identityOf(this.#model, options),
        ...probe(this.#model, this.#options, this.#shared.sizes.probe),
      }
      this.#task = { source, identity, options, shared: this.#shared, varying: varying?.paths }
    }
    threads.assign(this.#task, wanted)
    this.#recruited += wanted.length
  }

  /** The workers that have joined the search. */
  get #workers(): ReadonlyArray<number> {
    return this.#parallel.threads.numbers.filter((thread) => this.#main.barrier.hasJoined(thread))
  }

  #wait(): false {
    this.#main.barrier.pause()
    return false
  }

  /** Merges the workers' results into the main search. Returns false if some are missing. */
  #conclude(): boolean {
    const { barrier, search } = this.#main
    const { stopped } = this
    const isComplete = stopped === undefined || stopped === "violation" || stopped === "max-depth"
    // Give up if any thread's results are missing, because the merged verdict could wrongly be `holds`.
    const isLacking = barrier.ending === "error" || (isComplete && this.#others.length < this.#workers.length)
    const found = isLacking ? undefined : this.#found()
    if (found === undefined) return false
    if (this.#workers.length === 0) {
      const { threads } = this.#parallel
      this.#joinFailure = threads.numbers.slice(0, this.#recruited).map((thread) => threads.result(thread)?.reason)
        .find(
          Boolean,
        )
    }
    if (stopped !== undefined) search.stop(stopped)
    const { exploration } = search
    const decidedAlone = new Set(search.found.keys().take(this.#main.decidedAlone))
    mergeFindings(exploration, this.#main.traces, found)
    for (const partial of this.#others) mergeCounts(exploration, partial)
    const violated = [...search.found.keys()].filter((name) =>
      this.#model.properties[name]?.sought === "counterexample"
    )
    const nondeterministic = violated.filter((name) => this.#workers.length > 0 && !decidedAlone.has(name))
    if (isComplete && violated.length > 0 && exploration.checks.violators !== undefined) {
      this.#first = new FirstCounterexamples(violated, this.#alongCanonicalPaths(violated))
    } else if (nondeterministic.length > 0) {
      const isWorthIt = isComplete && exploration.counts.distinct <= this.#shared.sizes.again
      this.#first = new FirstCounterexamples(nondeterministic, this.#rerun(isWorthIt))
    }
    return true
  }

  /** Creates a single-threaded search that follows only the canonical counterexample of each violated property. */
  *#alongCanonicalPaths(violated: ReadonlyArray<string>): Generator<undefined, ExplicitSearch | undefined> {
    const { exploration } = this.#main.search
    const { threads } = this.#parallel
    const memory = new Memory()
    memory.limit = this.#remainingOptions.memory ?? Infinity
    // Charge the memory for copying each thread's search tree, at two words per state.
    memory.take(8 * exploration.counts.distinct)
    const trees = [this.#main.tree()]
    for (const thread of threads.numbers) {
      yield
      const tree = this.#workers.includes(thread) ? threads.tree(thread) : NO_TREE
      if (tree === undefined) return undefined
      trees.push(tree)
    }
    const paths = yield* new CanonicalPaths(exploration, trees, memory).find(violated)
    this.#pathBytes = memory.peak
    const properties = Object.entries(this.#model.properties).filter(([name]) => violated.includes(name))
    const visited = () => confinedTo(paths, this.#model.initial.length)
    return new ExplicitSearch({ ...this.#model, properties: Object.fromEntries(properties) }, this.#remainingOptions, {
      stores: { ...inMemory, visited },
    })
  }

  /** Creates a single-threaded search of the whole model, unless `isWorthIt` is false. */
  *#rerun(isWorthIt: boolean): Generator<undefined, ExplicitSearch | undefined> {
    yield
    // The parallel search has counted the states, so the visited set can be allocated at its final size.
    const { distinct: expectedStates } = this.#main.search.exploration.counts
    return isWorthIt ? new ExplicitSearch(this.#model, { ...this.#remainingOptions, expectedStates }) : undefined
  }

  /** The options for a second search. Its memory limit is whatever the parallel search has left over. */
  get #remainingOptions(): SearchOptions {
    const { memory = Infinity } = this.#options
    return { ...this.#options, memory: Math.max(1, memory - publishedTotal(this.#shared, "memoryBytes")) }
  }

  get #others(): ReadonlyArray<PartialReport> {
    return [...this.#partials.values()].filter((partial) => partial !== undefined)
  }

  /** Collects the counterexamples and witnesses of all threads, with full paths. Undefined if a thread is lost. */
  #found(): PartialReport["found"] | undefined {
    this.#main.search.exploration.memory.lift()
    const all = []
    for (const finding of [this.#main.partialReport(), ...this.#others].flatMap(({ found }) => found)) {
      const path = this.#completePath(finding.path)
      if (path === undefined) return undefined
      all.push({ ...finding, path })
    }
    return all
  }

  /** Extends a path back to an initial state, by requesting each segment from the thread that holds it. */
  #completePath({ start, steps }: PortableTrace): PortableTrace | undefined {
    if ("initial" in start) return { start, steps }
    const { state, thread } = start
    const before = thread === 0 ? this.#main.path(state) : this.#parallel.threads.path(thread, state)
    return before && this.#completePath({ start: before.start, steps: [...before.steps, ...steps] })
  }

  stop(why: Stopped): void {
    const { barrier } = this.#main
    // If the search is already suspended, do not stop the main thread: it must still write its part of the checkpoint.
    const isSuspending = this.#canSuspend || (barrier.ending === "suspended" && !this.#isOver)
    if (isSuspending && isSuspension(why)) barrier.suspend(why)
    else (this.#first ?? this.#main.search).stop(why)
  }

  /** Whether a checkpoint could be written now. */
  get #canSuspend(): boolean {
    const { barrier, hasStarted, search } = this.#main
    return this.#parallel.folder !== undefined && hasStarted && barrier.ending === "" && search.stopped === undefined
  }

  /** Ends the search and all worker threads. If the search is unfinished and has checkpoints, it first writes one. */
  end(): void {
    if (this.#canSuspend) {
      this.stop("interrupted")
      finishSuspension(() => this.#run(100))
    }
    this.#main.barrier.end("stopped")
    this.#main.close()
    if (this.#parallel.folder !== undefined) release(this.#parallel.folder.runFolder.folder)
    void this.#parallel.threads.end()
  }

  get stopped(): Stopped | undefined {
    const { barrier: { ending, suspension }, search: { stopped } } = this.#main
    if (ending === "violation" || ending === "max-states" || ending === "memory") return ending
    if (ending === "suspended") return suspension
    if (ending === "disk") return "error"
    return stopped ?? this.#others.find((partial) => partial.stopped !== undefined)?.stopped
  }

  /** The exploration of this thread. */
  get exploration(): Exploration {
    return this.#main.search.exploration
  }

  /** How many states this thread had found when it last finished a frontier page. */
  get reached(): number {
    return this.#main.search.reached
  }

  /** The seconds that it took to load the checkpoint. */
  get loading(): number {
    return this.#main.checkpoints?.loading ?? 0
  }

  /** The number of threads that took part. */
  get threads(): number {
    return 1 + this.#workers.length
  }

  progress(): Progress {
    const own = this.#main.progress()
    const of = (figure: keyof typeof Figure) => own[figure] + publishedTotal(this.#shared, figure, 0)
    return {
      distinct: this.#isOver ? own.distinct : of("distinct"),
      generated: this.#isOver ? own.generated : of("generated"),
      depth: own.depth,
      queue: of("queue"),
      userCalls: of("userCalls"),
      memoryBytes: of("memoryBytes"),
      seconds: this.#seconds + (this.#main.checkpoints?.earlierSeconds ?? 0),
    }
  }

  /**
   * Returns the results so far. While the search runs, it omits any counterexample or witness whose trace passes
   * through another thread's states.
   */
  report(): Report {
    const { search, traces } = this.#main
    if (!this.#isOver) return { ...interimReport(search, traces), ...this.progress() }
    const report = this.#first?.appliedTo(search.report()) ?? search.report()
    const { stopped } = this
    const text = `the search ran on a single thread: ${this.#joinFailure}`
    return {
      ...this.#joinFailure === undefined ? report : withRemarks(report, { kind: "search", text }),
      ...this.progress(),
      ...(stopped !== undefined && { stopped }),
      peakMemoryBytes: this.#others.reduce(
        (sum, partial) => sum + partial.peakMemoryBytes,
        report.peakMemoryBytes + tableBytes(this.#shared) + this.#pathBytes,
      ),
    }
  }

  samples(): ReadonlyArray<Sample> {
    return this.#main.search.samples()
  }

  faults(property: string): Faults {
    return this.#first?.faults(property) ?? this.#main.search.faults(property)
  }
}
