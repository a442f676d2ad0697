/**
 * Maps a state to its representative under a view: the equivalent state whose counters are lowest.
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

/** The counters that occur in one field's value, or in one set or bag element. */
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
   * Caches the renumbered versions of this value. The key encodes how much is subtracted from each counter. The cached
   * result is the new value's ID. For a set or bag element, it is the new element's field.
   */
  readonly renumberings: Map<number | string, number>
}

const NO_COUNTERS: Counters = { numbers: [], erases: false, renumberings: new Map() }

const scaleOf = (scope: Scope): number => 2 * scope.requireOwner() + (scope.kind === "order" ? 1 : 0)

/**
 * Lists the counter values that change when a state is replaced by its representative under a view. Each entry is a
 * pair of an owner and a value. The owner is a process, counted from 1, or 0 for shared counters.
 *
 * A changed `order` counter has two entries: its old value and its new value. An owner's `difference` counters all
 * shift together, so they have a single entry, with the value `"difference"`.
 */
export type Renumbered = ReadonlyArray<readonly [owner: number, number: number | "difference"]>

/** Maps each state to the representative of its equivalence class under a view, by renumbering its counters. */
export class Representation {
  readonly #layout: Layout
  readonly #multiplesOf: number
  /** For each slot, the view's rules for renumbering the counters in that slot. */
  readonly #scopes: ReadonlyArray<Scope>
  /** The fields that may hold a counter. `#load` extends this list when the layout gains fields. */
  readonly #fields: Array<number> = []
  #examined = 0
  /**
   * Caches the counters in each value, as `#counters[field][value ID]`. A set or bag element has a field of its own,
   * and uses only index 0.
   */
  readonly #counters: Array<Array<Counters | undefined>> = []

  /** The fields that hold counters in the most recently loaded state. Only the first `#count` entries are valid. */
  readonly #held: Array<number> = []
  /** For each entry of `#held`: the counters in that field. */
  readonly #heldCounters: Array<Counters> = []
  #count = 0
  /**
   * How much to subtract from the `difference` counters of the most recently loaded state. There is one entry per
   * process, and entry 0 is for shared counters.
   */
  readonly #surplus: Float64Array
  /**
   * The sorted, distinct values of the `order` counters in the most recently loaded state. There is one list per
   * process, and list 0 is for shared counters.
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
    /** The set and bag elements to add after renumbering, as flat pairs of a field and a count. */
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
    // Add the renumbered elements only after all old ones are cleared. A new element may equal an old one that is being
    // removed, and two elements may become equal.
    for (let at = 0; at < added.length; at += 2) {
      const field = added[at]
      const copies = (writes.get(field) ?? layout.get(words, 0, field)) + added[at + 1]
      writes.set(field, layout.slots[layout.slotOf[field]]?.kind === "set" ? 1 : layout.count(field, copies))
    }
  }

  /** Lists the counter values that change when a state is replaced by its representative. */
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

  /** Renumbers one counter of the most recently loaded state: returns its value in the representative state. */
  #lowered(scale: number, number: number): number {
    return (scale & 1) === 0
      ? number - this.#surplus[scale >> 1]
      : (this.#ordered[scale >> 1] as ReadonlyArray<number>).indexOf(number) + 1
  }

  /**
   * Renumbers the counters in one field, and returns the new value's ID. For a set or bag element, it returns the new
   * element's field instead. Returns `undefined` if nothing changes.
   */
  #renumber(field: number, number: number, { erases, renumberings, numbers }: Counters): number | undefined {
    let key: number | string = 0
    for (let at = 0; at < numbers.length; at += 2) {
      const less = numbers[at + 1] - this.#lowered(numbers[at], numbers[at + 1])
      const isDigit = Number.isInteger(less) && less >= 0 && less < VIEW_RADIX
      // Build the cache key from the amounts subtracted. Use a number while they fit, as that is faster than a string.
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
