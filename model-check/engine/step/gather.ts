/**
 * Gathering: extracts the bits of several fields from across the vector into one small integer.
 *
 * @module
 */
import { RUN, RUN_MASK, RUN_POSITION, RUN_SHIFT, RUN_WORD } from "../abi.ts"
import type { Layout } from "../state/layout.ts"
import { WORTH_COMPILING } from "../thresholds.ts"

/** The number of bits that these fields have in the vector, where sparse ones may move; infinite if one has no place yet. */
export const bitsOf = (layout: Layout, fields: Iterable<number>): number => {
  let bits = 0
  for (const field of fields) bits += layout.bits(field)
  return bits
}

/** Where the bits of some fields are in the vector: `[word, shift, mask, position]` for each run of neighbours, and where they are brought. */
export type Runs = Int32Array

/** Where the bits of these fields are. */
export const runsOf = (layout: Layout, fields: Iterable<number>): Runs => {
  const runs: Array<[word: number, shift: number, bits: number, position: number]> = []
  let position = 0
  const place = (field: number) => 32 * (layout.word[field] as number) + (layout.shift[field] as number)
  for (const field of [...fields].toSorted((one, other) => place(one) - place(other))) {
    const bits = layout.bits(field)
    const word = layout.word[field] as number
    const shift = layout.shift[field] as number
    const last = runs.at(-1)
    if (last !== undefined && last[0] === word && last[1] + last[2] === shift) last[2] += bits
    else if (bits > 0) runs.push([word, shift, bits, position])
    position += bits
  }
  return Int32Array.from(runs.flatMap(([word, shift, bits, at]) => [word, shift, (1 << bits) - 1, at]))
}

/** The number that these bits of the state at `words[base]` make together. */
export const gathered = (runs: Runs, words: Int32Array, base: number): number => {
  let place = 0
  for (let run = 0; run < runs.length; run += RUN) {
    place |= (((words[base + (runs[run + RUN_WORD] as number)] as number) >>> (runs[run + RUN_SHIFT] as number)) &
      (runs[run + RUN_MASK] as number)) << (runs[run + RUN_POSITION] as number)
  }
  return place
}

/** Gathers several numbers from the state at `words[base]`, into `places`. */
export type Gather = (words: Int32Array, base: number, places: Int32Array) => void

/**
 * A function with a line of code for each number, in which all places are constants; or none where code may not be made of text, as on a page
 * whose security policy forbids it.
 */
const compiled = (all: ReadonlyArray<Runs>): Gather | undefined => {
  const words = new Set<number>()
  const lines = all.map((runs, at) => {
    const parts = ["0"]
    for (let run = 0; run < runs.length; run += RUN) {
      const [word, shift, mask, position] = runs.subarray(run, run + RUN) as unknown as [number, number, number, number]
      words.add(word)
      parts.push(`(w${word} >>> ${shift} & ${mask}) << ${position}`)
    }
    return `places[${at}] = ${parts.join(" | ")}`
  })
  const read = Array.from(words, (word) => `const w${word} = words[base + ${word}]`)
  try {
    // Nothing but numbers of our own comes into this code.
    return new Function("words", "base", "places", [...read, ...lines].join("\n")) as Gather
  } catch (cause) {
    if (cause instanceof EvalError) return undefined
    throw cause
  }
}

/**
 * What gathers several numbers at once. To go through all runs takes as long as all else that is done with a state, so a function is
 * made for them, once it is worth that.
 */
export const gatherer = (all: ReadonlyArray<Runs>): Gather => {
  let calls = 0
  let gather: Gather | undefined
  return (words, base, places) => {
    if (gather !== undefined) return gather(words, base, places)
    for (let at = 0; at < all.length; at++) places[at] = gathered(all[at] as Runs, words, base)
    if (++calls === WORTH_COMPILING) gather = compiled(all)
  }
}
