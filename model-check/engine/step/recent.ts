/**
 * A cache of recent fingerprints. Most successors duplicate one that was generated shortly before. This small cache
 * finds them without a look-up in the visited set, which would miss the CPU cache.
 *
 * @module
 */
import { DEPTH, NUMBER } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap } from "../heap.ts"
import type { Memory } from "../memory.ts"
import type { Frontier } from "../state/frontier.ts"
import { RECENT } from "../thresholds.ts"
import type { Successors } from "./successors.ts"

/** A direct-mapped cache of recently listed fingerprints. */
export class Recent {
  /** The cached fingerprints. The two 32-bit halves of a fingerprint start at index `2 · (lo mod RECENT)`. */
  #halves: Int32Array<ArrayBuffer>
  readonly #classOf: ((state: number) => number) | undefined

  /**
   * @param classOf - given if liveness is checked. It maps a state to its *class*, an ID for the values of its liveness
   * predicates. A duplicate successor is then dropped only if both copies have parents of the same class and depth. The
   * liveness check must see all remaining steps, even those that lead to a known state.
   */
  constructor(memory: Memory, classOf?: (state: number) => number) {
    assertInvariant((RECENT & (RECENT - 1)) === 0, "the size of the cache is a power of two")
    this.#halves = memory.words(2 * RECENT)
    this.#classOf = classOf
    this.clear()
  }

  clear(): void {
    this.#halves.fill(0)
    // Make bucket 0 match nothing. If it stayed zeroed, it would match the fingerprint (0, 0). That fingerprint does
    // occur: it belongs to a state that consists only of empty sets and bags.
    this.#halves[0] = 1
  }

  /** Caches a fingerprint, and returns whether it was cached already. */
  add(lo: number, hi: number): boolean {
    const halves = this.#halves
    const bucket = (lo & (RECENT - 1)) << 1
    if (halves[bucket] === lo && halves[bucket + 1] === hi) return true
    halves[bucket] = lo
    halves[bucket + 1] = hi
    return false
  }

  /** Moves the cache to the kernel's heap, and returns its address. */
  address(heap: Heap): Address {
    return (this.#halves = heap.adopt(this.#halves)).byteOffset
  }

  /** Filters a batch: drops each successor that is in the cache, and caches the rest. Returns how many remain. */
  drop(batch: Successors, { current: { words }, stride }: Frontier): number {
    const { count, hi, instances, lo, outcomes, parents } = batch
    const halves = this.#halves
    const classOf = this.#classOf
    let remaining = 0
    let record = -1
    let saltLo = 0
    let saltHi = 0
    for (let index = 0; index < count; index++) {
      const parent = parents[index]
      if (classOf !== undefined && parent !== record) {
        record = parent
        saltLo = classOf(words[record * stride + NUMBER])
        saltHi = words[record * stride + DEPTH]
      }
      const nextLo = lo[remaining] = lo[index]
      const nextHi = hi[remaining] = hi[index]
      instances[remaining] = instances[index]
      outcomes[remaining] = outcomes[index]
      parents[remaining] = parent
      const bucket = (nextLo & (RECENT - 1)) << 1
      const differs = (halves[bucket] ^ nextLo ^ saltLo) | (halves[bucket + 1] ^ nextHi ^ saltHi)
      halves[bucket] = nextLo ^ saltLo
      halves[bucket + 1] = nextHi ^ saltHi
      // Add 1 if `differs` is non-zero. This avoids an `if`, which the CPU would often mispredict.
      remaining += (differs | (0 - differs)) >>> 31
    }
    return remaining
  }
}
