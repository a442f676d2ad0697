/**
 * One thread of a parallel search: an explicit search whose visited set and level barrier are shared.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { Sampler } from "../checkpoint/audit-sample.ts"
import { audit } from "../checkpoint/audit.ts"
import type { OpenFolder } from "../checkpoint/checkpoint-folder.ts"
import { type CheckpointedSearch, CheckpointWriter } from "../checkpoint/checkpoint-writer.ts"
import type { Part } from "../checkpoint/checkpoint.ts"
import { resume, samplesOf, verifyPath } from "../checkpoint/resume.ts"
import { isNearlyFull } from "../checkpoint/suspension.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { Memory } from "../memory.ts"
import type { Progress } from "../report.ts"
import type { Batch } from "../state/visited-set.ts"
import { countsOf, type PartialReport, partialReportOf } from "../transfer/partial-report.ts"
import { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import { type PortableTrace, portableTraceTo } from "../transfer/portable-trace.ts"
import type { StateTransfer } from "../transfer/state-transfer.ts"
import { LevelBarrier } from "./level-barrier.ts"
import { type SearchTree, searchTreeOf } from "./search-tree.ts"
import { SharedDecisions } from "./shared-decisions.ts"
import { SharedFrontier } from "./shared-frontier.ts"
import { clock, publish, publishedTotal, type SharedMemory, tableBytes, Word } from "./shared-memory.ts"
import { SharedSet } from "./shared-set.ts"

/** A worker found a new initial state, so it must have loaded a different model. */
class ModelMismatch extends Error {}

/** One of the threads that search a model together. */
export class SearchThread {
  readonly search: ExplicitSearch
  readonly barrier: LevelBarrier
  readonly traces: PartitionedTraceStore
  readonly #model: Model<any>
  readonly #options: SearchOptions
  readonly #shared: SharedMemory
  readonly #thread: number
  readonly #initial: number
  readonly #set: SharedSet
  /** Whether its counterexamples can be made canonical: see `canonical-paths.ts`. */
  readonly #isCanonical: boolean
  #hasStarted = false
  /** The memory usage that it last published, in bytes. */
  #held = -1
  /** The number of the last checkpoint that it wrote. */
  #checkpoint = 0
  /** Journals new states, if checkpoints are enabled. */
  readonly #writer: CheckpointWriter | undefined
  /** The folder, until its checkpoint has been loaded. */
  #folder: OpenFolder | undefined
  #frontier: SharedFrontier | undefined
  /** The seconds that earlier runs had searched when the loaded checkpoint was written. */
  earlierSeconds = 0
  /** The seconds that it took to load and audit that checkpoint. */
  loading = 0
  /** How many properties were decided before any worker joined. */
  decidedAlone = 0

