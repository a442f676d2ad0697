/**
 * The trace store: the parent and action instance of every state, at 8 bytes per state.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import { TRACE_CHUNK_LOG2 } from "../thresholds.ts"

/** The parent of a state, and the action instance that leads from the parent to it. */
export type Step = readonly [parent: number, instance: number]

/** Parent pointers, from which the path to any state can be rebuilt. */
export interface TraceStore {
  /** Adds the next state. For the `n`th initial state, counting from 0, pass -1 as `parent` and `n` as `instance`. */
  push(parent: number, instance: number): void
  /** Replaces the parent of a state when a better path is found. */
  set(state: number, parent: number, instance: number): void
  /** Returns the path to a state: the index of its initial state, and the action instances taken from there. */
  path(state: number): { readonly initial: number; readonly instances: ReadonlyArray<number> }
}

/** A trace store in memory. It is divided into chunks, so that growing copies nothing. */
export class ChunkedTraceStore implements TraceStore {
  readonly #chunks: Array<Int32Array | undefined> = []
  readonly #memory: Memory
  #count = 0
  /** Counts the chunks that {@link spill} has freed. They are always the oldest ones. */
  #spilled = 0
  /** Reads the entry of a state whose chunk has been freed. */
  #readSpilled: ((state: number) => Step) | undefined

  constructor(memory: Memory) {
    this.#memory = memory
  }

  /** Forgets all states, but keeps the chunks for reuse. It must not be called after a chunk has been spilled. */
  clear(): void {
    this.#count = 0
  }

  push(parent: number, instance: number): void {
    const at = this.#count++
    if (at >> TRACE_CHUNK_LOG2 === this.#chunks.length) this.#chunks.push(this.#memory.words(2 << TRACE_CHUNK_LOG2))
    this.set(at, parent, instance)
  }

  set(state: number, parent: number, instance: number): void {
    const chunk = this.#chunks[state >> TRACE_CHUNK_LOG2] as Int32Array
    const at = 2 * (state & ((1 << TRACE_CHUNK_LOG2) - 1))
    chunk[at] = parent
    chunk[at + 1] = instance
  }

  get count(): number {
    return this.#count
  }

  /** The parent and action instance of a state, as passed to {@link push}. */
  step(state: number): Step {
    const chunk = this.#chunks[state >> TRACE_CHUNK_LOG2]
    if (chunk === undefined) return this.#readSpilled?.(state) as Step
    const at = 2 * (state & ((1 << TRACE_CHUNK_LOG2) - 1))
    return [chunk[at], chunk[at + 1]]
  }

  /**
   * Copies the first `count` entries into one array, as pairs of parent and action instance. It must not be called once
   * {@link spill} has freed a chunk.
   */
  steps(count: number): Int32Array<ArrayBuffer> {
    const steps = new Int32Array(2 * count)
    for (let at = 0; at < count; at += 1 << TRACE_CHUNK_LOG2) {
      steps.set((this.#chunks[at >> TRACE_CHUNK_LOG2] as Int32Array).subarray(0, 2 * (count - at)), 2 * at)
    }
    return steps
  }

  /**
   * If memory is short, frees the entries of the first `states` states. From then on, `readSpilled` supplies these
   * entries, and {@link set} must not be called for them.
   */
  spill(states: number, readSpilled: (state: number) => Step): void {
    // Start freeing chunks only when too little memory is left for the visited set to double.
    if (this.#spilled === 0 && this.#memory.fits(2 * this.#memory.held)) return
    this.#readSpilled = readSpilled
    for (; this.#spilled < states >> TRACE_CHUNK_LOG2; this.#spilled++) {
      this.#memory.free(this.#chunks[this.#spilled] as Int32Array<ArrayBuffer>)
      this.#chunks[this.#spilled] = undefined
    }
  }

  path(state: number): { readonly initial: number; readonly instances: ReadonlyArray<number> } {
    const instances: Array<number> = []
    for (let at = state;;) {
      const [parent, instance] = this.step(at)
      if (parent < 0) return { initial: instance, instances: instances.toReversed() }
      instances.push(instance)
      at = parent
    }
  }
}
