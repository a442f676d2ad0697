/**
 * Incremental hashes of integers and strings, built from the finalizer of MurmurHash3.
 *
 * @module
 */

/** Adds the low 32 bits of a number to a 32-bit hash. */
export const mix = (hash: number, value: number): number => {
  let mixed = Math.imul(hash, 0x2c1b3c6d) + 0x9e3779b9 ^ value
  mixed = Math.imul(mixed ^ mixed >>> 16, 0x85ebca6b)
  mixed = Math.imul(mixed ^ mixed >>> 13, 0xc2b2ae35)
  return mixed ^ mixed >>> 16
}

/** Mixes a string into a hash. */
export const mixText = (hash: number, text: string): number => {
  let mixed = hash
  for (let index = 0; index < text.length; index++) mixed = Math.imul(mixed ^ text.charCodeAt(index), 0x01000193)
  return mix(mixed, text.length)
}

/** A 64-bit hash of a sequence of integers, as two 32-bit lanes. */
export class SequenceHash {
  low = 1
  high = 2

  add(value: number): this {
    this.low = mix(this.low, value)
    this.high = mix(this.high + this.low | 0, Math.imul(value, 0x27d4eb2f))
    return this
  }

  /** Adds a virtual time, which may exceed 32 bits. */
  addTime(time: number): this {
    return this.add(time).add(time / 2 ** 32)
  }
}
