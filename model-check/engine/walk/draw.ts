/**
 * Random numbers that a seed chooses: the same ones every time, in any order.
 *
 * @module
 */

/** A random number from 0 up to `below`, from one that is random already. */
export const draw = (from: number, round: number, below: number): number => {
  let mixed = Math.imul(from ^ Math.imul(round + 1, 0x9e3779b1), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return ((mixed ^ (mixed >>> 16)) >>> 0) % below
}
