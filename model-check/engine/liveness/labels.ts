/**
 * Labels: 16 bits per state, or more if needed, that hold the values of some predicates and the kinds of *returns* that
 * enter the state.
 *
 * A step is a *return* if it does not lead further from the initial states, so every cycle contains one. If no return
 * connects two states in which a predicate is false, there is no cycle among such states, and the end of the search
 * establishes this without further work.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** The answers that have room in one word; above them are the returns. */
const ROOM = 16
const ANSWERS = 2 ** ROOM - 1

/** The states of a chunk, as a power of two. */
const LOG2 = 16

/** Keeps labels. */
export class Labels {
  /** How many states have labels. */
  states = 0

  readonly #memory: Memory
  readonly #answers: number
  /** Words per state. */
  readonly #width: number
  /** The labels of the state that gets them. */
  readonly #next: Int32Array
  /** The chunks, each of which is filled before the next one is made. */
  readonly #chunks: Array<Int32Array<ArrayBuffer>> = []
  /** Per combination of answers, where these have no room in a word: a number that no other has. */
  readonly #classes = new Map<string, number>()

  /** @param answers - how many there are per state. */
  constructor(memory: Memory, answers: number) {
    this.#memory = memory
    this.#answers = answers
    this.#width = Math.ceil(answers / ROOM)
    this.#next = new Int32Array(this.#width)
  }

  /**
   * Gives the next state its answers.
   *
   * @param answer - whether the answer at a position is true. If it throws, nothing has changed.
   */
  push(answer: (position: number) => boolean): void {
    const next = this.#next
    next.fill(0)
    for (let position = 0; position < this.#answers; position++) {
      if (answer(position)) next[position >> 4] = (next[position >> 4] as number) | (1 << (position & 15))
    }
    const state = this.states
    if (state >> LOG2 === this.#chunks.length) this.#chunks.push(this.#memory.words(this.#width << LOG2))
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state)
    for (let word = 0; word < this.#width; word++) chunk[at + word] = next[word] as number
    this.states++
  }

  /** The labels of all states, for a checkpoint. The size of a chunk and the places of the bits are part of its format. */
  get chunks(): ReadonlyArray<Int32Array> {
    return this.#chunks.map((chunk, at) => chunk.subarray(0, (this.states - (at << LOG2)) * this.#width))
  }

  /** Replaces the labels by those of a checkpoint with this many states. */
  restore(states: number, next: () => Int32Array): void {
    for (let at = 0; at << LOG2 < states; at++) {
      ;(this.#chunks[at] ??= this.#memory.words(this.#width << LOG2)).set(next())
    }
    this.states = states
  }

  /** Says of a state that an answer is true. */
  set(state: number, position: number): void {
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state) + (position >> 4)
    chunk[at] = (chunk[at] as number) | (1 << (position & 15))
  }

  /** Whether an answer is true. */
  is(state: number, position: number): boolean {
    return this.#bit(state, position, 0)
  }

  /** Notes a step that returns. */
  returns(from: number, to: number): void {
    const source = this.#chunks[from >> LOG2] as Int32Array
    const target = this.#chunks[to >> LOG2] as Int32Array
    const [before, at] = [this.#at(from), this.#at(to)]
    for (let word = 0; word < this.#width; word++) {
      const known = target[at + word] as number
      target[at + word] = known | (~((source[before + word] as number) | known) << ROOM)
    }
  }

  /** Whether a step returns to a state that comes from another one, and in neither the answer is true. */
  isReturn(state: number, position: number): boolean {
    return this.#bit(state, position, ROOM)
  }

  /** A number that a state has in common with those alone that have the same answers. */
  classOf(state: number): number {
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state)
    if (this.#width === 1) return (chunk[at] as number) & ANSWERS
    const key = String(chunk.subarray(at, at + this.#width).map((word) => word & ANSWERS))
    const known = this.#classes.get(key) ?? this.#classes.size
    this.#classes.set(key, known)
    return known
  }

  #at(state: number): number {
    return (state & (2 ** LOG2 - 1)) * this.#width
  }

  #bit(state: number, position: number, above: number): boolean {
    const word = (this.#chunks[state >> LOG2] as Int32Array)[this.#at(state) + (position >> 4)] as number
    return ((word >>> ((position & 15) + above)) & 1) === 1
  }
}
