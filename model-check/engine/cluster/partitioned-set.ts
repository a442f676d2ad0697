/**
 * The visited set of a cluster, partitioned by fingerprint prefix. A look-up sends the eight bytes of a fingerprint to
 * the runner that owns it, and receives one bit: whether the fingerprint is new.
 *
 * @module
 */
import { FRESH } from "../abi.ts"
import type { CheckpointWriter } from "../checkpoint/checkpoint-writer.ts"
import type { Memory } from "../memory.ts"
import { Paused } from "../slice.ts"
import { type Batch, FingerprintSet, FULL, KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { BATCH } from "../thresholds.ts"

/** The fingerprints sent to one owner: all their low halves, followed by all their high halves. */
export type Fingerprints = Int32Array

/** One bit per fingerprint, set if it is new; `undefined` if the owner's table is full. */
export type Fresh = Uint8Array | undefined

/** One runner's partition of the visited set. */
export class PartitionedSet implements VisitedSet {
  /** Whether initial states are being inserted. Every runner enumerates them all, and each is new only to its owner. */
  isInitializing = true
  /** The batch whose remote look-up is pending. */
  pending: Batch | undefined
  /** Journals this runner's new states, if checkpoints are enabled. */
  writer: CheckpointWriter | undefined
  readonly #own: FingerprintSet
  readonly #runners: number
  readonly #self: number
  readonly #found = new Int32Array(BATCH)

  constructor(memory: Memory, runners: number, self: number) {
    this.#own = new FingerprintSet(memory, false)
    this.#runners = runners
    this.#self = self
  }

  get count(): number {
    return this.#own.count
  }

  insert(batch: Batch): void {
    if (batch.count === 0) return
    if (!this.isInitializing) {
      this.pending = batch
      throw new Paused()
    }
    if (this.#ownerOf(batch.lo[0]) === this.#self) this.#own.insert(batch)
    else batch.found[0] = KNOWN
    this.writer?.buffer(batch)
  }

  /** Completes the pending look-up, once its results have arrived. */
  completePending(): void {
    if (this.pending !== undefined) this.writer?.buffer(this.pending)
    this.pending = undefined
  }

  /**
   * Picks the runner that owns a fingerprint, from the fingerprint's low half. The high half already selects the bucket
   * in the owner's hash table, and the two choices must be independent.
   */
  #ownerOf(lo: number): number {
    return ((lo >>> 12) * this.#runners) >>> 20
  }

  /** Splits the fingerprints of a batch into one array for each runner, which holds the fingerprints that it owns. */
  split({ count, hi, lo }: Batch): ReadonlyArray<Fingerprints> {
    const [counts, filled] = [new Int32Array(this.#runners), new Int32Array(this.#runners)]
    for (let index = 0; index < count; index++) counts[this.#ownerOf(lo[index])]++
    const all = Array.from(counts, (count) => new Int32Array(2 * count))
    for (let index = 0; index < count; index++) {
      const owner = this.#ownerOf(lo[index])
      const [halves, at] = [all[owner] as Fingerprints, filled[owner]++]
      halves[at] = lo[index]
      halves[at + counts[owner]] = hi[index]
    }
    return all
  }

  /** Looks up fingerprints that this runner owns. */
  lookUp(halves: Fingerprints): Fresh {
    const all = halves.length / 2
    const [fresh, found] = [new Uint8Array(Math.ceil(all / 8)), this.#found]
    for (let from = 0; from < all; from += BATCH) {
      const count = Math.min(BATCH, all - from)
      this.#own.insert({ count, lo: halves.subarray(from), hi: halves.subarray(all + from), found })
      for (let index = 0; index < count; index++) {
        if (found[index] === FULL) return undefined
        if (found[index] === FRESH) fresh[(from + index) >> 3] |= 1 << ((from + index) & 7)
      }
    }
    return fresh
  }

  /** Writes the owners' responses into a batch. */
  join({ count, found, lo }: Batch, responses: ReadonlyArray<Fresh>): void {
    const read = new Int32Array(this.#runners)
    for (let index = 0; index < count; index++) {
      const owner = this.#ownerOf(lo[index])
      const [fresh, at] = [responses[owner], read[owner]++]
      found[index] = fresh === undefined ? FULL : (fresh[at >> 3] >> (at & 7)) & 1 ? FRESH : KNOWN
    }
  }
}