  /**
   * @param thread - the thread's number; the main thread is 0.
   * @param options - the per-thread options. Global limits are in the shared memory.
   * @param folder - for the main thread of a search with checkpoints.
   * @throws a ModelError.
   */
  constructor(
    model: Model<any>,
    options: SearchOptions,
    shared: SharedMemory,
    thread: number,
    folder?: OpenFolder,
  ) {
    this.#model = model
    this.#options = options
    this.#shared = shared
    this.#thread = thread
    this.#initial = model.initial.length
    const barrier = this.barrier = new LevelBarrier(shared, thread)
    const memory = new Memory()
    const traces = this.traces = new PartitionedTraceStore(memory)
    const set = this.#set = new SharedSet(shared, barrier, options.expectedStates)
    const writer = this.#writer = shared.place && new CheckpointWriter(shared.place, thread)
    this.#folder = folder
    this.search = new ExplicitSearch(model, options, {
      memory,
      kernel: shared.sizes.kernel,
      stores: {
        ...inMemory,
        traces: () => traces,
        visited: () =>
          writer === undefined ? set : {
            get count() {
              return set.count
            },
            insert: (batch) => {
              set.insert(batch)
              writer.buffer(batch)
            },
          },
        frontier: (layout) =>
          this.#frontier ??= new SharedFrontier(layout, {
            thread,
            barrier,
            traces,
            beforePage: () => this.#beforePage(),
            finish: () => this.#finish(),
            isViolated: () => this.search.exploration.checks.stopDepth < Infinity,
            send: (other, transfer) => send(shared, other, transfer),
            receive: () => receive(shared, thread),
            onReceived: (words, base, state) => {
              const { checks, questions } = this.search.exploration
              questions.slice.whole(() => checks.see(words, base, state))
            },
          }, shared.sizes),
      },
    })
    const { names, transitions } = this.search.exploration
    this.#isCanonical = shared.sizes.canonical === true && options.keepGoing !== true && writer === undefined &&
      names === undefined && !transitions.hasView
    // Fingerprints depend on these decisions, so they must match the other threads' and the checkpoint's.
    if (names !== undefined) names.areSets = new SharedDecisions(shared.decisions)
    for (const [key, areSets] of folder?.parts?.flatMap(({ header }) => [...header.areSets]) ?? []) {
      names?.areSets.set(key, areSets)
    }
  }

  /** Whether it has visited the initial states, and loaded its checkpoint if it has one. */
  get hasStarted(): boolean {
    return this.#hasStarted
  }

  /** This thread's progress. Only the main thread counts the shared table and the initial states. */
  progress(): Progress {
    const own = this.search.progress()
    const progress = { ...own, seconds: own.seconds + this.earlierSeconds }
    return this.#thread === 0
      ? { ...progress, memoryBytes: progress.memoryBytes + tableBytes(this.#shared) }
      : { ...progress, generated: progress.generated - this.#initial }
  }

  /** Runs before each page: publishes this thread's progress, and updates its share of the memory limit. */
  #beforePage(): void {
    const { counts: { distinct }, memory } = this.search.exploration
    if (!this.#hasStarted && this.#thread > 0 && distinct > 0) throw new ModelMismatch()
    this.#hasStarted = true
    if (this.#writer !== undefined) this.#betweenPages(this.#writer)
    // From the first level that others could join, whether they do or not: that depends on timing.
    if (this.#isCanonical && Atomics.load(this.#shared.words, Word.before) >= this.#shared.sizes.alone) {
      this.search.exploration.checks.violators ??= new Map()
    }
    const isAlone = this.#shared.words[Word.helpers] === 0
    if (isAlone) this.decidedAlone = this.search.found.size
    // In narrow levels, publishing costs more than searching. Until a worker joins, only the memory usage matters.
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

  /** Loads the checkpoint the first time; does any pending writes; and suspends the search at a limit. */
  #betweenPages(writer: CheckpointWriter): void {
    const { barrier, search: { exploration } } = this
    const folder = this.#folder
    this.#folder = undefined
    const parts = folder?.parts
    if (parts !== undefined) exploration.questions.slice.whole(() => this.#load(parts, writer))
    folder?.upgrade()
    writer.flushIfFull(this.traces)
    const { maxStates, sizes: { rest }, words } = this.#shared
    if (Atomics.load(words, Word.distinct) > maxStates) barrier.suspend("max-states")
    // The exploration would drop these states, and a later checkpoint would lack them.
    else if (this.#frontier?.isAtBound(this.#options.maxDepth) === true) barrier.suspend("max-depth")
    else if (isNearlyFull(exploration.memory) || this.#set.isNearlyFull) barrier.suspend("memory")
    // This changes only at the end of a level, so all threads read the same number before they expand the next one.
    const number = Atomics.load(words, Word.checkpoint)
    // An idle thread waits until it is woken: the thread that ends the level may still be admitting workers.
    if (number === this.#checkpoint || this.barrier.isIdle) return
    this.#checkpoint = number
    const startedAt = clock()
    this.#write(writer, number, false)
    Atomics.store(words, Word.due, clock() + rest * (1 + clock() - startedAt))
  }

  #write(writer: CheckpointWriter, number: number, isMidLevel: boolean): void {
    const { words } = this.#shared
    writer.checkpoint(this.#checkpointed, { number, isMidLevel, helpers: Atomics.load(words, Word.helpers) })
  }

  #load(parts: ReadonlyArray<Part>, writer: CheckpointWriter): void {
    const [model, search, startedAt] = [this.#model, this.#checkpointed, performance.now()]
    const lookUp = <A>(batches: Generator<Batch, A>): A => {
      for (let next = batches.next();; next = batches.next()) {
        if (next.done === true) return next.value
        this.#set.insert(next.value)
      }
    }
    try {
      const firstUses = lookUp(resume(parts, search, writer))
      lookUp(audit(model, this.#options, new Sampler(search, writer, { firstUses, size: this.#shared.sizes.audit })))
      for (const one of samplesOf(search.frontier)) {
        verifyPath(search.exploration, writer, one, this.traces.path(one.state))
      }
    } finally {
      for (const part of parts) part.close()
    }
    this.earlierSeconds = parts[0]?.header.counts.seconds ?? 0
    this.loading = (performance.now() - startedAt) / 1000
  }

  /** Writes the checkpoint of a suspended search. All threads are between two pages, and none will take another. */
  #finish(): void {
    const { words } = this.#shared
    // A counterexample that ends the search is never stored: a resumed search finds it again, and stops there too.
    if (this.barrier.ending !== "suspended" || Atomics.load(words, Word.violated) !== 0) return
    this.#write(this.#writer as CheckpointWriter, Atomics.load(words, Word.checkpoint) + 1, true)
  }

  /** Closes the checkpoint writer. */
  close(): void {
    this.#writer?.close()
  }

  /** The path to a state, in portable form. */
  path(state: number): PortableTrace {
    return portableTraceTo(this.search.exploration, this.traces, state)
  }

  /** The states that it has found. */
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

/** Writes a transfer to a thread's buffer. If it is absent or too large, empties the buffer and returns false. */
const send = ({ transfers }: SharedMemory, thread: number, transfer: StateTransfer | undefined): boolean => {
  const buffer = transfers[thread] as Uint8Array<SharedArrayBuffer>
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
  const buffer = transfers[thread] as Uint8Array<SharedArrayBuffer>
  const [length = 0] = new Float64Array(buffer.buffer, 0, 1)
  return length === 0 ? undefined : v8().deserialize(buffer.slice(LENGTH_BYTES, LENGTH_BYTES + length)) as StateTransfer
}
