/**
 * The visited set: the states seen so far.
 *
 * It uses open addressing with linear probing, in typed arrays whose sizes are powers of two.
 *
 * In a `FingerprintSet`, the *top* bits of a fingerprint give its position. So the entries keep their order when a
 * table doubles, and the copy is sequential. The bottleneck is memory latency, so this set prefetches the buckets of a
 * whole batch before it probes any. The cache misses then overlap.
 *
 * @module
 */
import { FRESH } from "../abi.ts"
import type { Memory } from "../memory.ts"
import { EXACT_PAGE, PRESIZE_HEADROOM, PRESIZE_SHARE, VISITED_LOG2 } from "../thresholds.ts"
import type { Layout } from "./layout.ts"

/** Successors waiting to be looked up. */
export interface Batch {
  count: number
  readonly lo: Int32Array
  readonly hi: Int32Array
  /**
   * `insert` writes one result per successor here. A new state gets `FRESH`, or `FULL` if there is no room for it. A
   * known state gets its index in the order of insertion, or `KNOWN` if the set does not store indices.
   */
  readonly found: Int32Array
}

/** Allocates a batch of this many successors, for the caller to fill. */
export const allocateBatch = (count: number): Batch => ({
  count,
  lo: new Int32Array(count),
  hi: new Int32Array(count),
  found: new Int32Array(count),
})

/** The look-up result for a state that was seen before, if the set does not store the states' indices. */
export const KNOWN = 0x7fff_ffff
/** The look-up result for a new state that does not fit. */
export const FULL = -2

/** The states that have been seen. Each gets an index in the order of insertion, starting from 0. */
export interface VisitedSet {
  readonly count: number
  /**
   * Looks up a batch, and inserts the new states.
   *
   * @param vector - gives the vector of a successor, for sets that store whole vectors.
   * @throws `Paused` if the look-up must wait for a remote reply. The batch holds the results when the search resumes.
   */
  insert(batch: Batch, vector: (index: number) => Int32Array): void
}

/** The tables have at most 2³⁰ buckets in total, because a state's index must fit in a 32-bit integer. */
const MAX_LOG2 = 30
/** The load factor at which the table of an exact set doubles. */
const LOAD = 0.75
/** The load factor up to which a table fills if there is no memory to double it. */
const MAX_LOAD = 0.95

/** The log₂ of the number of segments in a fingerprint set. */
const SEGMENTS_LOG2 = 6
/** The lowest load factor at which a segment doubles. */
const MIN_GROWTH_LOAD = 0.65
/**
 * Staggers the growth of segments, so that they do not all double at once. Each doubles at its own load factor, between
 * `MIN_GROWTH_LOAD` and `MIN_GROWTH_LOAD + SPREAD`.
 */
const SPREAD = 0.2

/** One part of the fingerprint set, which grows on its own. A fingerprint's top bits select its segment. */
interface Segment {
  table: Int32Array<ArrayBuffer>
  numbers: Int32Array<ArrayBuffer> | undefined
  /** The log₂ of the number of buckets. */
  log2: number
  count: number
  /** The count at which the table doubles. */
  capacity: number
}

/**
 * Stores 64-bit fingerprints, at 8 bytes per bucket.
 *
 * Doubling one large table would take many seconds and temporarily need 50% more memory. So the set is split into
 * segments that double independently.
 */
export class FingerprintSet implements VisitedSet {
  count = 0
  readonly #segments: ReadonlyArray<Segment>
  readonly #memory: Memory
  readonly #expected: number
  #isFull = false

