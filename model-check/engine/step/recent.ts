/**
 * A cache of recent fingerprints. Most successors were generated shortly before, so they need no cache-missing look-up
 * in the visited set.
 *
 * @module
 */
import { DEPTH, NUMBER } from "../abi.ts"
import type { Address, Heap } from "../heap.ts"
import type { Memory } from "../memory.ts"
import type { Frontier } from "../state/frontier.ts"
import { RECENT } from "../thresholds.ts"
import type { Successors } from "./successors.ts"

/** The fingerprints that were listed last. */
export class Recent {
  /** Their lanes, at `2 · (lo mod RECENT)`. */
  #lanes: Int32Array<ArrayBuffer>
  readonly #classOf: ((state: number) => number) | undefined

  /** @param classOf - where it matters by whom they were listed: states of one class and one depth count as one, others do not. */
  constructor(memory: Memory, classOf?: (state: number) => number) {
    this.#lanes = memory.words(2 * RECENT)
    this.#classOf = classOf
    // No fingerprint has its place where its low bits say otherwise, so the empty slots hold none; but slot 0 would hold
    // (0, 0), the fingerprint of a state in which all sets and bags are empty and there is nothing else.
    this.#lanes[0] = 1
  }

  /** Where the kernel finds them. */
  address(heap: Heap): Address {
    return (this.#lanes = heap.house(this.#lanes)).byteOffset
  }

  /** Drops them from a batch of successors of the current page, and notes the others; says how many these are. */
  drop(batch: Successors, { current: { words }, stride }: Frontier): number {
    const { count, hi, instances, lo, outcomes, parents } = batch
    const lanes = this.#lanes
    const classOf = this.#classOf
    let kept = 0
    let record = -1
    let saltLo = 0
    let saltHi = 0
    for (let index = 0; index < count; index++) {
      const parent = parents[index] as number
      if (classOf !== undefined && parent !== record) {
        record = parent
        saltLo = classOf(words[record * stride + NUMBER] as number)
        saltHi = words[record * stride + DEPTH] as number
      }
      const nextLo = lo[kept] = lo[index] as number
      const nextHi = hi[kept] = hi[index] as number
      instances[kept] = instances[index] as number
      outcomes[kept] = outcomes[index] as number
      parents[kept] = parent
      const slot = (nextLo & (RECENT - 1)) << 1
      const differs = ((lanes[slot] as number) ^ nextLo ^ saltLo) | ((lanes[slot + 1] as number) ^ nextHi ^ saltHi)
      lanes[slot] = nextLo ^ saltLo
      lanes[slot + 1] = nextHi ^ saltHi
      // 1 unless it is 0. No processor could foresee a branch here.
      kept += (differs | (0 - differs)) >>> 31
    }
    return kept
  }
}
