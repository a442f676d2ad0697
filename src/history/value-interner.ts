/**
 * Interns values as consecutive integers.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { HashConser } from "../model/values/hash-consing.ts"
import { isSameInOrder, orderOf } from "../model/values/insertion-order.ts"
import type { NumberStore } from "../model/values/number-lists.ts"
import { aliasingOf } from "./aliasing.ts"

/** The estimated overhead of one value or map entry, in bytes. */
const ENTRY_BYTES = 64

/** Assigns IDs to values, starting at 0. Equal values get the same ID, and shared parts are read once. */
export class ValueInterner {
  readonly values: Array<unknown> = []
  /** By ID: the size of the value, in the unit of {@link partsRead}. */
  readonly sizes: Array<number> = []
  #bytes = 0

  readonly store: NumberStore = {
    entry: (_, bytes) => void (this.#bytes += ENTRY_BYTES + bytes),
    words: (length) => {
      this.#bytes += 4 * length
      return new Int32Array(length)
    },
    grown: (array, length) => {
      if (length <= array.length) return array
      const larger = this.store.words(Math.max(length, 2 * array.length))
      larger.set(array)
      this.store.free(array)
      return larger
    },
    free: ({ byteLength }) => void (this.#bytes -= byteLength),
  }
  readonly #names = new HashConser(this.store, true)
  readonly #ids = new Map<number, number>()
  /** By the ID of a value: the IDs of its other insertion orders. */
  readonly #reordered = new Map<number, Map<string, number>>()
  /** By the ID of a value that has occurred twice: its IDs by their aliasing. */
  readonly #aliased = new Map<number, Map<string, number>>()
  #orders = 0

  /** The approximate bytes used by the values and by everything else in their store. */
  get bytes(): number {
    return this.#bytes + this.#names.largeBytes
  }

  /** The total size of the values that were looked up, in parts such as the elements of an array. */
  get partsRead(): number {
    return this.#names.partsRead
  }

  /** Like {@link of}, but values that differ in an alias or in the sign of a zero get different IDs. */
  withAliases(value: unknown): number {
    const first = this.of(value)
    if (Object.is(this.values[first], value)) return first
    const variants = this.#aliased.get(first) ?? this.#addVariant(first, aliasingOf(this.values[first]), first)
    const aliasing = aliasingOf(value)
    if (!variants.has(aliasing)) this.#addVariant(first, aliasing, this.#add(value, this.sizes[first]))
    return variants.get(aliasing)!
  }

  #addVariant(first: number, aliasing: string, id: number): ReadonlyMap<string, number> {
    const variants = (this.#aliased.get(first) ?? new Map<string, number>()).set(aliasing, id)
    this.#aliased.set(first, variants)
    this.#bytes += 3 * ENTRY_BYTES + 2 * aliasing.length
    return variants
  }

  /**
   * Like {@link withAliases}, but values that differ in an insertion order also get different IDs.
   *
   * @param onOrder - called for each further order of a value, with its number of orders, and the number of these calls.
   */
  inOrder(value: unknown, onOrder?: (orders: number, total: number) => void): number {
    const first = this.withAliases(value)
    if (isSameInOrder(this.values[first], value)) return first
    const others = this.#reordered.get(first) ?? new Map<string, number>()
    const order = orderOf(value)
    const known = others.get(order)
    if (known !== undefined) return known
    const number = this.#add(value, this.sizes[first])
    this.#reordered.set(first, others.set(order, number))
    // The text of the order is about half as large as the containers that it describes.
    this.#bytes += 2 * ENTRY_BYTES + 6 * order.length
    this.#orders++
    onOrder?.(others.size + 1, this.#orders)
    return number
  }

  of(value: unknown): number {
    const before = this.partsRead
    const name = this.#names.name(value, encode)
    const known = this.#ids.get(name)
    if (known !== undefined) return known
    this.#bytes += ENTRY_BYTES
    const number = this.#add(value, this.partsRead - before)
    this.#ids.set(name, number)
    return number
  }

  #add(value: unknown, size: number): number {
    this.sizes.push(size)
    return this.values.push(value) - 1
  }
}