  /**
   * @param numbered - whether to store the index of each state, for 4 more bytes per bucket.
   * @param expected - about how many states there will be.
   */
  constructor(memory: Memory, numbered: boolean, expected = 0) {
    this.#memory = memory
    this.#expected = expected
    const log2 = Math.max(1, VISITED_LOG2 - SEGMENTS_LOG2)
    this.#segments = Array.from({ length: 2 ** SEGMENTS_LOG2 }, (_, index) => ({
      table: memory.words(2 * 2 ** log2),
      numbers: numbered ? memory.words(2 ** log2) : undefined,
      log2,
      count: 0,
      capacity: this.#capacityAt(index, log2),
    }))
  }

  /** Forgets all states, and keeps the tables. */
  clear(): void {
    for (const segment of this.#segments) {
      segment.table.fill(0)
      segment.count = 0
    }
    this.count = 0
  }

  insert(batch: Batch): void {
    const { count, found, hi, lo } = batch
    const segments = this.#segments
    let touched = 0
    for (let index = 0; index < count; index++) {
      const high = hi[index]
      const { log2, table } = segments[high >>> (32 - SEGMENTS_LOG2)]
      touched ^= table[((high << SEGMENTS_LOG2) >>> (32 - log2)) << 1]
    }
    // A harmless write that prevents the prefetch loop from being optimised away.
    found[0] = touched
    for (let index = 0; index < count; index++) {
      const wantedLo = lo[index]
      // The entry (0, 0) marks an empty bucket. The fingerprint (0, 0) is therefore stored as (0, 1).
      const wantedHi = wantedLo === 0 && hi[index] === 0 ? 1 : hi[index]
      const segmentIndex = wantedHi >>> (32 - SEGMENTS_LOG2)
      const segment = segments[segmentIndex]
      const { numbers, table } = segment
      const mask = table.length - 1
      let at = ((wantedHi << SEGMENTS_LOG2) >>> (32 - segment.log2)) << 1
      for (;;) {
        const foundLo = table[at]
        const foundHi = table[at + 1]
        if (foundLo === wantedLo && foundHi === wantedHi) {
          found[index] = numbers === undefined ? KNOWN : numbers[at >> 1]
          break
        }
        if (foundLo === 0 && foundHi === 0) {
          if (segment.count >= segment.capacity || this.#isFull) {
            // Retry in the larger table.
            if (this.#grow(segmentIndex)) index--
            else found[index] = FULL
            break
          }
          table[at] = wantedLo
          table[at + 1] = wantedHi
          if (numbers !== undefined) numbers[at >> 1] = this.count
          this.count++
          segment.count++
          found[index] = FRESH
          break
        }
        at = (at + 2) & mask
      }
    }
  }

  /** How many fingerprints a segment has room for before it doubles. */
  #capacityAt(segmentIndex: number, log2: number): number {
    return Math.floor((MIN_GROWTH_LOAD + SPREAD * segmentIndex / 2 ** SEGMENTS_LOG2) * 2 ** log2)
  }

  /**
   * Decides how many times to double a segment in one resize. It may jump straight to the size for `#expected` states.
   */
  #doublings(segmentIndex: number, log2: number, bytes: number): number {
    if (this.count < PRESIZE_SHARE * this.#expected) return 1
    let last = log2 + 1
    while (
      last < MAX_LOG2 - SEGMENTS_LOG2 && this.#capacityAt(segmentIndex, last) * 2 ** SEGMENTS_LOG2 < this.#expected
    ) last++
    return this.#memory.fits(PRESIZE_HEADROOM * 2 ** SEGMENTS_LOG2 * 2 ** (last - log2) * bytes) ? last - log2 : 1
  }

  /** Enlarges a segment's table or, if memory is short, raises its load limit. Returns false if the set is full. */
  #grow(segmentIndex: number): boolean {
    const segment = this.#segments[segmentIndex]
    const { log2, numbers, table } = segment
    if (this.#isFull) return false
    const bytes = table.byteLength + (numbers?.byteLength ?? 0)
    if (log2 === MAX_LOG2 - SEGMENTS_LOG2 || !this.#memory.fits(2 * bytes)) {
      const last = Math.floor(MAX_LOAD * 2 ** log2)
      this.#isFull = segment.capacity === last
      segment.capacity = last
      return !this.#isFull
    }
    const doublings = this.#doublings(segmentIndex, log2, bytes)
    const larger = this.#memory.words(table.length << doublings)
    const largerNumbers = numbers === undefined ? undefined : this.#memory.words(numbers.length << doublings)
    const shift = 32 - log2 - doublings
    const mask = larger.length - 1
    for (let from = 0; from < table.length; from += 2) {
      const lo = table[from]
      const hi = table[from + 1]
      if (lo === 0 && hi === 0) continue
      let at = ((hi << SEGMENTS_LOG2) >>> shift) << 1
      while (larger[at] !== 0 || larger[at + 1] !== 0) at = (at + 2) & mask
      larger[at] = lo
      larger[at + 1] = hi
      if (largerNumbers !== undefined) largerNumbers[at >> 1] = (numbers as Int32Array)[from >> 1]
    }
    segment.table = larger
    segment.numbers = largerNumbers
    segment.log2 += doublings
    segment.capacity = this.#capacityAt(segmentIndex, segment.log2)
    this.#memory.free(table)
    if (numbers !== undefined) this.#memory.free(numbers)
    return true
  }
}

