/**
 * The copies of the engine's tables in the kernel's heap. Each copy is kept until its table changes.
 *
 * @module
 */
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap, OutcomeMarshaller } from "../heap.ts"

/** A table's copy in the kernel's heap. It is written again whenever the table's version changes. */
export class Marshalled {
  readonly #make: () => Address
  #version = -1
  #address = 0

  constructor(make: () => Address) {
    this.#make = make
  }

  /**
   * Returns the address of the copy, and writes a new copy first if the version has changed.
   *
   * @param version - increases whenever the underlying data changes.
   */
  at(version: number): Address {
    if (version === this.#version) return this.#address
    // A version is a sum of several counters, so no counter may decrease. Otherwise changed data could get an old
    // version, and a stale copy would be used.
    assertInvariant(version > this.#version, "the version of a table never decreases")
    this.#address = this.#make()
    this.#version = version
    return this.#address
  }
}

/**
 * Tells the kernel where to find its data for each outcome. The data is written to the heap on demand. The kernel reads
 * this table as a `ByOutcome`.
 */
export class OutcomeAddresses {
  readonly #heap: Heap
  readonly #source: OutcomeMarshaller
  #version = -1
  /** The table's length, followed by one address per outcome. */
  #table = new Int32Array(0)

  constructor(heap: Heap, source: OutcomeMarshaller) {
    this.#heap = heap
    this.#source = source
  }

  /** The address of the table. If the source's version has changed, all entries are cleared first. */
  get address(): Address {
    const { version } = this.#source
    if (version !== this.#version) {
      if (this.#table.length === 0) this.#grow(0)
      this.#table.fill(0, 1)
      this.#version = version
    }
    return this.#table.byteOffset
  }

  /** Writes the kernel's data for an outcome to the heap, and records its address. Known outcomes are skipped. */
  add(outcome: number): void {
    assertInvariant(outcome > 0, "only enabled outcomes have entries, since entry 0 holds the table's length")
    if (outcome >= this.#table.length) this.#grow(outcome)
    this.#table[outcome] ||= this.#source.marshalOutcome(this.#heap, outcome)
  }

  #grow(outcome: number): void {
    const length = 2 * outcome + 1
    const table = new Int32Array(this.#heap.words.buffer, this.#heap.allocate(length), length)
    table.set(this.#table)
    table[0] = length
    this.#table = table
  }
}
