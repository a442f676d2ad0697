/**
 * A cache of images, each kept until it is invalidated.
 *
 * @module
 */
import type { Address, Heap, OutcomeImageSource } from "../heap.ts"

/** A heap image that is rebuilt whenever its version changes. */
export class Image {
  readonly #make: () => Address
  #version = -1
  #address = 0

  constructor(make: () => Address) {
    this.#make = make
  }

  /** @param version - increases whenever the underlying data changes. */
  at(version: number): Address {
    if (version !== this.#version) this.#address = this.#make()
    this.#version = version
    return this.#address
  }
}

/** Per-outcome images, created on demand, in the layout of the kernel's `ByOutcome`. */
export class OutcomeImages {
  readonly #heap: Heap
  readonly #source: OutcomeImageSource
  #version = -1
  /** The table's length, followed by the image addresses. */
  #table = new Int32Array(0)

  constructor(heap: Heap, source: OutcomeImageSource) {
    this.#heap = heap
    this.#source = source
  }

  /** The address of the table. Stale images are dropped first. */
  get address(): Address {
    const { version } = this.#source
    if (version !== this.#version) {
      if (this.#table.length === 0) this.#grow(0)
      this.#table.fill(0, 1)
      this.#version = version
    }
    return this.#table.byteOffset
  }

  /** Adds the image of an outcome, if it is missing. */
  add(outcome: number): void {
    if (outcome >= this.#table.length) this.#grow(outcome)
    this.#table[outcome] ||= this.#source.imageOf(this.#heap, outcome)
  }

  #grow(outcome: number): void {
    const length = 2 * outcome + 1
    const table = new Int32Array(this.#heap.words.buffer, this.#heap.room(length), length)
    table.set(this.#table)
    table[0] = length
    this.#table = table
  }
}