/** Stores whole vectors, so a fingerprint collision cannot hide a state. */
export class ExactSet implements VisitedSet {
  count = 0
  readonly #layout: Layout
  readonly #memory: Memory
  #log2 = VISITED_LOG2
  /**
   * The hash table. Each bucket has two words. The first is the state's index plus 1, so that 0 means empty. The second
   * is the low half of the state's fingerprint; comparing it first avoids most comparisons of vectors.
   */
  #table: Int32Array<ArrayBuffer>
  readonly #pages: Array<Int32Array<ArrayBuffer>> = []

  constructor(layout: Layout) {
    this.#memory = layout.memory
    this.#layout = layout
    this.#table = this.#memory.words(2 * 2 ** VISITED_LOG2)
    layout.onRelocate((relocate) => {
      this.#pages.forEach((page, index) => {
        const before = page.length / EXACT_PAGE
        const moved = this.#memory.words(EXACT_PAGE * layout.stride)
        for (let row = 0; row < EXACT_PAGE; row++) relocate(page, row * before, moved, row * layout.stride)
        this.#memory.free(page)
        this.#pages[index] = moved
      })
    }, (stride) => EXACT_PAGE * 4 * (this.#pages.length * (stride - layout.stride) + stride))
  }

  /** Forgets all states, and keeps the table and the pages. */
  clear(): void {
    this.#table.fill(0)
    this.count = 0
  }

  insert(batch: Batch, vector: (index: number) => Int32Array): void {
    const { stride } = this.#layout
    while (this.count + batch.count > LOAD * 2 ** this.#log2) {
      if (this.#log2 === MAX_LOG2 || !this.#memory.fits(2 * this.#table.byteLength)) break
      this.#grow()
    }
    const capacity = Math.floor(MAX_LOAD * 2 ** this.#log2)
    const mask = 2 ** this.#log2 - 1
    for (let index = 0; index < batch.count; index++) {
      const words = vector(index)
      const lo = batch.lo[index]
      let bucket = lo & mask
      for (;;) {
        const number = this.#table[2 * bucket] - 1
        if (number < 0) {
          batch.found[index] = this.#append(words, capacity) ? FRESH : FULL
          if (batch.found[index] === FRESH) {
            this.#table[2 * bucket] = this.count
            this.#table[2 * bucket + 1] = lo
          }
          break
        }
        if (this.#table[2 * bucket + 1] === lo && this.#equals(number, words, stride)) {
          batch.found[index] = number
          break
        }
        bucket = (bucket + 1) & mask
      }
    }
  }

  #append(words: Int32Array, capacity: number): boolean {
    const { stride } = this.#layout
    if (this.count >= capacity) return false
    if (this.count === this.#pages.length * EXACT_PAGE) {
      if (!this.#memory.fits(4 * EXACT_PAGE * stride)) return false
      this.#pages.push(this.#memory.words(EXACT_PAGE * stride))
    }
    const page = this.#pages[Math.floor(this.count / EXACT_PAGE)] as Int32Array
    const base = (this.count % EXACT_PAGE) * stride
    for (let word = 0; word < stride; word++) page[base + word] = words[word]
    this.count++
    return true
  }

  #equals(number: number, words: Int32Array, stride: number): boolean {
    const page = this.#pages[Math.floor(number / EXACT_PAGE)] as Int32Array
    const base = (number % EXACT_PAGE) * stride
    for (let word = 0; word < stride; word++) {
      if (page[base + word] !== words[word]) return false
    }
    return true
  }

  /** Doubles the table. */
  #grow(): void {
    const table = this.#table
    this.#table = this.#memory.words(2 * table.length)
    this.#log2++
    const mask = 2 ** this.#log2 - 1
    for (let from = 0; from < table.length; from += 2) {
      if (table[from] === 0) continue
      let bucket = table[from + 1] & mask
      while (this.#table[2 * bucket] !== 0) bucket = (bucket + 1) & mask
      this.#table[2 * bucket] = table[from]
      this.#table[2 * bucket + 1] = table[from + 1]
    }
    this.#memory.free(table)
  }
}
