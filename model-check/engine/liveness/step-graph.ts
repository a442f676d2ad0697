/**
 * The step graph: a subset of a search's states, with the steps that matter for fairness at 8 bytes each.
 *
 * States are renumbered from 0, in the order of their numbers in the search.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** What a step leads to that leaves the graph. */
const OUTSIDE = -1

/** Keeps states, and steps. */
export class StepGraph {
  /** Per step: the state to which it leads; that of one that leaves the graph is in no part of it. */
  to: Int32Array<ArrayBuffer>
  /** How many states there are. */
  states = 0

  readonly #memory: Memory
  /** Whether a behaviour may take a step again and again: as who looks for cycles has it. */
  mayRecur: (from: number, step: number) => boolean = () => true
  #steps = 0
  /** How many states have had steps so far. Until all are ordered, their numbers are noted as they come. */
  #sources = 0
  /** Per step: the number of its role. */
  #roles: Int32Array<ArrayBuffer>
  /** A bit per state of the search: whether it is here. And per word of these, how many are here before. */
  readonly #isHere: Int32Array<ArrayBuffer>
  readonly #before: Int32Array<ArrayBuffer>
  /** Per state: its number in the search, its first step, and where these end. */
  #numbers: Int32Array<ArrayBuffer>
  #first: Int32Array<ArrayBuffer>
  #end: Int32Array<ArrayBuffer>

  /** @param all - how many states the search has. */
  constructor(memory: Memory, all: number) {
    this.#memory = memory
    this.to = memory.words(0)
    this.#roles = memory.words(0)
    this.#isHere = memory.words(Math.ceil(all / 32) + 1)
    this.#before = memory.words(this.#isHere.length)
    this.#numbers = memory.words(0)
    this.#first = memory.words(0)
    this.#end = memory.words(0)
  }

  /** Takes a state up; false if it is here. Until all are {@link order}ed, they are called by their numbers in the search. */
  add(state: number): boolean {
    const [at, bit] = [state >> 5, 1 << (state & 31)]
    if (((this.#isHere[at] as number) & bit) !== 0) return false
    this.#isHere[at] = (this.#isHere[at] as number) | bit
    this.states++
    return true
  }

  /** Keeps a step out of a state that is here. Those out of one state come one after the other. */
  step(from: number, role: number, to: number): void {
    const step = this.#steps++
    if (step >= this.to.length) {
      this.to = this.#memory.grown(this.to, step + 1)
      this.#roles = this.#memory.grown(this.#roles, step + 1)
    }
    this.to[step] = to
    this.#roles[step] = role
    const last = this.#sources - 1
    if (last < 0 || this.#numbers[last] !== from) {
      this.#numbers = this.#memory.grown(this.#numbers, this.#sources + 1)
      this.#first = this.#memory.grown(this.#first, this.#sources + 1)
      this.#numbers[this.#sources] = from
      this.#first[this.#sources++] = step
    }
  }

  /** All are here: from now on, states have the numbers of this graph. */
  order(): void {
    for (let word = 1; word < this.#before.length; word++) {
      this.#before[word] = (this.#before[word - 1] as number) + ones(this.#isHere[word - 1] as number)
    }
    const [sources, starts] = [this.#numbers, this.#first]
    this.#numbers = this.#memory.words(this.states)
    this.#first = this.#memory.words(this.states)
    this.#end = this.#memory.words(this.states)
    for (let source = 0; source < this.#sources; source++) {
      const state = this.#rank(sources[source] as number)
      this.#first[state] = starts[source] as number
      this.#end[state] = source + 1 < this.#sources ? starts[source + 1] as number : this.#steps
    }
    this.#memory.free(sources)
    this.#memory.free(starts)
    let state = 0
    for (let number = 0; state < this.states; number++) if (this.#has(number)) this.#numbers[state++] = number
    for (let step = 0; step < this.#steps; step++) {
      const to = this.to[step] as number
      this.to[step] = to >= 0 && this.#has(to) ? this.#rank(to) : OUTSIDE
    }
  }

  /** Gives the memory back. */
  free(): void {
    for (
      const array of [this.to, this.#roles, this.#isHere, this.#before, this.#numbers, this.#first, this.#end]
    ) this.#memory.free(array)
  }

  /** The number of a state in the search. */
  number(state: number): number {
    return this.#numbers[state] as number
  }

  /** How many states here have a lower number in the search. */
  below(number: number): number {
    return number >> 5 >= this.#isHere.length ? this.states : this.#rank(number)
  }

  /** How many steps there are. */
  get steps(): number {
    return this.#steps
  }

  /** The number of the role of a step. */
  role(step: number): number {
    return this.#roles[step] as number
  }

  /** The first step out of a state. */
  begin(state: number): number {
    return this.#first[state] as number
  }

  /** Behind the last step out of a state. */
  end(state: number): number {
    return this.#end[state] as number
  }

  #has(number: number): boolean {
    return (((this.#isHere[number >> 5] as number) >>> (number & 31)) & 1) === 1
  }

  #rank(number: number): number {
    const word = number >> 5
    return (this.#before[word] as number) + ones((this.#isHere[word] as number) & ((1 << (number & 31)) - 1))
  }
}

/** How many bits of a word are 1. */
const ones = (word: number): number => {
  const pairs = word - ((word >>> 1) & 0x5555_5555)
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24
}
