/**
 * Outcomes: the writes of a step, and whether it is a fault. Equal outcomes share one number.
 *
 * @module
 */
import { NumberLists } from "../../../src/model/number-lists.ts"
import type { Memory } from "../memory.ts"

/** What an outcome takes, and one of its numbers, in bytes. */
const OUTCOME = 60
const WRITTEN = 8

/**
 * What a step writes: `[field, number, field, number, …]`, by field. A number below 0 says how many copies more there are of an element of a
 * bag: who only adds some need not know how many there were.
 */
export type Written = ReadonlyArray<number>

/** What a field holds that held `before`, once this number is written. */
export const after = (before: number, number: number): number => number < 0 ? before - number : number

/** What is being written, in whatever order. It is made for one step after the other. */
export class Writes {
  /** The writes until now. Only the first {@link length} numbers count. */
  readonly list: Array<number> = []
  length = 0

  /** Begins with nothing written. */
  clear(): this {
    this.length = 0
    return this
  }

  /** What is written to a field, if anything is. */
  get(field: number): number | undefined {
    const at = this.#place(field)
    return at < this.length && this.list[at] === field ? this.list[at + 1] : undefined
  }

  /** Writes a number to a field, in place of what was written there. */
  set(field: number, number: number): void {
    const { list } = this
    const at = this.#place(field)
    if (at === this.length || list[at] !== field) {
      for (let to = this.length; to > at; to -= 2) {
        list[to] = list[to - 2] as number
        list[to + 1] = list[to - 1] as number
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

  /** Where a field is, or would be. Mostly fields are written in their order. */
  #place(field: number): number {
    const { list } = this
    let from = 0
    let to = this.length >> 1
    if (to === 0 || (list[2 * to - 2] as number) < field) return 2 * to
    while (from < to) {
      const middle = (from + to) >> 1
      if ((list[2 * middle] as number) < field) from = middle + 1
      else to = middle
    }
    return 2 * from
  }
}

/** Something that is worked out once for each outcome that needs it. */
export class ByOutcome<A> {
  /** Without gaps: of an array that has wide ones, JavaScript makes a hash table. */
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
  /** Per outcome: what it writes. The first is that of no step at all. */
  readonly lists: Array<Written> = [[]]
  /** Per outcome: whether something goes wrong in the step. */
  readonly faults: Array<boolean> = [false]

  readonly #memory: Memory
  /** The numbers of the outcomes, by what they write and whether they are faults. */
  readonly #numbers: NumberLists

  constructor(memory: Memory) {
    this.#memory = memory
    this.#numbers = new NumberLists(memory)
  }

  /** The number of the outcome that writes this, given out if it is new. */
  number({ length, list }: Writes, isFault: boolean): number {
    const bytes = OUTCOME + WRITTEN * length
    // A number that is given out must have its place in the lists, so there is room for that first.
    this.#memory.take(bytes)
    list[length] = Number(isFault)
    const outcome = this.#numbers.number(list, length + 1, this.lists.length)
    if (outcome === this.lists.length) {
      this.lists.push(list.slice(0, length))
      this.faults.push(isFault)
    } else this.#memory.give(bytes)
    return outcome
  }
}
