/**
 * A cache of images, each kept until it is invalidated.
 *
 * @module
 */
import type { Address, Heap, KnownByOutcome } from "../heap.ts"

/** An image that is made anew for each version. */
export class Image {
  readonly #make: () => Address
  #version = -1
  #address = 0

  constructor(make: () => Address) {
    this.#make = make
  }

  /** @param version - grows whenever anything changes that it shows. */
  at(version: number): Address {
    if (version !== this.#version) this.#address = this.#make()
    this.#version = version
    return this.#address
  }
}

/** The images that something has for those outcomes that have been asked for, as `ByOutcome` of the kernel. */
export class OutcomeImages {
  readonly #heap: Heap
  readonly #source: KnownByOutcome
  #version = -1
  /** Their addresses, behind their number. */
  #table = new Int32Array(0)

  constructor(heap: Heap, source: KnownByOutcome) {
    this.#heap = heap
    this.#source = source
  }

  /** Where they are. Those that are out of date are forgotten. */
  get address(): Address {
    const { version } = this.#source
    if (version !== this.#version) {
      if (this.#table.length === 0) this.#grow(0)
      this.#table.fill(0, 1)
      this.#version = version
    }
    return this.#table.byteOffset
  }

  /** Adds that of an outcome, unless it is there. */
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
