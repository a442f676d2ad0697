/**
 * Maps a state to its representative under a view: the equivalent state with the lowest numbers.
 *
 * It works on vectors. The counters in each value are extracted once, and each renumbering of a value is memoised, so a
 * state costs a few look-ups per field that can hold a counter.
 *
 * @module
 */
import type { Scope } from "../../../src/model/reduction/counter-scope.ts"
import { renumbered, someNumber } from "../../../src/model/reduction/renumbering.ts"
import { type Layout, pathInState } from "../state/layout.ts"
import { VIEW_RADIX } from "../thresholds.ts"
import type { Writes } from "./outcomes.ts"

/** The estimated size of one {@link Counters} object, in bytes. */
const COUNTERS = 300
/** The estimated size of one entry of `Counters.renumberings`, in bytes. */
const RENUMBERING = 40

/** The counters in one value or element. */
interface Counters {
  /**
   * The distinct counters, as flat pairs of a scale and a value.
   *
   * Counters with the same *scale* are renumbered together. The scale is `2 · owner + 1` if only the counter's order
   * matters, and `2 · owner` if only differences matter. `owner` is the number of the counter's process, counted from
   * 1, or 0 for a shared counter.
   */
  readonly numbers: ReadonlyArray<number>
  /** Whether the value contains a non-zero number that the view ignores, and so replaces with 0. */
  readonly erases: boolean
  /**
   * Caches the results of renumbering this value. The key encodes the amounts that are subtracted from its counters.
   * The result is the interned number of the new value or, for a set or bag element, the field of the new element.
   */
  readonly renumberings: Map<number | string, number>
}

const NO_COUNTERS: Counters = { numbers: [], erases: false, renumberings: new Map() }

const scaleOf = (scope: Scope): number => 2 * scope.requireOwner() + (scope.kind === "order" ? 1 : 0)

/**
 * The counter values that differ between a state and the representative of its equivalence class. Each entry is a pair
 * of the counter's owner (a process, counted from 1, or 0 if shared) and a value.
 *
 * A changed `order` counter has two entries: its old value and its new value. An owner's `difference` counters all
 * shift together, so they have a single entry, with the value `"difference"`.
 */
export type Renumbered = ReadonlyArray<readonly [owner: number, number: number | "difference"]>

/** Maps each state to the representative of its equivalence class under a view, by renumbering its counters. */
export class Representation {
  readonly #layout: Layout
  readonly #multiplesOf: number
  /** For each slot (a variable, or a part of one): the rules by which the view renumbers the numbers in that slot. */
  readonly #scopes: ReadonlyArray<Scope>
  /** The fields that may hold a counter. Only the first `#examined` fields have been considered. */
  readonly #fields: Array<number> = []
  #examined = 0
  /**
   * Caches the counters that each value contains, by field and then by the value's interned number. The field of a set
   * or bag element always stands for that one element, so it uses only index 0.
   */
  readonly #counters: Array<Array<Counters | undefined>> = []

  /** The fields that hold counters in the state that `#load` read last. Only the first `#count` entries are valid. */
  readonly #held: Array<number> = []
  /** For each entry of `#held`: the counters in that field. */
  readonly #heldCounters: Array<Counters> = []
  #count = 0
  /**
   * For each owner (a process, or 0 for shared counters): the amount to subtract from its `difference` counters, in the
   * state that `#load` read last.
   */
  readonly #surplus: Float64Array
  /**
   * For each owner (a process, or 0 for shared counters): the distinct values of its `order` counters in ascending
   * order, in the state that `#load` read last.
   */
  readonly #ordered: ReadonlyArray<Array<number>>

  constructor(layout: Layout, root: Scope) {
    const { multiplesOf = 1, per } = root.numbers
    this.#layout = layout
    this.#multiplesOf = multiplesOf
    this.#scopes = layout.slots.map((slot) => root.at(pathInState(slot)))
    this.#surplus = new Float64Array(1 + (per?.owners.length ?? 0))
    this.#ordered = Array.from(this.#surplus, () => [])
  }

