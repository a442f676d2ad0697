/**
 * # The hash function
 *
 * The hash function that all hashing balancers share. 32-bit FNV-1a (Fowler, Noll and Vo, 1991; Eastlake et al., *The
 * FNV Non-Cryptographic Hash Algorithm*) reads the text's UTF-8 bytes. The last bytes affect only a few bits of its
 * result, so the MurmurHash3 finaliser (Appleby, 2011) then makes every output bit depend on every input bit.
 *
 * It is fast, but an attacker can find collisions. For untrusted keys, use a keyed hash such as SipHash.
 *
 * @module
 */

const encoder = new TextEncoder()

/**
 * The 32-bit FNV-1a hash of a text.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { fnv1a } from "touchstone/balance"
 *
 * fnv1a("foobar") // => 0xbf9cf968
 * ```
 */
export const fnv1a = (text: string): number => {
  let hash = 0x811c9dc5
  for (const byte of encoder.encode(text)) hash = Math.imul(hash ^ byte, 0x01000193)
  return hash >>> 0
}

/**
 * The 32-bit finaliser of MurmurHash3, which is a bijection.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { fmix32 } from "touchstone/balance"
 *
 * fmix32(1) // => 0x514e28b7
 * ```
 */
export const fmix32 = (number: number): number => {
  let hash = number ^ (number >>> 16)
  hash = Math.imul(hash, 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

/**
 * The 32-bit hash of a text.
 *
 * @param seed - selects a different hash function.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { hashOf } from "touchstone/balance"
 *
 * hashOf("a") === hashOf("a", 1) // => false
 * ```
 */
export const hashOf = (text: string, seed = 0): number => fmix32(fnv1a(text) ^ fmix32(seed))
