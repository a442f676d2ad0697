/**
 * State fingerprints of 64 bits, stored as two 32-bit halves.
 *
 * Each pair of a variable and a value has a *key*, and a state's fingerprint is the XOR of its keys. So a successor's
 * fingerprint is computed from its parent's, by updating only the variables that the step wrote. See Zobrist, *A new
 * hashing method with application for game playing*, 1970.
 *
 * A key comes from the SHA-256 hash of the seed, the variable's name and the value's canonical encoding. So keys are
 * the same in every thread and on every machine, and two different states collide with probability 2⁻⁶⁴.
 *
 * @module
 */
import { sha256 } from "@noble/hashes/sha2.js"
import { encode } from "../../../src/model/values/encoding.ts"

/** A 64-bit fingerprint key, as its low and high 32-bit halves. */
export type Key = readonly [lo: number, hi: number]

const utf8 = new TextEncoder()

// Reused for every key, because allocating a hash state and buffers takes longer than the hashing itself.
const [EMPTY, reused] = [sha256.create(), sha256.create()]
const input = new Uint8Array(1 << 14)
const digest = new Uint8Array(sha256.outputLen)
const digestView = new DataView(digest.buffer)

/**
 * Converts an encoded value to bytes for hashing, normally as UTF-8. A string with lone surrogates uses UTF-16 instead,
 * because UTF-8 would replace them all with the same character. The two forms cannot collide: the second byte is 0 in
 * UTF-16, and never in UTF-8, since no encoded value has U+0000 there.
 */
const bytes = (encoded: string): Uint8Array =>
  encoded.isWellFormed()
    ? utf8.encode(encoded)
    : Uint8Array.from({ length: 2 * encoded.length }, (_, at) => encoded.charCodeAt(at >> 1) >> (8 * (at & 1)))

/** Node's native hash function. A browser has only an asynchronous one. */
const nativeHash = globalThis.process?.getBuiltinModule?.("node:crypto")?.hash

/** The encoded seed and path of each variable, for the seed that was used last. */
const names = new WeakMap<object, { readonly seed: number; readonly name: string }>()

const nameOf = (seed: number, variable: ReadonlyArray<string | number>): string => {
  const known = names.get(variable)
  if (known?.seed === seed) return known.name
  const name = encode([seed, variable])
  names.set(variable, { seed, name })
  return name
}

/** Reads a little-endian word from a string of bytes. */
const wordAt = (text: string, at: number): number =>
  text.charCodeAt(at) | text.charCodeAt(at + 1) << 8 | text.charCodeAt(at + 2) << 16 | text.charCodeAt(at + 3) << 24

/**
 * Hashes a variable and its value to a 64-bit key. A state's fingerprint is the XOR of such keys.
 *
 * @param variable - its path, since a dotted name could be ambiguous.
 * @param value - already encoded.
 */
export const key = (seed: number, variable: ReadonlyArray<string | number>, value: string): Key => {
  const name = nameOf(seed, variable)
  if (nativeHash !== undefined && name.isWellFormed() && value.isWellFormed()) {
    const hashed = nativeHash("sha256", name + value, "binary")
    return [wordAt(hashed, 0), wordAt(hashed, 4)]
  }
  const hash = EMPTY._cloneInto(reused)
  // Use the shared buffer if the text is sure to fit. One UTF-16 code unit takes at most 3 bytes in UTF-8.
  if (3 * (name.length + value.length) <= input.length && name.isWellFormed() && value.isWellFormed()) {
    hash.update(input.subarray(0, utf8.encodeInto(name + value, input).written))
  } else hash.update(bytes(name)).update(bytes(value))
  hash.digestInto(digest)
  return [digestView.getInt32(0, true), digestView.getInt32(4, true)]
}

/** An upper bound on the probability of a fingerprint collision among `distinct` states: n(n−1)/2 · 2⁻⁶⁴. */
export const collisionProbability = (distinct: number): number => Math.min(1, (distinct * (distinct - 1)) / 2 / 2 ** 64)
