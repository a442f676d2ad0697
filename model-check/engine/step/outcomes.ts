/**
 * Outcomes: the writes of a step, and whether it is a fault. Equal outcomes share one ID.
 *
 * @module
 */
import { NumberLists } from "../../../src/model/values/number-lists.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Memory } from "../memory.ts"

/** The estimated size of an outcome in bytes, without its writes. */
const OUTCOME_BYTES = 60
/** The estimated size in bytes of each array entry in an outcome's writes. */
const NUMBER_BYTES = 8

/**
 * The writes of a step, as flat pairs of a field and its new content, sorted by field. The content is a value ID or an
 * element count. A negative count `−n` adds `n` copies to a bag, so that an insertion need not read the old count.
 */
export type Written = ReadonlyArray<number>

/** Applies one write to a field's old value. A negative `number` is an increment: -2 adds two copies to a bag. */
export const after = (before: number, number: number): number => number < 0 ? before - number : number

/** A reusable buffer that collects the writes of a step in any order, and keeps them sorted by field. */
export class Writes {
  /** The writes so far. Only the first {@link length} entries are valid. */
  readonly list: Array<number> = []
  length = 0

  clear(): this {
    this.length = 0
    return this
  }

  /** The value ID or element count that is written to a field, if any. */
  get(field: number): number | undefined {
    const at = this.#indexOf(field)
    return at < this.length && this.list[at] === field ? this.list[at + 1] : undefined
  }

  /** Writes a value ID or an element count to a field, replacing any earlier write. */
  set(field: number, number: number): void {
    const { list } = this
    const at = this.#indexOf(field)
    if (at === this.length || list[at] !== field) {
      for (let to = this.length; to > at; to -= 2) {
        list[to] = list[to - 2]
        list[to + 1] = list[to - 1]
      }
      list[at] = field
      this.length += 2
    }
    list[at + 1] = number
  }

  /** The fields that are written. */
  fields(): ReadonlyArray<number> {
    return this.list.slice(0, this.length).filter((_, at) => at % 2 === 0)
  }

  /** Binary search for a field's index or insertion point, with a fast path for the usual ascending writes. */
  #indexOf(field: number): number {
    const { list } = this
    let from = 0
    let to = this.length >> 1
    if (to === 0 || list[2 * to - 2] < field) return 2 * to
    while (from < to) {
      const middle = (from + to) >> 1
      if (list[2 * middle] < field) from = middle + 1
      else to = middle
    }
    return 2 * from
  }
}

/** Whether a list of writes is sorted by field, without duplicates. Only the first `length` entries are checked. */
const isSorted = (list: Written, length: number): boolean => {
  for (let at = 2; at < length; at += 2) if (list[at - 2] >= list[at]) return false
  return true
}

/** A cache with one lazily computed value per outcome. */
export class ByOutcome<A> {
  /**
   * The values, indexed by outcome. Gaps are filled with `undefined`, because JavaScript engines turn arrays with holes
   * into hash tables.
   */
  #known: Array<A | undefined> = []

  get(outcome: number): A | undefined {
    return outcome < this.#known.length ? this.#known[outcome] : undefined
  }

  set(outcome: number, value: A): A {
    while (this.#known.length < outcome) this.#known.push(undefined)
    return this.#known[outcome] = value
  }

  clear(): void {
    this.#known = []
  }
}

/** The outcomes of one model. */
export class Outcomes {
  /** Per outcome: its writes. Outcome 0 is `DISABLED`. */
  readonly lists: Array<Written> = [[]]
  /** Per outcome: whether the step is a fault. */
  readonly faults: Array<boolean> = [false]

  readonly #memory: Memory
  /** Maps a step's writes and its fault flag to the outcome's ID. */
  readonly #numbers: NumberLists

  constructor(memory: Memory) {
    this.#memory = memory
    this.#numbers = new NumberLists(memory)
  }

  /** Interns an outcome, and returns its ID. */
  number({ length, list }: Writes, isFault: boolean): number {
    const bytes = OUTCOME_BYTES + NUMBER_BYTES * length
    // Charge the memory first, because that can throw. Throwing later would leave an ID without an entry in `lists`.
    this.#memory.take(bytes)
    // The fault flag is appended to the writes, so that it is part of the key.
    list[length] = Number(isFault)
    const outcome = this.#numbers.number(list, length + 1, this.lists.length)
    if (outcome === this.lists.length) {
      assertInvariant(
        isSorted(list, length),
        "the writes of an outcome are sorted by field, so that equal outcomes have one number",
      )
      this.lists.push(list.slice(0, length))
      this.faults.push(isFault)
    } else this.#memory.give(bytes)
    return outcome
  }
}
