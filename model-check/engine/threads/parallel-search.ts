/**
 * Parallel search. It starts on one thread, and others join at the end of a level once there are many states.
 *
 * Each thread stores the states that it finds, under its own numbering; only the visited set is shared. Each level ends
 * in a barrier, so counts, depths, verdicts and trace lengths do not depend on the number of threads. The threads may
 * find any of several shortest counterexamples, so one is chosen at the end: see `first-counterexamples.ts`.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Sample } from "../explore/levels.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import { inMemory } from "../explore/parts.ts"
import { type SearchOptions, validate } from "../explore/search-options.ts"
import type { Search } from "../explore/search.ts"
import { Memory } from "../memory.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { THREAD_SIZES } from "../thresholds.ts"
import { CanonicalPaths, confinedTo } from "./canonical-paths.ts"
import { CheckpointFailed } from "./checkpoint-failed.ts"
import { type OpenFolder, release } from "./checkpoint-folder.ts"
import { FirstCounterexamples } from "./first-counterexamples.ts"
import { identityOf } from "./identity.ts"
import { enter, enterFound, interim, type PartialReport, withArguments } from "./partial-report.ts"
import type { PortableTrace } from "./portable-trace.ts"
import { revived } from "./portable.ts"
import { probe } from "./probe.ts"
import { SearchThread } from "./search-thread.ts"
import { NO_TREE } from "./search-tree.ts"
import { type Figure, share, type SharedMemory, type Sizes, tableBytes, told } from "./shared-memory.ts"
import { isSuspension } from "./suspension.ts"
import type { ModelSource, Task, Threads } from "./threads.ts"

/** What keeps a search from being done by several threads, or by one process after the other: each knows a part of the states. Nothing if it can be. */
export const onlyAlone = (
  model: Model<any>,
  { exact = false, search = "bfs" }: { readonly exact?: boolean; readonly search?: string },
): string | undefined => {
  if (exact) return "the exact option stores whole states"
  if (search !== "bfs") return `search is "${search}", not "bfs"`
  const [endless] =
    Object.entries(model.properties).find(([, property]) =>
      property.about === "graph" || property.about === "cycles" ||
      (property.about === "behaviours" && property.liveness === true)
    ) ?? []
  return endless === undefined ? undefined : `${endless} needs the whole state graph`
}

/** Who helps a search, and where it is kept. */
export interface Help {
  /** None, where one thread is to search alone. */
  readonly threads: Threads
  /** How many threads may run now, including this one. Default: all. */
  readonly available?: (() => number) | undefined
  readonly source: ModelSource
  readonly sizes?: Sizes
  readonly folder?: OpenFolder
}

/** Milliseconds for which an abandoned search waits for its threads to finish their pages. */
const LAST_PAGES = 5_000

/** One search of a model, by several threads. */
export class ParallelSearch implements Search {
  readonly #model: Model<any>
  readonly #options: SearchOptions
  readonly #help: Help
  readonly #shared: SharedMemory
  /** The thread that begins. */
  readonly #main: SearchThread
  /** The task of the other threads, once one has been asked to help, and how many have been. */
  #task: Task | undefined
  #asked = 0
  /** What the others have found out, when all is over. */
  readonly #partials = new Map<number, PartialReport | undefined>()
  /** Does everything again where a thread comes upon an error: alone, it comes upon the same one each time. */
  #alone: ExplicitSearch | undefined
  /** The counterexamples that one thread finds, where several have found others. */
  #first: FirstCounterexamples | undefined
  /** Why the search can no longer be kept. What it has found is entered first. */
  #failed: CheckpointFailed | undefined
  /** Why nobody has helped, if that should not be. */
  #refusal: string | undefined
  /** The most bytes that finding the canonical paths has taken. */
  #pathBytes = 0
  #isOver = false
  #seconds = 0

