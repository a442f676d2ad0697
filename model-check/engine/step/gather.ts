/**
 * Gathering: extracts the bits of several fields from across the vector into one small integer.
 *
 * @module
 */
import { RUN, RUN_MASK, RUN_POSITION, RUN_SHIFT, RUN_WORD } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Layout } from "../state/layout.ts"

/**
 * Adds up the widths of these fields, in bits. Returns `Infinity` if a field has no position yet. Unlike `denseBits`,
 * it also accepts sparse fields, whose position in the vector may change.
 */
export const bitsOf = (layout: Layout, fields: Iterable<number>): number => {
  let bits = 0
  for (const field of fields) bits += layout.bits(field)
  return bits
}

/**
 * Says which bits to extract from a state vector. Each run of adjacent bits takes four numbers: `word`, `shift` and
 * `mask` locate the run in the vector, and `position` is its place in the resulting integer.
 */
export type Runs = Int32Array

/** The runs of bits that these fields occupy. */
export const runsOf = (layout: Layout, fields: Iterable<number>): Runs => {
  const runs: Array<{ word: number; shift: number; bits: number; position: number }> = []
  let position = 0
  const offsetOf = (field: number) => 32 * layout.word[field] + layout.shift[field]
  // Sort the fields by position, so that adjacent fields merge into one run of bits, which needs only one shift and
  // mask.
  for (const field of [...fields].toSorted((one, other) => offsetOf(one) - offsetOf(other))) {
    const bits = layout.bits(field)
    const word = layout.word[field]
    const shift = layout.shift[field]
    const last = runs.at(-1)
    if (last !== undefined && last.word === word && last.shift + last.bits === shift) last.bits += bits
    else if (bits > 0) runs.push({ word, shift, bits, position })
    position += bits
  }
  assertInvariant(position < 32, "gathered fields have positions, and fit in a non-negative 32-bit integer")
  return Int32Array.from(runs.flatMap(({ bits, position, shift, word }) => [word, shift, (1 << bits) - 1, position]))
}

/** Extracts runs of bits from the state at `words[base]`, and packs them into one integer. */
export const gathered = (runs: Runs, words: Int32Array, base: number): number => {
  let cellIndex = 0
  for (let run = 0; run < runs.length; run += RUN) {
    cellIndex |= ((words[base + runs[run + RUN_WORD]] >>> runs[run + RUN_SHIFT]) &
      runs[run + RUN_MASK]) << runs[run + RUN_POSITION]
  }
  return cellIndex
}

/** Computes a state's cell index in each of several look-up tables, and writes the indices to `cellIndices`. */
export type Gather = (words: Int32Array, base: number, cellIndices: Int32Array) => void

/** Creates a `Gather` function for several look-up tables. `all` gives the bits that index each table. */
export const gatherer = (all: ReadonlyArray<Runs>): Gather => (words, base, cellIndices) => {
  for (let at = 0; at < all.length; at++) cellIndices[at] = gathered(all[at], words, base)
}
