/**
 * Shrinks a walk by removing chunks of its steps, as in delta debugging.
 *
 * @module
 */

/** Consecutive steps of a walk. */
export interface Chunk {
  readonly at: number
  readonly size: number
}

/** The chunks to remove from a list: from a given one on, down to single steps everywhere. */
export function* chunks(length: number, first: Chunk): Generator<Chunk> {
  let from = first.at
  for (let size = first.size; size > 1; size = Math.ceil(size / 2), from = 0) {
    for (let at = from; at < length; at += size) yield { at, size }
  }
  for (let tried = 0; tried < length; tried++) yield { at: (from + tried) % length, size: 1 }
}
