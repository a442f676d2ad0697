/**
 * One thread of a parallel search: an explicit search whose visited set and level barrier are shared.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { CheckpointDriver } from "../checkpoint/checkpoint-driver.ts"
import type { OpenFolder } from "../checkpoint/checkpoint-folder.ts"
import type { CheckpointedSearch } from "../checkpoint/checkpoint-writer.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { Memory } from "../memory.ts"
import type { Progress } from "../report.ts"
import { countsOf, type PartialReport, partialReportOf } from "../transfer/partial-report.ts"
import { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import { type PortableTrace, portableTraceTo } from "../transfer/portable-trace.ts"
import { inThisRealm } from "../transfer/portable.ts"
import type { StateTransfer } from "../transfer/state-transfer.ts"
import { LevelBarrier } from "./level-barrier.ts"
import { type SearchTree, searchTreeOf } from "./search-tree.ts"
import { SharedDecisions } from "./shared-decisions.ts"
import { SharedFrontier } from "./shared-frontier.ts"
import { clock, publish, publishedTotal, type SharedMemory, tableBytes, Word } from "./shared-memory.ts"
import { SharedSet } from "./shared-set.ts"

/**
 * Thrown if a worker finds an initial state that the main thread has not visited. The worker must then have loaded a
 * different model.
 */
class ModelMismatch extends Error {}

/** One of the threads that search a model together. */
export class SearchThread {
  readonly search: ExplicitSearch
  readonly barrier: LevelBarrier
  readonly traces: PartitionedTraceStore
  /** Writes and loads this thread's part of each checkpoint. It is `undefined` if checkpoints are off. */
  readonly checkpoints: CheckpointDriver | undefined
  readonly #shared: SharedMemory
  readonly #thread: number
  readonly #initial: number
  readonly #set: SharedSet
  /** Whether this search can choose counterexamples that do not depend on thread timing: see `canonical-paths.ts`. */
  readonly #isCanonical: boolean
  #hasStarted = false
  /** The memory usage that this thread last published, in bytes. */
  #held = -1
  /** The checkpoint folder. It is reset to `undefined` once its checkpoint has been loaded. */
  #folder: OpenFolder | undefined
  #frontier: SharedFrontier | undefined
  /** How many properties got a counterexample or witness before any worker joined. Those traces are deterministic. */
  decidedAlone = 0

