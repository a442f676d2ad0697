/**
 * The step graph: a subset of a search's states, with the steps that matter for fairness. Each step takes 8 bytes.
 *
 * The graph indexes its states from 0, in the order of their IDs in the search.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** The target of a step that leaves the graph. */
const OUTSIDE = -1

/** Adjacency arrays for a subset of states. */
export class StepGraph {
  /** The target state of each step, or `OUTSIDE`. */
  to: Int32Array<ArrayBuffer>
  states = 0

  readonly #memory: Memory
  /** Whether a step may be taken infinitely often. Set by the cycle search. */
  mayRecur: (from: number, step: number) => boolean = () => true
  #steps = 0
  /**
   * Counts the states whose steps have been added. Until {@link order} is called, `#numbers` and `#first` list only
   * these states, in order of addition.
   */
  #sources = 0
  /** For each step, its effect on fairness, as an index into `Obligations.effects`. */
  #effects: Int32Array<ArrayBuffer>
  /** One bit per state of the search, which is set if the state is in this graph. */
  readonly #members: Int32Array<ArrayBuffer>
  /** `#prefixCounts[w]` counts the set bits of `#members` before word `w`, for `#rank`. */
  readonly #prefixCounts: Int32Array<ArrayBuffer>
  /** For each state of this graph, its ID in the search. */
  #numbers: Int32Array<ArrayBuffer>
  /** The index of the first step out of each state. */
  #first: Int32Array<ArrayBuffer>
  /** The index after the last step out of each state. */
  #end: Int32Array<ArrayBuffer>

  /** @param all - how many states the search has. */
  constructor(memory: Memory, all: number) {
    this.#memory = memory
    this.to = memory.words(0)
    this.#effects = memory.words(0)
    this.#members = memory.words(Math.ceil(all / 32) + 1)
    this.#prefixCounts = memory.words(this.#members.length)
    this.#numbers = memory.words(0)
    this.#first = memory.words(0)
    this.#end = memory.words(0)
  }

  /**
   * Adds a state, and returns false if it is already present. Until {@link order} is called, states are identified by
   * their IDs in the search.
   */
  add(state: number): boolean {
    const [at, bit] = [state >> 5, 1 << (state & 31)]
    if ((this.#members[at] & bit) !== 0) return false
    this.#members[at] = this.#members[at] | bit
    this.states++
    return true
  }

  /** Adds a step out of a member state. The steps of one state must be added consecutively. */
  step(from: number, effect: number, to: number): void {
    const step = this.#steps++
    if (step >= this.to.length || step >= this.#effects.length) {
      this.to = this.#memory.grown(this.to, step + 1)
      this.#effects = this.#memory.grown(this.#effects, step + 1)
    }
    this.to[step] = to
    this.#effects[step] = effect
    const last = this.#sources - 1
    if (last < 0 || this.#numbers[last] !== from) {
      this.#numbers = this.#memory.grown(this.#numbers, this.#sources + 1)
      this.#first = this.#memory.grown(this.#first, this.#sources + 1)
      this.#numbers[this.#sources] = from
      this.#first[this.#sources++] = step
    }
  }

  /** Finishes construction, and renumbers the states densely. */
  order(): void {
    for (let word = 1; word < this.#prefixCounts.length; word++) {
      this.#prefixCounts[word] = this.#prefixCounts[word - 1] + popCount(this.#members[word - 1])
    }
    const [sources, starts] = [this.#numbers, this.#first]
    this.#numbers = this.#memory.words(this.states)
    this.#first = this.#memory.words(this.states)
    this.#end = this.#memory.words(this.states)
    for (let source = 0; source < this.#sources; source++) {
      const state = this.#rank(sources[source])
      this.#first[state] = starts[source]
      this.#end[state] = source + 1 < this.#sources ? starts[source + 1] : this.#steps
    }
    this.#memory.free(sources)
    this.#memory.free(starts)
    let state = 0
    for (let number = 0; state < this.states; number++) if (this.#has(number)) this.#numbers[state++] = number
    for (let step = 0; step < this.#steps; step++) {
      const to = this.to[step]
      this.to[step] = to >= 0 && this.#has(to) ? this.#rank(to) : OUTSIDE
    }
  }

  free(): void {
    for (
      const array of [this.to, this.#effects, this.#members, this.#prefixCounts, this.#numbers, this.#first, this.#end]
    ) this.#memory.free(array)
  }

  /** Translates a state's index in this graph into its ID in the search. */
  number(state: number): number {
    return this.#numbers[state]
  }

  /** Counts the states in this graph whose ID in the search is less than `number`. */
  below(number: number): number {
    return number >> 5 >= this.#members.length ? this.states : this.#rank(number)
  }

  get steps(): number {
    return this.#steps
  }

  /** A step's effect on fairness, as an index into `Obligations.effects`. */
  effect(step: number): number {
    return this.#effects[step]
  }

  /** The first step out of a state. */
  begin(state: number): number {
    return this.#first[state]
  }

  /** One past the last step out of a state. */
  end(state: number): number {
    return this.#end[state]
  }

  #has(number: number): boolean {
    return ((this.#members[number >> 5] >>> (number & 31)) & 1) === 1
  }

  #rank(number: number): number {
    const word = number >> 5
    return this.#prefixCounts[word] + popCount(this.#members[word] & ((1 << (number & 31)) - 1))
  }
}

/** The number of set bits in a word. */
const popCount = (word: number): number => {
  const pairs = word - ((word >>> 1) & 0x5555_5555)
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24
}
