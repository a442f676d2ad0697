/**
 * Orbits: one fingerprint for all states that differ only in who is who.
 *
 * It is the fingerprint of one of them, which is found from each in the same way. Names are given out anew in an order that depends on what is said of each, and not on
 * the name (Ip and Dill, *Better verification through symmetry*, Formal Methods in System Design 9, 1996). Who is not told apart by that may be exchangeable: the state stays
 * the same then, and their order does not matter. Else it counts what is said of them together with others, who are told apart by now; and if that does not help either,
 * each of them is put first in turn, and the least fingerprint counts, as in McKay, *Practical graph isomorphism* (Congressus Numerantium 30, 1981).
 *
 * @module
 */
import type { Permutation } from "../state/symmetric-names.ts"
import type { Facts } from "./fact-permutation.ts"
import { type Mention, Mentions } from "./name-occurrences.ts"

const mixed = (one: number, other: number): number => {
  const product = Math.imul(one ^ (other >>> 15) ^ 0x9e3779b1, other | 1)
  return product ^ (product >>> 13)
}

/** Finds the fingerprints of orbits, in the states of one layout. */
export class Orbits {
  /** The fingerprint that was found last. */
  lo = 0
  hi = 0

  readonly #mentions: Mentions
  readonly #kin: ReadonlyArray<ReadonlyArray<number>>
  /** The own fingerprint of the state that is looked at. */
  #rawLo = 0
  #rawHi = 0
  #isFound = false
  /** Per name: what is said of it, in two lanes, and how much of that is about others, too. Mostly the first tells all apart, and the rest is not known. */
  readonly #lo: Int32Array
  readonly #hi: Int32Array
  readonly #others: Int32Array
  #isWhole = false
  /** Per name: how many of its list come before it, and its place, where those who are not told apart keep their order. */
  #rank: Int32Array
  #next: Int32Array
  readonly #order: Permutation
  readonly #exchange: Permutation

  constructor(facts: Facts) {
    const count = facts.names.names.length
    this.#mentions = new Mentions(facts)
    this.#kin = [...new Set(facts.names.kin)]
    this.#lo = new Int32Array(count)
    this.#hi = new Int32Array(count)
    this.#others = new Int32Array(count)
    this.#rank = new Int32Array(count)
    this.#next = new Int32Array(count)
    this.#order = new Int32Array(count)
    this.#exchange = Int32Array.from(this.#order.keys())
  }

  /**
   * Finds the fingerprint for a state whose own is `(lo, hi)`.
   *
   * @param apart - per name, a number that it shares with those for which it may be exchanged; unless given, these are all of its list.
   */
  find(words: Int32Array, lo: number, hi: number, apart?: Int32Array): void {
    this.#rawLo = lo
    this.#rawHi = hi
    this.#isFound = false
    this.#mentions.look(words)
    this.#mentions.sum(0, this.#lo)
    this.#isWhole = false
    if (apart === undefined) this.#rank.fill(0)
    else this.#rank.set(apart)
    this.#tellApart()
    if (this.#tied() === undefined) this.#take()
    else this.#least(this.#mentions.all())
  }

  /** Ranks names by what is said of them; says whether that tells more of them apart than before. */
  #tellApart(): boolean {
    const next = this.#next
    const order = this.#order
    const rank = this.#rank
    let isFiner = false
    next.fill(0)
    for (const kin of this.#kin) {
      const first = kin[0] as number
      for (let name = first; name < first + kin.length; name++) {
        order[name] = first
        for (let other = first; other < name; other++) {
          const difference = this.#compare(other, name)
          if (difference > 0) {
            ;(next[other] as number)++
            ;(order[other] as number)++
          } else {
            if (difference < 0) (next[name] as number)++
            ;(order[name] as number)++
          }
        }
      }
    }
    for (let name = 0; name < rank.length; name++) if (next[name] !== rank[name]) isFiner = true
    this.#rank = next
    this.#next = rank
    return isFiner
  }

