/**
 * A seeded pseudorandom number generator: Mulberry32 by Tommy Ettinger (2017), as commonly written in JavaScript. 32
 * bits of state are enough for the few numbers that a test draws.
 *
 * @module
 */

/** Creates a generator of numbers in [0, 1). */
export const seededRandom = (seed: number): () => number => {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}
