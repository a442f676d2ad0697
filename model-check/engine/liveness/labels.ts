/**
 * Labels: a few bits per state, which often make a search for cycles unnecessary.
 *
 * A *back edge* is a step that does not lead further from the initial states. Every cycle contains one. So the states
 * in which a predicate is false can form a cycle only if a back edge connects two of them.
 *
 * A state has one *label* of two bits for each predicate. The first bit is the predicate's value in the state. The
 * second bit is set if a back edge enters the state, and the predicate is false at both ends of that edge.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** The number of labels per word. The lower 16 bits hold their values, and the upper 16 bits their back-edge bits. */
const LABELS_PER_WORD = 16
const LABEL_MASK = 2 ** LABELS_PER_WORD - 1

/** The base-2 logarithm of the number of states per chunk. */
const LOG2 = 16

/** A chunked bit table of state labels. */
export class Labels {
  /** How many states have labels. */
  states = 0

  readonly #memory: Memory
  readonly #count: number
  /** Words per state. */
  readonly #width: number
  /** Scratch space for the labels of the next state. */
  readonly #next: Int32Array
  /** The chunks, each of which is filled before the next one is made. */
  readonly #chunks: Array<Int32Array<ArrayBuffer>> = []
  /** The ID of each combination of labels, for {@link classOf}. Used only if a state's labels need several words. */
  readonly #classes = new Map<string, number>()

  /** @param count - the number of labels per state. */
  constructor(memory: Memory, count: number) {
    this.#memory = memory
    this.#count = count
    this.#width = Math.ceil(count / LABELS_PER_WORD)
    this.#next = new Int32Array(this.#width)
  }

  /**
   * Appends the labels of the next state.
   *
   * @param compute - computes the label at a position. If it throws, the table is unchanged.
   */
  push(compute: (position: number) => boolean): void {
    const next = this.#next
    next.fill(0)
    for (let position = 0; position < this.#count; position++) {
      if (compute(position)) next[position >> 4] = next[position >> 4] | (1 << (position & 15))
    }
    const state = this.states
    if (state >> LOG2 === this.#chunks.length) this.#chunks.push(this.#memory.words(this.#width << LOG2))
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state)
    for (let word = 0; word < this.#width; word++) chunk[at + word] = next[word]
    this.states++
  }

  /**
   * The labels of all states, for a checkpoint. The chunk size and the bit positions are part of the checkpoint format.
   */
  get chunks(): ReadonlyArray<Int32Array> {
    return this.#chunks.map((chunk, at) => chunk.subarray(0, (this.states - (at << LOG2)) * this.#width))
  }

  /** Restores the labels of `states` states from a checkpoint. Each call of `next` returns one chunk. */
  restore(states: number, next: () => Int32Array): void {
    for (let at = 0; at << LOG2 < states; at++) {
      ;(this.#chunks[at] ??= this.#memory.words(this.#width << LOG2)).set(next())
    }
    this.states = states
  }

  set(state: number, position: number): void {
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state) + (position >> 4)
    chunk[at] = chunk[at] | (1 << (position & 15))
  }

  is(state: number, position: number): boolean {
    return this.#bit(state, position, 0)
  }

  /** Whether a label is true in any state. */
  isEver(position: number): boolean {
    for (let state = 0; state < this.states; state++) if (this.is(state, position)) return true
    return false
  }

  /**
   * Records a *back edge*: a step that does not lead further from the initial states. For each label that is false at
   * both ends of the step, it sets the label's back-edge bit in the target state.
   */
  addBackEdge(from: number, to: number): void {
    const source = this.#chunks[from >> LOG2] as Int32Array
    const target = this.#chunks[to >> LOG2] as Int32Array
    const [before, at] = [this.#at(from), this.#at(to)]
    for (let word = 0; word < this.#width; word++) {
      const known = target[at + word]
      target[at + word] = known | (~(source[before + word] | known) << LABELS_PER_WORD)
    }
  }

  /**
   * Whether a *back edge* (see {@link addBackEdge}) enters this state, and the given label is false both here and in
   * the source of that edge.
   */
  hasBackEdge(state: number, position: number): boolean {
    return this.#bit(state, position, LABELS_PER_WORD)
  }

  /** Returns an ID that two states share exactly if their labels are equal. */
  classOf(state: number): number {
    const chunk = this.#chunks[state >> LOG2] as Int32Array
    const at = this.#at(state)
    if (this.#width === 1) return chunk[at] & LABEL_MASK
    const key = String(chunk.subarray(at, at + this.#width).map((word) => word & LABEL_MASK))
    const known = this.#classes.get(key) ?? this.#classes.size
    this.#classes.set(key, known)
    return known
  }

  #at(state: number): number {
    return (state & (2 ** LOG2 - 1)) * this.#width
  }

  #bit(state: number, position: number, above: number): boolean {
    const word = (this.#chunks[state >> LOG2] as Int32Array)[this.#at(state) + (position >> 4)]
    return ((word >>> ((position & 15) + above)) & 1) === 1
  }
}