  #compare(one: number, other: number): number {
    const difference = (this.#rank[one] as number) - (this.#rank[other] as number)
    if (difference !== 0) return difference
    if (this.#lo[one] !== this.#lo[other]) return (this.#lo[one] as number) < (this.#lo[other] as number) ? -1 : 1
    if (!this.#isWhole) {
      this.#mentions.sum(1, this.#hi)
      this.#mentions.sum(2, this.#others)
      this.#isWhole = true
    }
    if (this.#hi[one] === this.#hi[other]) return 0
    return (this.#hi[one] as number) < (this.#hi[other] as number) ? -1 : 1
  }

  /** Some names that are not told apart, though it makes a difference in which order they are; nothing where there are none. */
  #tied(): ReadonlyArray<number> | undefined {
    const order = this.#order
    const rank = this.#rank
    for (const kin of this.#kin) {
      const start = kin[0] as number
      for (let name = start; name < start + kin.length; name++) {
        // Nobody before has the same rank.
        if (order[name] === start + (rank[name] as number)) continue
        let first = start
        while (rank[first] !== rank[name]) first++
        // What is said of each alone is the same.
        if (this.#others[name] === 0 && this.#others[first] === 0) continue
        if (!this.#isExchangeable(first, name)) return this.#ranked(kin, name)
      }
    }
    return undefined
  }

  /** Those of a list who have the same rank as one of them. */
  #ranked(kin: ReadonlyArray<number>, name: number): ReadonlyArray<number> {
    return kin.filter((other) => this.#rank[other] === this.#rank[name])
  }

  /** Tries all orders that may make a difference. */
  #least(mentions: ReadonlyArray<Mention>): void {
    do this.#countTogether(mentions)
    while (this.#tellApart())
    const tied = this.#tied()
    if (tied === undefined) return this.#take()
    const different = tied.filter((other, at) => !tied.slice(0, at).some((one) => this.#isExchangeable(one, other)))
    const before = this.#rank.slice()
    for (const first of different) {
      this.#rank.set(before)
      for (const other of tied) if (other !== first) (this.#rank[other] as number)++
      this.#least(mentions)
    }
  }

  /** Counts what is said of each name, and of whom it is mentioned with. */
  #countTogether(mentions: ReadonlyArray<Mention>): void {
    const rank = this.#rank
    for (const sums of [this.#lo, this.#hi, this.#others]) sums.fill(0)
    for (const { hi, lo, names } of mentions) {
      let allLo = 0
      let allHi = 0
      for (let index = 0; index < names.length; index++) {
        const place = names.length === 1 ? 0 : rank[names[index] as number] as number
        allLo += mixed(lo[index] as number, place)
        allHi += mixed(hi[index] as number, place)
      }
      for (let index = 0; index < names.length; index++) {
        const name = names[index] as number
        ;(this.#lo[name] as number) += mixed(lo[index] as number, allLo)
        ;(this.#hi[name] as number) += mixed(hi[index] as number, allHi)
        if (names.length > 1) (this.#others[name] as number)++
      }
    }
  }

  /** Whether the state stays the same when two names are exchanged. */
  #isExchangeable(one: number, other: number): boolean {
    const exchange = this.#exchange
    const mentions = this.#mentions
    exchange[one] = other
    exchange[other] = one
    mentions.move(exchange)
    exchange[one] = one
    exchange[other] = other
    return mentions.lo === 0 && mentions.hi === 0
  }

  /** Takes the fingerprint once names are in the order of their ranks, unless a lesser one was found. */
  #take(): void {
    this.#mentions.move(this.#order)
    const lo = this.#rawLo ^ this.#mentions.lo
    const hi = this.#rawHi ^ this.#mentions.hi
    if (this.#isFound && (lo > this.lo || (lo === this.lo && hi >= this.hi))) return
    this.lo = lo
    this.hi = hi
    this.#isFound = true
  }
}