  /**
   * Writes the changes that turn a state into its representative.
   *
   * @throws OutsideDomain, or Unowned.
   */
  write(words: Int32Array, writes: Writes): void {
    if (!this.#load(words)) return
    const layout = this.#layout
    /** The fields of the renumbered elements, each with its count. */
    const added: Array<number> = []
    for (let at = 0; at < this.#count; at++) {
      const field = this.#held[at]
      const number = layout.get(words, 0, field)
      const result = this.#renumber(field, number, this.#heldCounters[at])
      if (result === undefined) continue
      if (this.#layout.isValue(field)) writes.set(field, result)
      else {
        writes.set(field, 0)
        added.push(result, number)
      }
    }
    // Add the renumbered elements only after all old ones are cleared: an element may take the field of one that has
    // moved, or merge with another.
    for (let at = 0; at < added.length; at += 2) {
      const field = added[at]
      const copies = (writes.get(field) ?? layout.get(words, 0, field)) + added[at + 1]
      writes.set(field, layout.slots[layout.slotOf[field]]?.kind === "set" ? 1 : layout.count(field, copies))
    }
  }

  /** The numbers that differ between a state and its representative. */
  renumbered(words: Int32Array): Renumbered {
    if (!this.#load(words)) return []
    return this.#ordered.flatMap((numbers, owner): Renumbered => [
      ...numbers.flatMap((number, at) => number === at + 1 ? [] : [[owner, number], [owner, at + 1]] as const),
      ...this.#surplus[owner] === 0 ? [] : [[owner, "difference"] as const],
    ])
  }

  /** Collects the counters of a state, and returns whether the state differs from its representative. */
  #load(words: Int32Array): boolean {
    const layout = this.#layout
    for (; this.#examined < layout.fieldCount; this.#examined++) {
      if (this.#mayCount(this.#examined)) this.#fields.push(this.#examined)
    }
    const surplus = this.#surplus
    const ordered = this.#ordered
    for (let owner = 0; owner < surplus.length; owner++) {
      surplus[owner] = Infinity
      if (ordered[owner]?.length !== 0) ordered[owner].length = 0
    }
    let changes = false
    this.#count = 0
    for (const field of this.#fields) {
      const number = layout.get(words, 0, field)
      const isValue = this.#layout.isValue(field)
      if (!isValue && number === 0) continue
      const counters = this.#counters[field]?.[isValue ? number : 0] ?? this.#extract(field, isValue ? number : 0)
      if (counters === NO_COUNTERS) continue
      this.#held[this.#count] = field
      this.#heldCounters[this.#count++] = counters
      changes ||= counters.erases
      const { numbers } = counters
      for (let at = 0; at < numbers.length; at += 2) {
        const scale = numbers[at]
        const value = numbers[at + 1]
        const all = ordered[scale >> 1]
        if ((scale & 1) === 0) surplus[scale >> 1] = Math.min(surplus[scale >> 1], value)
        else if (!all.includes(value)) all.push(value)
      }
    }
    for (let owner = 0; owner < surplus.length; owner++) {
      const lowest = surplus[owner]
      const all = ordered[owner]
      // Subtract the largest multiple of `multiplesOf` that leaves all counters non-negative.
      surplus[owner] = lowest < this.#multiplesOf || lowest === Infinity ? 0 : lowest - lowest % this.#multiplesOf
      if (all.length > 1) all.sort((one, other) => one - other)
      changes ||= surplus[owner] !== 0 || all.some((number, at) => number !== at + 1)
    }
    return changes
  }

  /** The value that a counter has in the representative of the state that `#load` read last. */
  #lowered(scale: number, number: number): number {
    return (scale & 1) === 0
      ? number - this.#surplus[scale >> 1]
      : (this.#ordered[scale >> 1] as ReadonlyArray<number>).indexOf(number) + 1
  }

  /**
   * Renumbers the counters in the content of a field. Returns the interned number of the new value or, for a set or bag
   * element, the field of the new element. Returns `undefined` if nothing changes.
   */
  #renumber(field: number, number: number, { erases, renumberings, numbers }: Counters): number | undefined {
    let key: number | string = 0
    for (let at = 0; at < numbers.length; at += 2) {
      const less = numbers[at + 1] - this.#lowered(numbers[at], numbers[at + 1])
      const isDigit = Number.isInteger(less) && less >= 0 && less < VIEW_RADIX
      // Small amounts are packed into one number, which is a faster key than a string.
      key = typeof key === "number" && isDigit && key < 2 ** 40 ? key * VIEW_RADIX + less : `${key} ${at}:${less}`
    }
    // Key 0 means that nothing is subtracted.
    if (key === 0 && !erases) return undefined
    const known = renumberings.get(key)
    if (known !== undefined) return known
    const layout = this.#layout
    const slot = layout.slotOf[field]
    const value = renumbered(
      this.#contentOf(field, number),
      (number, scope) => scope.kind === "nothing" ? 0 : this.#lowered(scaleOf(scope), number),
      this.#scopes[slot],
    )
    const result = this.#layout.isValue(field) ? layout.number(field, value) : layout.element(slot, value)
    layout.memory.take(RENUMBERING)
    renumberings.set(key, result)
    return result
  }

  #extract(field: number, number: number): Counters {
    const numbers: Array<number> = []
    let erases = false
    someNumber(this.#contentOf(field, number), (value, scope) => {
      if (scope.kind === "nothing") erases ||= value !== 0
      else if (scope.renumbers(value)) {
        const scale = scaleOf(scope)
        const isKnown = numbers.some((known, at) => at % 2 === 0 && known === scale && numbers[at + 1] === value)
        if (!isKnown) numbers.push(scale, value)
      }
      return false
    }, this.#scopes[this.#layout.slotOf[field]])
    const hasCounters = erases || numbers.length > 0
    if (hasCounters) this.#layout.memory.take(COUNTERS)
    return (this.#counters[field] ??= [])[number] = hasCounters
      ? { numbers, erases, renumberings: new Map() }
      : NO_COUNTERS
  }

  #mayCount(field: number): boolean {
    const slot = this.#layout.slotOf[field]
    const { place, values } = this.#layout.slots[slot]
    const possible = this.#layout.isValue(field) ? values : [this.#layout.elementOf(field)]
    return place !== "length" &&
      (possible === undefined || someNumber(possible, () => true, this.#scopes[slot]))
  }

  #contentOf(field: number, number: number): unknown {
    return this.#layout.isValue(field) ? this.#layout.value(field, number) : this.#layout.elementOf(field)
  }
}
