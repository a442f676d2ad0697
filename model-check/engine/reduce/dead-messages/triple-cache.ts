/**
 * A direct-mapped cache from three integers to a natural number. A hit reads one cache line.
 *
 * @module
 */
import type { Memory } from "../../memory.ts"

const [SMALLEST, LARGEST] = [2 ** 8, 2 ** 18]

/** It starts small, and grows with the number of entries that are stored. */
export class TripleCache {
  /** The number of calls of `set`. */
  stored = 0

  readonly #memory: Memory
  /** Per slot: the key, and the value plus 1. */
  #slots: Int32Array<ArrayBuffer>

  constructor(memory: Memory) {
    this.#memory = memory
    this.#slots = memory.words(4 * SMALLEST)
  }

  /** The value of a key, or -1. */
  get(a: number, b: number, c: number): number {
    const slots = this.#slots
    const at = this.#slotOf(a, b, c)
    return slots[at] === a && slots[at + 1] === b && slots[at + 2] === c ? slots[at + 3]! - 1 : -1
  }

  /** Stores a value, and returns it. */
  set(a: number, b: number, c: number, value: number): number {
    if (16 * ++this.stored > this.#slots.length && this.#slots.length < 4 * LARGEST) {
      const larger = this.#memory.words(4 * this.#slots.length)
      // Each entry has its new slot in one of the copies.
      for (let at = 0; at < larger.length; at += this.#slots.length) larger.set(this.#slots, at)
      this.#memory.free(this.#slots)
      this.#slots = larger
    }
    const slots = this.#slots
    const at = this.#slotOf(a, b, c)
    slots[at] = a
    slots[at + 1] = b
    slots[at + 2] = c
    slots[at + 3] = value + 1
    return value
  }

  clear(): void {
    this.#slots.fill(0)
    this.stored = 0
  }

  #slotOf(a: number, b: number, c: number): number {
    return (Math.imul(a, 0x9e3779b1) + Math.imul(b, 0x85ebca6b) + Math.imul(c, 0xc2b2ae35)) >>> 12 &
      (this.#slots.length - 4)
  }
}
