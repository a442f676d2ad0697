/**
 * The checkpoint driver of one thread or runner. It appends new states to the journal, resumes the search from a
 * checkpoint, and suspends the search at its limits. It also numbers the checkpoints, and sets the interval between
 * them. Threads, runners and the liveness search all use this driver, and differ only in how they agree on when to
 * write.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import type { Batch, FingerprintSet } from "../state/visited-set.ts"
import { Sampler } from "./audit-sample.ts"
import { audit, type Audited } from "./audit.ts"
import { type CheckpointedSearch, type CheckpointId, CheckpointWriter } from "./checkpoint-writer.ts"
import type { Part, RunFolder } from "./checkpoint.ts"
import { resume, samplesOf, verifyPath } from "./resume.ts"
import type { Suspension } from "./suspension.ts"

/** A visited set that stores only fingerprints. */
type Fingerprints = Pick<FingerprintSet, "count" | "insert">

/** The search that a driver serves. */
interface Driven {
  readonly model: AnyModel
  /** The search options. Their limits apply to all threads together. */
  readonly options: SearchOptions
  readonly sizes: {
    /** The minimum seconds between periodic checkpoints. Each second spent writing one adds `rest` more. */
    readonly rest: number
    /** The audit of a checkpoint samples this many of the earliest states, and some later ones. */
    readonly audit?: number | undefined
  }
  /**
   * Returns the search. The search does not exist yet when the driver is created, because it needs the driver's wrapper
   * around the visited set.
   */
  readonly search: () => CheckpointedSearch
}

/**
 * The search is suspended once less than this fraction of the memory limit is free. A search that hits the limit itself
 * loses states, and cannot write a checkpoint.
 */
const MEMORY_RESERVE = 1 / 32

/** Drives the checkpoints of one search in this thread. Its methods throw CheckpointFailed. */
export class CheckpointDriver {
  readonly writer: CheckpointWriter
  /** The number of the last checkpoint written. */
  number = 0
  /** The seconds from the last checkpoint until the next one is due. */
  interval = 0
  /** The seconds that earlier processes spent on this search. */
  earlierSeconds = 0
  /** The seconds that this process spent loading and auditing the checkpoint. */
  loading = 0
  readonly #driven: Driven
  #writtenAt = performance.now()

  constructor(runFolder: RunFolder, thread: number, driven: Driven) {
    this.writer = new CheckpointWriter(runFolder, thread)
    this.#driven = driven
  }

  /** Wraps a visited set, so that its new states are journalled. */
  journalled(set: Fingerprints): Fingerprints {
    return {
      get count() {
        return set.count
      },
      insert: (batch) => {
        set.insert(batch)
        this.writer.buffer(batch)
      },
    }
  }

  /**
   * Loads and audits a checkpoint without pausing, and closes its parts. `Session.resume` is the counterpart for a
   * cluster.
   *
   * @param visited - the visited set itself, without the wrapper from {@link journalled}.
   * @param restore - is called after the audit, to restore the liveness labels that are attached to the checkpoint.
   */
  load(parts: ReadonlyArray<Part>, visited: Fingerprints, restore?: (audited: Audited) => void): void {
    const { model, options, sizes } = this.#driven
    const [search, startedAt] = [this.#driven.search(), performance.now()]
    const { exploration, frontier, traces } = search
    const lookUp = <A>(batches: Generator<Batch, A>): A => {
      for (let next = batches.next();; next = batches.next()) {
        if (next.done === true) return next.value
        visited.insert(next.value)
      }
    }
    try {
      exploration.calls.slice.uninterrupted(() => {
        const firstUses = lookUp(resume(parts, search, this.writer))
        const sampler = new Sampler(search, this.writer, { firstUses, size: sizes.audit })
        const audited = lookUp(audit(model, options, sampler))
        for (const one of samplesOf(frontier)) verifyPath(exploration, this.writer, one, traces.path(one.state))
        restore?.(audited)
      })
    } finally {
      for (const part of parts) part.close()
    }
    this.earlierSeconds = parts[0]?.header.counts.seconds ?? 0
    this.loading = (performance.now() - startedAt) / 1000
  }

  /**
   * Writes the journal if its buffer is full, and checks the limits. The exploration must not enforce the limits
   * itself: it would drop states, which a later checkpoint would then lack.
   *
   * @param distinct - the number of states in all threads.
   * @returns the reason to suspend the search, if there is one.
   */
  poll(distinct: number): Suspension | undefined {
    const { exploration: { memory }, frontier, traces } = this.#driven.search()
    const { maxDepth, maxStates = Infinity } = this.#driven.options
    this.writer.flushIfFull(traces)
    if (distinct > maxStates) return "max-states"
    if (frontier.isAtBound(maxDepth)) return "max-depth"
    return memory.limit < Infinity && !memory.fits(MEMORY_RESERVE * memory.limit) ? "memory" : undefined
  }

  /** Whether the interval since the last checkpoint has passed. */
  get isDue(): boolean {
    return performance.now() >= this.#writtenAt + 1000 * this.interval
  }

  /**
   * Writes this thread's part of a checkpoint. `id.number` defaults to the number after the last checkpoint's. Call it
   * only between two pages of the frontier.
   */
  write(id: Partial<CheckpointId>, attachments?: Iterable<Int32Array>): void {
    const startedAt = performance.now()
    this.number = id.number ?? this.number + 1
    this.writer.checkpoint(this.#driven.search(), { number: this.number, helpers: 0, ...id }, attachments)
    this.#writtenAt = performance.now()
    this.interval = this.#driven.sizes.rest * (1 + (this.#writtenAt - startedAt) / 1000)
  }
}
