/**
 * Maps a state to its representative under a view: the equivalent state whose counters are lowest.
 *
 * The mapping works on packed states, and costs a few look-ups per field that can hold a counter. It is this cheap
 * because the counters in each value are extracted only once, and each rewritten value is cached.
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
   * A *scale* identifies a group of counters that are lowered together. Its lowest bit is 1 if only their order
   * matters, and 0 if only their differences matter. The higher bits say which process owns the counters, counting from
   * 1. They are 0 for shared counters.
   */
  readonly numbers: ReadonlyArray<number>
  /** Whether the value contains a non-zero number that the view ignores, and so replaces with 0. */
  readonly erases: boolean
  /**
   * Caches the results of lowering the counters in this value. The key encodes how much is subtracted from each
   * counter. A result is the new value's ID. For a set or bag element, it is the new element's field.
   */
  readonly renumberings: Map<number | string, number>
}

const NO_COUNTERS: Counters = { numbers: [], erases: false, renumberings: new Map() }

const scaleOf = (scope: Scope): number => 2 * scope.requireOwner() + (scope.kind === "order" ? 1 : 0)

/**
 * Lists the counter values that change when a state is replaced by its representative under a view. Each entry is a
 * pair of an owner and a value. The owner is a process, counted from 1, or 0 for shared counters.
 *
 * If only a counter's order matters, a change gives two entries: the old value and the new value.
 *
 * If only differences matter, all such counters of one owner shift together. They share a single entry, with the value
 * `"difference"`.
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
   * If only the differences between counters matter, they are all lowered by the same amount. This holds that amount
   * for the most recently loaded state. There is one entry per process, and entry 0 is for shared counters.
   */
  readonly #surplus: Float64Array
  /**
   * If only the order of counters matters, each is replaced by its rank. This lists their distinct values in the most
   * recently loaded state, sorted. There is one list per process, and list 0 is for shared counters.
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
      // Append the subtracted amount to the cache key. The key stays numeric as long as possible: strings are slower.
      key = typeof key === "number" && isDigit && key < 2 ** 40 ? key * VIEW_RADIX + less : `${key} ${at}:${less}`
    }
    // The value is unchanged if nothing is subtracted (key 0) and nothing is erased.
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
