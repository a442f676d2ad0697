/**
 * States of any size that are compared in constant time, for {@link withCompactForm | compact forms}. Unlike a table of
 * numbered states, they are garbage once a search has dropped them, which an online check relies on.
 *
 * A state stands for a sequence or a set, by the value of a polynomial modulo the prime 2^127 − 1 (Karp and Rabin,
 * *Efficient randomized pattern-matching algorithms*, 1987). Two different states of n characters agree at no more than
 * n of the 2^127 points, so the chance of a collision is negligible even among billions of states.
 *
 * @module
 */
import { encode } from "../model/values/encoding.ts"
import { ReturnOverride } from "../model/values/immutable-cache.ts"
import { isObject } from "../model/values/plain.ts"

const PRIME = 2n ** 127n - 1n
/** Arbitrary points. Texts have their own, or else the characters of neighbouring elements could cancel out. */
const [TEXT_POINT, ELEMENT_POINT] = [0x5be0cd19137e21791f83d9abfb41bd6bn, 0x3c6ef372fe94f82ba54ff53a5f1d36f1n]
/** Arbitrary too, so that no small number in a user's data is the fingerprint of a short text. */
const EMPTY_TEXT = 0x510e527fade682d19b05688c2b3e6c1fn

/** The fingerprint of a text after more text was appended. */
export const withText = (fingerprint: bigint, text: string): bigint => {
  let extended = fingerprint
  for (let at = 0; at < text.length; at++) extended = (extended * TEXT_POINT + BigInt(text.charCodeAt(at) + 1)) % PRIME
  return extended
}

/** The fingerprint of a text. */
export const ofText = (text: string): bigint => withText(EMPTY_TEXT, text)

/** The fingerprint of a sequence after an element was appended. That of the empty sequence is 0. */
export const withLast = (fingerprint: bigint, element: bigint): bigint =>
  (fingerprint * ELEMENT_POINT + element) % PRIME

/** The fingerprint of a set after a new member was added. That of the empty set is 1. */
export const withMember = (fingerprint: bigint, member: bigint): bigint =>
  fingerprint * (ELEMENT_POINT + member) % PRIME

/** The fingerprints of elements, with the caches of one check. */
export class Elements {
  readonly #byOperation = new WeakMap<object, bigint>()
  readonly #powers = [1n]

  /** The fingerprint of an operation's value. A search applies an operation in many states, and the value may be long. */
  of(operation: { readonly value: unknown }): bigint {
    return this.#byOperation.getOrInsertComputed(operation, () => ofText(encode(operation.value)))
  }

  /** The fingerprint of a sequence of this length after its first element was removed. */
  withoutFirst(fingerprint: bigint, length: number, first: bigint): bigint {
    while (this.#powers.length < length) this.#powers.push(withLast(this.#powers.at(-1)!, 0n))
    return (fingerprint + (PRIME - first) * this.#powers[length - 1]) % PRIME
  }
}

/** Plain data that consists of a fingerprint, and carries the contents where no comparison looks. A copy loses them. */
export class Fingerprinted<A> extends ReturnOverride {
  declare readonly fingerprint: bigint
  readonly #contents: A

  constructor(fingerprint: bigint, contents: A) {
    super({ fingerprint })
    this.#contents = contents
  }

  static is(value: unknown): value is Fingerprinted<unknown> {
    return isObject(value) && #contents in value
  }

  static contentsOf<A>(state: Fingerprinted<A>): A {
    return state.#contents
  }
}
