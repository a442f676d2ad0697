/**
 * Shrinks a walk by removing chunks of its steps, as in delta debugging.
 *
 * @module
 */
import * as fc from "fast-check"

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

/** What an arbitrary's `shrink` returns. */
export type Shrinks<A> = ReturnType<fc.Arbitrary<A>["shrink"]>

/** fast-check 4 wraps an iterator in its own `Stream`. Version 5 has no such class, and takes the iterator itself. */
export const shrinksOf = <A>(values: IteratorObject<fc.Value<A>>): Shrinks<A> =>
  Reflect.get(fc, "stream")?.(values) ?? values
