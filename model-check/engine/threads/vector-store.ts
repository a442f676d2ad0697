/**
 * A growing array of state vectors, which are relocated when the layout's fields move.
 *
 * @module
 */
import { LimitReached, type Memory } from "../memory.ts"
import type { Layout } from "../state/layout.ts"
import { VECTOR_CHUNK_LOG2 } from "../thresholds.ts"

/**
 * Stores state vectors by index. The results of {@link chunk} and {@link base} are valid until the next
 * `layout.settle()`, which may move the vectors.
 */
export class VectorStore {
  readonly #layout: Layout
  readonly #memory: Memory
  #chunks: Array<Int32Array<ArrayBuffer>> = []
  #stride: number
  /** Whether the vectors are gone, for example because there was no memory to repack them for a new layout. */
  #isLost = false

  constructor(layout: Layout, memory: Memory) {
    this.#layout = layout
    this.#memory = memory
    this.#stride = layout.stride
    layout.onRelocate((relocate) => {
      const [before, stride] = [this.#stride, layout.stride]
      this.#stride = stride
      try {
        this.#chunks.forEach((chunk, index) => {
          const moved = this.#chunks[index] = memory.words(stride << VECTOR_CHUNK_LOG2)
          for (let at = 0; at < (1 << VECTOR_CHUNK_LOG2); at++) relocate(chunk, at * before, moved, at * stride)
          memory.free(chunk)
        })
      } catch (error) {
        // If memory runs out, drop the vectors and let the next call of `chunk` throw. Throwing here would keep the
        // layout from repacking the vectors of other stores.
        if (!(error instanceof LimitReached)) throw error
        this.clear()
      }
    })
  }

  /**
   * Returns the chunk that holds the vector with this index. Access new vectors in ascending order of index.
   *
   * @throws LimitReached
   */
  chunk(vector: number): Int32Array {
    const chunk = this.#chunks[vector >> VECTOR_CHUNK_LOG2]
    if (chunk !== undefined) return chunk
    if (this.#isLost) throw new LimitReached()
    return this.#chunks[vector >> VECTOR_CHUNK_LOG2] = this.#memory.words(this.#layout.stride << VECTOR_CHUNK_LOG2)
  }

  /** The position of a vector in its chunk. */
  base(vector: number): number {
    return (vector & ((1 << VECTOR_CHUNK_LOG2) - 1)) * this.#stride
  }

  /** Frees all vectors. The store cannot be used afterwards. */
  clear(): void {
    for (const chunk of this.#chunks.splice(0)) this.#memory.free(chunk)
    this.#isLost = true
  }
}
