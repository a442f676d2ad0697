/**
 * The visited set of a parallel search: one table of 64-bit fingerprints in shared memory.
 *
 * A fingerprint consists of two 32-bit halves. A thread claims a cell by compare-and-swap on the first half, and then
 * writes the second half. Another thread that finds the same first half waits for the second. So two threads that
 * insert the same fingerprint concurrently agree on which was first. No thread accesses the table while it grows.
 *
 * @module
 */
import { FRESH } from "../abi.ts"
import { type Batch, FULL, KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { PRESIZE_HEADROOM, PRESIZE_SHARE, QUADRUPLE_LOG2 } from "../thresholds.ts"
import type { LevelBarrier } from "./level-barrier.ts"
import { OVERFLOW_CELLS, publishedTotal, type SharedMemory, Word } from "./shared-memory.ts"

/** The load factor at which the table grows. */
const LOAD = 0.75
/** The maximum load factor of a table that cannot grow. */
const MAX_LOAD = 0.95
/** A search with checkpoints is suspended at this load factor, before the table starts to reject states. */
const NEARLY_FULL = 0.92

/** Milliseconds after which a blocked thread checks its condition again. */
const POLL_INTERVAL = 10

/** One thread's handle on the shared visited set. */
export class SharedSet implements VisitedSet {
  /** The number of states that this thread has inserted. */
  count = 0
  readonly #shared: SharedMemory
  readonly #barrier: LevelBarrier
  /** The hash table. Each cell holds the two 32-bit halves of a fingerprint, or two zeros if it is empty. */
  readonly #table: Int32Array<SharedArrayBuffer>
  readonly #expected: number

  /** @param expected - about how many states all threads together will find. */
  constructor(shared: SharedMemory, barrier: LevelBarrier, expected = 0) {
    this.#expected = expected
    this.#shared = shared
    // Without a length, the view would read that of the growable buffer at each access.
    this.#table = new Int32Array(shared.table, 0, shared.table.byteLength / 4)
    this.#barrier = barrier
  }

  insert({ count, found, hi, lo }: Batch): void {
    if (!this.#enter(count)) {
      found.fill(FULL, 0, count)
      return
    }
    const { maxStates, runFolder, words } = this.#shared
    const table = this.#table
    const shift = 32 - words[Word.log2]
    const end = 2 * (2 ** words[Word.log2] + OVERFLOW_CELLS)
    let touched = 0
    for (let index = 0; index < count; index++) touched ^= table[(hi[index] >>> shift) << 1]
    // The loop above prefetches the cells. This harmless store keeps it from being optimised away.
    found[0] = touched
    let fresh = 0
    for (let index = 0; index < count; index++) {
      const first = lo[index] || 1
      const second = hi[index] || 1
      let at = (second >>> shift) << 1
      for (;;) {
        let existing = table[at]
        if (existing === 0) existing = Atomics.compareExchange(table, at, 0, first)
        if (existing === 0) {
          table[at + 1] = second
          found[index] = FRESH
          fresh++
          break
        }
        if (existing === first) {
          let other = table[at + 1]
          while (other === 0) other = Atomics.load(table, at + 1)
          if (other === second) {
            found[index] = KNOWN
            break
          }
        }
        at += 2
        if (at === end) {
          found[index] = FULL
          break
        }
      }
    }
    this.#leave(count - fresh)
    const known = Atomics.add(words, Word.distinct, fresh)
    // Drop the states beyond `maxStates`, but never initial states (level 1). A search with checkpoints drops nothing,
    // because it is suspended instead.
    const surplus = runFolder !== undefined || Atomics.load(words, Word.level) === 1 ? 0 : known + fresh - maxStates
    if (surplus > 0) {
      this.#barrier.end("max-states")
      for (let index = count - 1, left = surplus; index >= 0 && left > 0; index--) {
        if (found[index] !== FRESH) continue
        found[index] = FULL
        fresh--
        left--
      }
    }
    this.count += fresh
  }

  /** Whether the table will soon reject states. */
  get isNearlyFull(): boolean {
    const { words } = this.#shared
    return Atomics.load(words, Word.distinct) > NEARLY_FULL * 2 ** words[Word.log2] && !this.#canGrow(1)
  }

  /**
   * Reserves `count` cells, growing the table if needed, and blocks resizing until `#leave`. Returns false if the table
   * is full.
   */
  #enter(count: number): boolean {
    const { words } = this.#shared
    for (;;) {
      Atomics.add(words, Word.readers, 1)
      if (Atomics.load(words, Word.growing) === 0) {
        const taken = Atomics.add(words, Word.taken, count) + count
        const capacity = 2 ** words[Word.log2]
        if (taken <= LOAD * capacity) return true
        const canGrow = this.#canGrow(1)
        if (!canGrow && taken <= MAX_LOAD * capacity) return true
        this.#leave(count)
        if (!canGrow) return false
        this.#grow(capacity)
      } else {
        this.#leave(0)
        Atomics.wait(words, Word.growing, 1, POLL_INTERVAL)
      }
    }
  }

  /** Undoes `#enter`: releases the reserved entries that were not filled, and lets the hash table be resized again. */
  #leave(unused: number): void {
    const { words } = this.#shared
    Atomics.sub(words, Word.taken, unused)
    if (Atomics.sub(words, Word.readers, 1) === 1) Atomics.notify(words, Word.readers)
  }

  /**
   * How many times to double the table. It doubles more than once only if there is ample memory, since the frontier
   * needs memory too.
   */
  #doublings(log2: number): number {
    const needed = Math.ceil(Math.log2(this.#expected / LOAD)) - log2
    const isPlausible = LOAD * 2 ** log2 >= PRESIZE_SHARE * this.#expected
    if (needed > 0 && isPlausible && this.#canGrow(needed + Math.log2(PRESIZE_HEADROOM))) return needed
    return log2 + 2 <= QUADRUPLE_LOG2 && this.#canGrow(4) ? 2 : 1
  }

  /** Whether there is room to double the table this many times. */
  #canGrow(times: number): boolean {
    const { memory, room, words } = this.#shared
    const capacity = 2 ** words[Word.log2]
    const more = capacity * (2 ** times - 1)
    if (8 * more > room[0]) return false
    // Check only the added entries against the memory limit, at 8 bytes each. The table grows in place, and its current
    // size is already part of the threads' published memory usage.
    return 2 * (capacity + more + OVERFLOW_CELLS) <= this.#table.length &&
      8 * more + publishedTotal(this.#shared, "memoryBytes") <= memory
  }

  /** Grows the table, unless another thread is growing it or already has. */
  #grow(capacity: number): void {
    const { words } = this.#shared
    if (Atomics.compareExchange(words, Word.growing, 0, 1) !== 0) return
    for (let readers = 1; readers > 0;) {
      readers = Atomics.load(words, Word.readers)
      if (readers > 0) Atomics.wait(words, Word.readers, readers, POLL_INTERVAL)
    }
    const log2 = words[Word.log2]
    if (2 ** log2 === capacity) {
      const larger = log2 + this.#doublings(log2)
      rehashInPlace(this.#table, log2, larger)
      words[Word.log2] = larger
    }
    Atomics.store(words, Word.growing, 0)
    Atomics.notify(words, Word.growing)
  }
}

/**
 * Grows a table by rehashing it in place, from the end to the start. An entry at position `p` moves to about `2p` or
 * beyond, so it lands in the part that is already rehashed. A few entries near the start do not move forward, and are
 * inserted last.
 */
const rehashInPlace = (table: Int32Array, log2: number, larger: number): void => {
  const shift = 32 - larger
  const waiting: Array<number> = []
  const put = (first: number, second: number): void => {
    let at = (second >>> shift) << 1
    while (table[at] !== 0) at += 2
    table[at] = first
    table[at + 1] = second
  }
  for (let at = 2 * (2 ** log2 + OVERFLOW_CELLS) - 2; at >= 0; at -= 2) {
    const first = table[at]
    if (first === 0) continue
    const second = table[at + 1]
    table[at] = table[at + 1] = 0
    if ((second >>> shift) << 1 > at) put(first, second)
    else waiting.push(first, second)
  }
  for (let index = 0; index < waiting.length; index += 2) put(waiting[index], waiting[index + 1])
}