  /** @throws a ModelError. */
  constructor(model: Model<any>, options: SearchOptions, help: Help) {
    this.#model = model
    this.#options = options
    this.#help = help
    const { maxStates, ...own } = options
    this.#shared = share(
      help.threads.count + 1,
      help.sizes ?? THREAD_SIZES,
      maxStates,
      options.memory,
      help.folder?.place,
    )
    // With checkpoints, the time limit suspends the search: see `#limitTime`.
    const limits = help.folder && { maxSeconds: Infinity }
    validate(options)
    this.#main = new SearchThread(model, { ...own, ...limits }, this.#shared, 0, help.folder)
  }

  /** As {@link Search.run}. */
  run(milliseconds: number): boolean {
    const began = performance.now()
    try {
      if (this.#first !== undefined) {
        if (this.#seconds >= (this.#options.maxSeconds ?? Infinity)) this.#first.stop("max-seconds")
        return this.#first.run(milliseconds)
      }
      this.#isOver ||= this.#alone?.run(milliseconds) ?? this.#run(this.#limitTime(milliseconds))
      return this.#isOver && this.#first === undefined
    } finally {
      this.#seconds += (performance.now() - began) / 1000
    }
  }

  /** Suspends the search if its time is up, and shortens a slice. Loading does not count, so every run makes progress. */
  #limitTime(milliseconds: number): number {
    if (this.#help.folder === undefined) return milliseconds
    const { maxSeconds = Infinity } = this.#options
    const left = 1000 * (maxSeconds - this.#seconds + this.#main.loading)
    if (left > 0) return Math.min(milliseconds, left)
    this.stop("max-seconds")
    return milliseconds
  }

  #run(milliseconds: number): boolean {
    const { barrier, search } = this.#main
    const { threads } = this.#help
    const { distinct } = search.progress()
    const { alone } = this.#shared.sizes
    if (this.#asked < threads.count && this.#isDue) this.#ask()
    this.#shared.room[0] = Memory.neighbours?.room() ?? Infinity
    if (alone === 0 && distinct === 0 && barrier.waiting < threads.count) return this.#wait()
    try {
      if (!search.run(milliseconds)) {
        if (this.#helpers.some((thread) => threads.isLost(thread))) barrier.end("memory")
        return false
      }
    } catch (error) {
      if (error instanceof CheckpointFailed) {
        barrier.end("disk")
        this.#failed = error
      } else {
        barrier.end("error")
        // One thread stops checking a violated property, and so may not reach the error.
        const hasViolators = (search.exploration.checks.violators?.size ?? 0) > 0
        if (this.#helpers.length === 0 && !hasViolators) throw error
      }
    }
    if (search.stopped !== undefined) barrier.end(search.stopped === "memory" ? "memory" : "stopped")
    for (const thread of this.#helpers) {
      if (this.#partials.has(thread) || threads.isLost(thread)) continue
      const result = threads.result(thread)
      if (result === undefined) return this.#wait()
      this.#partials.set(thread, result.partial && withArguments(search.exploration, result.partial, revived))
      if (result.reason !== undefined) {
        this.#failed ??= new CheckpointFailed(this.#shared.place?.folder ?? "", result.reason)
      }
    }
    this.#main.close()
    this.#isOver = this.#conclude()
    if (this.#failed !== undefined) throw this.#failed
    return this.#isOver
  }

  /** Whether the search is likely to be large. Threads should have loaded the model by the time that they may join. */
  get #isDue(): boolean {
    const { distinct, queue } = this.#main.search.progress()
    const { alone, gift, page } = this.#shared.sizes
    if (alone === 0 || (this.#options.expectedStates ?? 0) >= 4 * alone) return true
    // While half of the states are still to be expanded, each level is at least twice as wide as the last.
    return queue >= gift * page && (distinct >= alone / 2 || 2 * queue >= distinct)
  }

  /** Asks as many threads to help as are available. */
  #ask(): void {
    const { available = () => Infinity, source, threads } = this.#help
    const wanted = threads.numbers.slice(this.#asked, available() - 1)
    if (wanted.length === 0) return
    // They load the engine while this thread probes the model.
    threads.start(wanted)
    if (this.#task === undefined) {
      const { maxSeconds: _, maxStates: __, onCall: ___, ...options } = this.#options
      const identity = {
        ...identityOf(this.#model, options),
        ...probe(this.#model, this.#options, this.#shared.sizes.probe),
      }
      this.#task = { source, identity, options, shared: this.#shared }
    }
    threads.help(this.#task, wanted)
    this.#asked += wanted.length
  }

  /** The threads that have joined this one. */
  get #helpers(): ReadonlyArray<number> {
    return this.#help.threads.numbers.filter((thread) => this.#main.barrier.hasHelped(thread))
  }

  #wait(): false {
    this.#main.barrier.pause()
    return false
  }

  /** All threads have ended: what the others have found out is entered as if this one had. */
  #conclude(): boolean {
    const { barrier, search } = this.#main
    const { stopped } = this
    const isWhole = stopped === undefined || stopped === "violation" || stopped === "max-depth"
    // Without what one of them has found, the others would say that all is well.
    const isLacking = barrier.ending === "error" || (isWhole && this.#others.length < this.#helpers.length)
    const found = isLacking ? undefined : this.#found()
    if (found === undefined) {
      this.#alone = new ExplicitSearch(this.#model, this.#left)
      return false
    }
    if (this.#helpers.length === 0) {
      const { threads } = this.#help
      this.#refusal = threads.numbers.slice(0, this.#asked).map((thread) => threads.result(thread)?.reason).find(
        Boolean,
      )
    }
    if (stopped !== undefined) search.stop(stopped)
    const { exploration } = search
    const decidedAlone = new Set(search.found.keys().take(this.#main.decidedAlone))
    enterFound(exploration, this.#main.traces, found)
    for (const partial of this.#others) enter(exploration, partial)
    const violated = [...search.found.keys()].filter((name) =>
      this.#model.properties[name]?.sought === "counterexample"
    )
    const byChance = violated.filter((name) => this.#helpers.length > 0 && !decidedAlone.has(name))
    if (isWhole && violated.length > 0 && exploration.checks.violators !== undefined) {
      this.#first = new FirstCounterexamples(violated, this.#alongCanonicalPaths(violated))
    } else if (byChance.length > 0) {
      const isWorthIt = isWhole && exploration.counts.distinct <= this.#shared.sizes.again
      this.#first = new FirstCounterexamples(byChance, this.#again(isWorthIt))
    }
    return true
  }

  /** Prepares a search that is confined to the canonical paths to the violations of some properties. */
  *#alongCanonicalPaths(violated: ReadonlyArray<string>): Generator<undefined, ExplicitSearch | undefined> {
    const { exploration } = this.#main.search
    const { threads } = this.#help
    const memory = new Memory()
    memory.limit = this.#left.memory ?? Infinity
    // The copies of the search trees.
    memory.take(8 * exploration.counts.distinct)
    const trees = [this.#main.tree()]
    for (const thread of threads.numbers) {
      yield
      const tree = this.#helpers.includes(thread) ? threads.tree(thread) : NO_TREE
      if (tree === undefined) return undefined
      trees.push(tree)
    }
    const paths = yield* new CanonicalPaths(exploration, trees, memory).find(violated)
    this.#pathBytes = memory.peak
    const properties = Object.entries(this.#model.properties).filter(([name]) => violated.includes(name))
    const visited = () => confinedTo(paths, this.#model.initial.length)
    return new ExplicitSearch({ ...this.#model, properties: Object.fromEntries(properties) }, this.#left, {
      stores: { ...inMemory, visited },
    })
  }

  /** Prepares a repetition of the whole search on one thread. */
  *#again(isWorthIt: boolean): Generator<undefined, ExplicitSearch | undefined> {
    yield
    // With the number of states, its table need not grow step by step.
    const { distinct: expectedStates } = this.#main.search.exploration.counts
    return isWorthIt ? new ExplicitSearch(this.#model, { ...this.#left, expectedStates }) : undefined
  }

  /** The options of a search that begins now, with the time and the memory that are left. */
  get #left(): SearchOptions {
    const { maxSeconds = Infinity, memory = Infinity } = this.#options
    return {
      ...this.#options,
      maxSeconds: Math.max(0, maxSeconds - this.#seconds),
      memory: Math.max(1, memory - told(this.#shared, "memoryBytes")),
    }
  }

  get #others(): ReadonlyArray<PartialReport> {
    return [...this.#partials.values()].filter((partial) => partial !== undefined)
  }

  /** What all threads have found, with the whole paths there; nothing if one of them is lost. */
  #found(): PartialReport["found"] | undefined {
    this.#main.search.exploration.memory.lift()
    const all = []
    for (const far of [this.#main.partialReport(), ...this.#others].flatMap(({ found }) => found)) {
      const path = this.#whole(far.path)
      if (path === undefined) return undefined
      all.push({ ...far, path })
    }
    return all
  }

  /** A path from an initial state on: each thread is asked for the part that it knows. */
  #whole({ start, steps }: PortableTrace): PortableTrace | undefined {
    if ("initial" in start) return { start, steps }
    const { state, thread } = start
    const before = thread === 0 ? this.#main.path(state) : this.#help.threads.path(thread, state)
    return before && this.#whole({ start: before.start, steps: [...before.steps, ...steps] })
  }

  /** As {@link Search.stop}. */
  stop(why: Stopped): void {
    const { barrier } = this.#main
    // Once all threads are suspended, this one must still run to write its part.
    const isSuspending = this.#canSuspend || (barrier.ending === "suspended" && !this.#isOver && !this.#alone)
    if (isSuspending && isSuspension(why)) barrier.suspend(why)
    else (this.#first ?? this.#alone ?? this.#main.search).stop(why)
  }

  /** Whether a checkpoint could be written now. */
  get #canSuspend(): boolean {
    const { barrier, hasBegun, search } = this.#main
    return this.#help.folder !== undefined && hasBegun && barrier.ending === "" && search.stopped === undefined
  }

  /** The caller's fiber was interrupted: writes a checkpoint, if the threads soon finish their pages. */
  #suspendNow(): void {
    this.stop("interrupted")
    const deadline = performance.now() + LAST_PAGES
    try {
      while (this.#alone === undefined && performance.now() < deadline && !this.#run(LAST_PAGES / 50));
    } catch {
      // Nobody is left to tell, and the previous checkpoint is intact.
    }
  }

  /** Ends all other threads. */
  end(): void {
    if (this.#canSuspend) this.#suspendNow()
    this.#main.barrier.end("stopped")
    this.#main.close()
    if (this.#help.folder !== undefined) release(this.#help.folder.place.folder)
    void this.#help.threads.end()
  }

  /** As {@link ExplicitSearch.stopped}. */
  get stopped(): Stopped | undefined {
    if (this.#alone !== undefined) return this.#alone.stopped
    const { barrier: { ending, suspension }, search: { stopped } } = this.#main
    if (ending === "violation" || ending === "max-states" || ending === "memory") return ending
    if (ending === "suspended") return suspension
    if (ending === "disk") return "error"
    return stopped ?? this.#others.find((partial) => partial.stopped !== undefined)?.stopped
  }

  /** The seconds that it took to load the checkpoint. */
  get loading(): number {
    return this.#main.loading
  }

  /** How many threads have searched: one, where that had to do everything again. */
  get threads(): number {
    return this.#alone === undefined ? 1 + this.#helpers.length : 1
  }

  /** As {@link Search.progress}. */
  progress(): Progress {
    if (this.#alone !== undefined) return { ...this.#alone.progress(), seconds: this.#seconds }
    const own = this.#main.progress()
    const of = (figure: keyof typeof Figure) => own[figure] + told(this.#shared, figure, 0)
    return {
      distinct: this.#isOver ? own.distinct : of("distinct"),
      generated: this.#isOver ? own.generated : of("generated"),
      depth: own.depth,
      queue: of("queue"),
      userCalls: of("userCalls"),
      memoryBytes: of("memoryBytes"),
      seconds: this.#seconds + this.#main.before,
    }
  }

  /** As {@link Search.report}. While others search too, it says nothing of what is decided by a path that they know. */
  report(): Report {
    if (this.#alone !== undefined) return { ...this.#alone.report(), seconds: this.#seconds }
    const { search, traces } = this.#main
    if (!this.#isOver) return { ...interim(search, traces), ...this.progress() }
    const report = this.#first?.enteredIn(search.report()) ?? search.report()
    const { stopped } = this
    const remarks = this.#refusal === undefined ? [] : [`the search ran on a single thread: ${this.#refusal}`]
    return {
      ...report,
      ...this.progress(),
      ...(remarks.length > 0 && { remarks: [...report.remarks ?? [], ...remarks] }),
      ...(stopped !== undefined && { stopped }),
      peakMemoryBytes: this.#others.reduce(
        (sum, partial) => sum + partial.peakMemoryBytes,
        report.peakMemoryBytes + tableBytes(this.#shared) + this.#pathBytes,
      ),
    }
  }

  /** States of some levels. */
  samples(): ReadonlyArray<Sample> {
    return (this.#alone ?? this.#main.search).samples()
  }

  /** What goes wrong on the path to what has decided a property. */
  faults(property: string): Faults {
    return this.#first?.faults(property) ?? (this.#alone ?? this.#main.search).faults(property)
  }
}
