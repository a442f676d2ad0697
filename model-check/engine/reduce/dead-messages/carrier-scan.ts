/**
 * Lists the carriers that hold messages in a state, by process. A bit mask over the state vector selects them, since a
 * carrier is empty if its field is 0.
 *
 * @module
 */
import type { Address, Heap } from "../../heap.ts"
import type { Layout } from "../../state/layout.ts"
import type { MessageIndex } from "./message-index.ts"

/** Scans the states of one layout. */
export class CarrierScan {
  /** The result of {@link scan}. Per process: its number of carriers, and their fields from `process · capacity` on. */
  counts: Int32Array<ArrayBuffer>
  found: Int32Array<ArrayBuffer>
  capacity = 0
  /** Per field of a carrier that has a position: its sender, followed by its receiver. */
  #ends: Int32Array<ArrayBuffer>

  readonly #layout: Layout
  readonly #index: MessageIndex
  /** Per word: the bits of all carriers. Per bit: its field. Valid until the layout settles again. */
  #masks: Int32Array<ArrayBuffer>
  #fields: Int32Array<ArrayBuffer>
  #settled = -1

  constructor(layout: Layout, index: MessageIndex, processes: number) {
    const { memory } = this.#layout = layout
    this.#index = index
    this.counts = memory.words(processes)
    this.found = memory.words(0)
    this.#ends = memory.words(0)
    this.#masks = memory.words(0)
    this.#fields = memory.words(0)
    // No state has been packed yet, so the empty queue gets the number 0.
    for (const { field } of index.queues) layout.number(field, [])
  }

  /** Lists the non-empty carriers from and to each process, in the state at `words[base]`. */
  scan(words: Int32Array, base: number): void {
    this.#locate()
    const { mask, shift, stride } = this.#layout
    const { capacity, counts, found } = this
    counts.fill(0)
    for (let word = 0; word < stride; word++) {
      for (let bits = words[base + word]! & this.#masks[word]!; bits !== 0;) {
        const field = this.#fields[(word << 5) + 31 - Math.clz32(bits)]!
        bits &= ~(mask[field]! << shift[field]!)
        const from = this.#ends[2 * field]!
        const to = this.#ends[2 * field + 1]!
        found[to * capacity + counts[to]!++] = field
        if (from !== to) found[from * capacity + counts[from]!++] = field
      }
    }
  }

  /** The kernel's image of the scan. It is valid until the layout settles. */
  image(heap: Heap): Address {
    this.#locate()
    return heap.struct("CarrierScan", {
      masks: (this.#masks = heap.house(this.#masks)).byteOffset,
      fields: (this.#fields = heap.house(this.#fields)).byteOffset,
      ends: (this.#ends = heap.house(this.#ends)).byteOffset,
      counts: (this.counts = heap.house(this.counts)).byteOffset,
      found: (this.found = heap.house(this.found)).byteOffset,
      capacity: this.capacity,
    })
  }

  #locate(): void {
    if (this.#settled === this.#layout.settled) return
    const { fieldCount, mask, memory, settled, shift, stride, word } = this.#layout
    this.#masks = memory.grown(this.#masks, stride).fill(0)
    this.#fields = memory.grown(this.#fields, 32 * stride)
    this.#ends = memory.grown(this.#ends, 2 * fieldCount)
    this.capacity = 0
    for (let field = 0; field < fieldCount; field++) {
      const carrier = this.#index.carrier(field)
      // A property may look for an envelope of an unknown process.
      if (carrier === undefined || carrier.from < 0 || carrier.to < 0) continue
      this.capacity++
      this.#ends[2 * field] = carrier.from
      this.#ends[2 * field + 1] = carrier.to
      this.#masks[word[field]!]! |= mask[field]! << shift[field]!
      const first = (word[field]! << 5) + shift[field]!
      this.#fields.fill(field, first, first + 32 - Math.clz32(mask[field]!))
    }
    this.found = memory.grown(this.found, this.counts.length * this.capacity)
    this.#settled = settled
  }
}
