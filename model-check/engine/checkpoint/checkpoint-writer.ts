/**
 * The checkpoint writer of one thread or runner: journals the states that it finds, and writes its part of each
 * checkpoint.
 *
 * @module
 */
import { FRESH } from "../abi.ts"
import type { Found } from "../check/checks.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { Batch } from "../state/visited-set.ts"
import { JOURNAL_BATCH, TRANSFER_PAGES } from "../thresholds.ts"
import type { LevelFrontier } from "../transfer/level-frontier.ts"
import type { Counts } from "../transfer/partial-report.ts"
import type { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import { nameOf } from "../transfer/portable-trace.ts"
import { instanceCodecOf, NotPortable, portable } from "../transfer/portable.ts"
import { pack, type StateTransfer } from "../transfer/state-transfer.ts"
import { CheckpointFailed } from "./checkpoint-failed.ts"
import { Journal, type PartHeader, RECORD, type RunFolder, Stored } from "./checkpoint.ts"

/** The error text for class instances that have no Schema. They could not be rebuilt from a checkpoint. */
const WITHOUT_SCHEMA = "cannot store class instances that are not described by a Schema of the model's variables"

/** The search whose checkpoints are written. */
export interface CheckpointedSearch {
  readonly exploration: Exploration
  readonly frontier: LevelFrontier
  readonly traces: PartitionedTraceStore
  readonly counts: () => Counts
}

/** The header fields that identify a checkpoint. */
export type CheckpointId = Pick<PartHeader, "helpers" | "liveness" | "number" | "session"> & {
  /** Whether some thread may already have expanded part of the current level. */
  readonly isMidLevel?: boolean
}

/** Buffers new states, and writes them to the journal. */
export class CheckpointWriter {
  readonly #thread: number
  readonly folder: string
  readonly #journal: Journal
  /** The fingerprints of the states that are not in the journal yet, as two words each. */
  #halves = new Int32Array(4 * JOURNAL_BATCH)
  /** The number of states that are buffered, and not in the journal yet. */
  #buffered = 0
  /** The number of states in the journal. */
  #written = 0

  constructor(runFolder: RunFolder, thread: number) {
    this.#thread = thread
    this.folder = runFolder.folder
    this.#journal = new Journal(runFolder, thread)
  }

  /** Buffers the new states of a batch that was looked up. */
  buffer(batch: Batch): void {
    const { count, found, hi, lo } = batch
    if (2 * (this.#buffered + count) > this.#halves.length) {
      const longer = new Int32Array(2 * this.#halves.length + 2 * count)
      longer.set(this.#halves)
      this.#halves = longer
    }
    for (let index = 0; index < count; index++) {
      if (found[index] !== FRESH) continue
      this.#halves[2 * this.#buffered] = lo[index]
      this.#halves[2 * this.#buffered++ + 1] = hi[index]
    }
  }

  /**
   * Writes the buffered states once they fill a batch. Their parents are read from `traces`, which must already contain
   * all buffered states.
   *
   * @throws CheckpointFailed
   */
  flushIfFull(traces: PartitionedTraceStore): void {
    if (this.#buffered >= JOURNAL_BATCH) this.flush(traces)
  }

  /**
   * Writes a checkpoint. No page of the frontier may be half expanded.
   *
   * @throws CheckpointFailed
   */
  checkpoint(search: CheckpointedSearch, id: CheckpointId, attachments: Iterable<Int32Array> = []): void {
    this.flush(search.traces)
    try {
      this.#writeCheckpoint(search, id, attachments)
    } catch (error) {
      throw error instanceof NotPortable ? new CheckpointFailed(this.folder, WITHOUT_SCHEMA) : error
    }
  }

  /** Appends the buffered states to the journal. */
  flush(traces: PartitionedTraceStore): void {
    const records = new Int32Array(RECORD * this.#buffered)
    for (let index = 0; index < this.#buffered; index++) {
      const at = RECORD * index
      records[at + Stored.lo] = this.#halves[2 * index]
      records[at + Stored.hi] = this.#halves[2 * index + 1]
      ;[records[at + Stored.parent], records[at + Stored.instance]] = traces.step(this.#written + index)
    }
    this.#journal.add(records)
    this.#written += this.#buffered
    this.#buffered = 0
    traces.spill(this.#written, (state) => {
      const [, , parent = -1, instance = 0] = this.record(state)
      return [parent, instance]
    })
  }

  /** Reads a state that has been flushed; see {@link Stored}. */
  record(state: number): Int32Array {
    return this.#journal.record(state)
  }

  #writeCheckpoint(
    { counts, exploration, frontier, traces }: CheckpointedSearch,
    { isMidLevel = false, ...id }: CheckpointId,
    attachments: Iterable<Int32Array>,
  ): void {
    const { checks: { found }, names, transitions: { actions, instances, layout } } = exploration
    const known = instanceCodecOf(layout.slots)
    const { elementFields } = layout
    const elements = elementFields.flatMap((fields, slot) =>
      fields.map((field) => [slot, portable(layout.elementOf(field), layout.slots[slot])] as const)
    )
    const thread = this.#thread
    function* waiting(): Generator<StateTransfer> {
      for (const pages of [frontier.waiting, frontier.coming]) {
        for (let at = 0; at < pages.length; at += TRANSFER_PAGES) {
          yield pack(layout, pages.slice(at, at + TRANSFER_PAGES), thread)
        }
      }
    }
    this.#journal.checkpoint(
      {
        ...id,
        unfinished: isMidLevel ? Math.ceil(frontier.waiting.length / TRANSFER_PAGES) : 0,
        states: this.#written,
        counts: counts(),
        found: new Map(
          Array.from(found, ([property, one]) => {
            const parameters = portable(one.parameters, known) as Found["parameters"]
            return [property, { ...one, parameters }]
          }),
        ),
        far: traces.origins,
        elements,
        instances: instances.map(({ action }, instance) => [nameOf(exploration, instance), actions[action]]),
        areSets: names?.areSets ?? new Map(),
      },
      waiting(),
      attachments,
    )
  }

  close(): void {
    this.#journal.close()
  }
}