  /**
   * @param thread - the thread's ID; the main thread is 0.
   * @param options - the per-thread options. Global limits are in the shared memory.
   * @param folder - for the main thread of a search with checkpoints.
   * @throws a ModelError.
   */
  constructor(
    model: AnyModel,
    options: SearchOptions,
    shared: SharedMemory,
    thread: number,
    folder?: OpenFolder,
  ) {
    this.#shared = shared
    this.#thread = thread
    this.#initial = model.initial.length
    const barrier = this.barrier = new LevelBarrier(shared, thread)
    const memory = new Memory()
    const traces = this.traces = new PartitionedTraceStore(memory)
    const set = this.#set = new SharedSet(shared, barrier, options.expectedStates)
    const checkpoints = this.checkpoints = shared.runFolder && new CheckpointDriver(shared.runFolder, thread, {
      model,
      options: { ...options, maxStates: shared.maxStates },
      sizes: shared.sizes,
      search: () => this.#checkpointed,
    })
    this.#folder = folder
    this.search = new ExplicitSearch(model, options, {
      memory,
      kernel: shared.sizes.kernel,
      stores: {
        ...inMemory,
        traces: () => traces,
        visited: () => checkpoints?.journalled(set) ?? set,
        frontier: (layout) =>
          this.#frontier ??= new SharedFrontier(layout, {
            thread,
            barrier,
            traces,
            beforePage: () => this.#beforePage(),
            finish: () => this.#finish(),
            isViolated: () => this.search.exploration.checks.stopDepth < Infinity,
            send: (other, transfer) => send(shared, other, transfer),
            receive: () => {
              const { calls } = this.search.exploration
              if (calls.states === 0) calls.inherited = publishedTotal(shared, "queue")
              return receive(shared, thread)
            },
            onReceived: (words, base, state) => {
              const { checks, calls } = this.search.exploration
              calls.slice.uninterrupted(() => checks.learnReads(words, base, state))
            },
          }, shared.sizes),
      },
    })
    const { names, transitions } = this.search.exploration
    this.#isCanonical = shared.sizes.canonical === true && options.keepGoing !== true && checkpoints === undefined &&
      names === undefined && !transitions.hasView
    // Symmetry reduction decides at run time which lists of symmetric names to treat as unordered sets. Fingerprints
    // depend on these decisions, so all threads and the checkpoint must use the same ones.
    if (names !== undefined) names.areSets = new SharedDecisions(shared.decisions)
    for (const [key, areSets] of folder?.parts?.flatMap(({ header }) => [...header.areSets]) ?? []) {
      names?.areSets.set(key, areSets)
    }
  }

  /** Whether this thread has visited the initial states, and has loaded its checkpoint if it has one. */
  get hasStarted(): boolean {
    return this.#hasStarted
  }

  /**
   * This thread's progress. To avoid double counting, only the main thread includes the memory of the shared visited
   * set, and counts the initial states as generated.
   */
  progress(): Progress {
    const own = this.search.progress()
    const progress = { ...own, seconds: own.seconds + (this.checkpoints?.earlierSeconds ?? 0) }
    return this.#thread === 0
      ? { ...progress, memoryBytes: progress.memoryBytes + tableBytes(this.#shared) }
      : { ...progress, generated: progress.generated - this.#initial }
  }

  /** Runs before each page of states is expanded. It publishes this thread's progress, and updates its memory limit. */
  #beforePage(): void {
    const { counts: { distinct }, memory } = this.search.exploration
    if (!this.#hasStarted && this.#thread > 0 && distinct > 0) throw new ModelMismatch()
    this.#hasStarted = true
    if (this.checkpoints !== undefined) this.#betweenPages(this.checkpoints)
    // Start collecting all violating states, so that a canonical counterexample can be chosen among them. Start at the
    // first level where workers could join, even if none does. Whether they join depends on timing, and timing must not
    // affect the counterexample.
    if (this.#isCanonical && Atomics.load(this.#shared.words, Word.distinctBefore) >= this.#shared.sizes.alone) {
      this.search.exploration.checks.violators ??= new Map()
    }
    const isAlone = this.#shared.words[Word.workers] === 0
    if (isAlone) this.decidedAlone = this.search.found.size
    // Until a worker joins, publish the progress only if the memory usage has changed. With few states per level,
    // publishing would cost more than the search itself.
    if (isAlone && memory.held === this.#held) return
    this.#held = memory.held
    publish(this.#shared, this.#thread, this.progress())
    memory.limit = this.#shared.memory - publishedTotal(this.#shared, "memoryBytes") + memory.held
  }

  get #checkpointed(): CheckpointedSearch {
    const { exploration } = this.search
    const counts = () => countsOf(exploration, this.progress())
    return { exploration, frontier: this.#frontier as SharedFrontier, traces: this.traces, counts }
  }

  /**
   * Does the checkpoint work between two pages of the frontier. The first call loads the checkpoint, if there is one.
   * Every call writes any checkpoint that has been requested, and suspends the search if it has reached a limit.
   */
  #betweenPages(checkpoints: CheckpointDriver): void {
    const folder = this.#folder
    this.#folder = undefined
    if (folder?.parts !== undefined) checkpoints.load(folder.parts, this.#set)
    folder?.upgrade()
    const { words } = this.#shared
    const limit = checkpoints.poll(Atomics.load(words, Word.distinct))
    if (limit !== undefined || this.#set.isNearlyFull) this.barrier.suspend(limit ?? "memory")
    // Read the ID of the latest requested checkpoint. It changes only at the end of a level, so all threads read the
    // same ID before they expand the next level.
    const number = Atomics.load(words, Word.checkpoint)
    // Do not write the checkpoint while this thread is idle. The checkpoint records which workers take part, and the
    // thread that ends the level may still be adding new workers.
    if (number === checkpoints.number || this.barrier.isIdle) return
    checkpoints.write({ number, helpers: Atomics.load(words, Word.workers) })
    Atomics.store(words, Word.due, clock() + checkpoints.interval)
  }

  /** Writes the checkpoint of a suspended search. By now, every thread has finished its last page of states. */
  #finish(): void {
    const { words } = this.#shared
    // Write no checkpoint after a violation that ends the search. A search that resumes from an earlier checkpoint
    // finds the violation again, and stops there too.
    if (this.barrier.ending !== "suspended" || Atomics.load(words, Word.violated) !== 0) return
    const number = Atomics.load(words, Word.checkpoint) + 1
    this.checkpoints!.write({ number, helpers: Atomics.load(words, Word.workers), isMidLevel: true })
  }

  close(): void {
    this.checkpoints?.writer.close()
  }

  /** Returns the path to one of this thread's states, in a form that another thread can replay. */
  path(state: number): PortableTrace {
    return portableTraceTo(this.search.exploration, this.traces, state)
  }

  /** The part of the search tree that this thread has found. */
  tree(): SearchTree {
    return searchTreeOf(this.search.exploration, this.traces, this.#set.count)
  }

  /** This thread's counts and findings. */
  partialReport(): PartialReport {
    return partialReportOf(this.search.exploration, this.traces, this.progress())
  }
}

/** Node's serialiser, loaded lazily because browsers load this module too. */
const v8 = () => globalThis.process.getBuiltinModule("node:v8")

/** The size of a transfer's length prefix, in bytes. */
const LENGTH_BYTES = 8

/**
 * Serialises a batch of states into a thread's receive buffer. If `transfer` is undefined or too large, it leaves the
 * buffer empty and returns false.
 */
const send = ({ transfers }: SharedMemory, thread: number, transfer: StateTransfer | undefined): boolean => {
  const buffer = transfers[thread]
  const length = new Float64Array(buffer.buffer, 0, 1)
  length[0] = 0
  if (transfer === undefined) return false
  const written = v8().serialize(transfer)
  if (written.length > buffer.length - LENGTH_BYTES) return false
  buffer.set(written, LENGTH_BYTES)
  length[0] = written.length
  return true
}

const receive = ({ transfers }: SharedMemory, thread: number): StateTransfer | undefined => {
  const buffer = transfers[thread]
  const [length = 0] = new Float64Array(buffer.buffer, 0, 1)
  if (length === 0) return undefined
  return inThisRealm(v8().deserialize(buffer.slice(LENGTH_BYTES, LENGTH_BYTES + length))) as StateTransfer
}
