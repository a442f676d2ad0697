/**
 * Mentions: what a state says of names, and by how much its fingerprint differs once names are given out anew.
 *
 * A word of a vector has few contents, compared with the number of states. So both are looked up word by word: each content has a number, under which it is kept.
 *
 * @module
 */
import { key } from "../state/fingerprint.ts"
import type { Layout } from "../state/layout.ts"
import type { Permutation } from "../state/symmetric-names.ts"
import { MOVED_CONTENTS, SUMMED_CONTENTS } from "../thresholds.ts"
import type { Facts } from "./fact-permutation.ts"

/** A fact that mentions no name, and one that nobody has looked at. */
const NEUTRAL = -1
const UNKNOWN = 0
/** Of a fact, so many ways to give names out anew are kept in an array. */
const FEW_WAYS = 1_024
/** What is kept of a fact besides that, in bytes. */
const MENTION = 400
/** There are less than so many ways to give out the names of a group if each way has a number. */
const NUMBERED = 2 ** 31
/** What is kept of a content: the word and the content itself, and then for each name three numbers, of which those of one kind lie together. */
const HEAD = 2
/** By how much a fingerprint differs is kept with the number of the content and that of the way to give names out, in two lanes. */
const MOVED = 4

/** Something that a state says of some names. */
export interface Mention {
  readonly field: number
  readonly number: number
  readonly names: ReadonlyArray<number>
  /** Per name, 64 bits for what is said of it. */
  readonly lo: ReadonlyArray<number>
  readonly hi: ReadonlyArray<number>
  /** By how much the fingerprint differs, by what the names become: whether that is known, and both lanes. */
  readonly few: Int32Array | undefined
  readonly many: Map<string, readonly [lo: number, hi: number]>
}

const mixed = (one: number, other: number): number => {
  const product = Math.imul(one ^ Math.imul(other, 0x85ebca6b), 0x9e3779b1)
  return product ^ (product >>> 15)
}

/** Looks up what the states of one layout say of names. */
export class Mentions {
  /** By how much a fingerprint differs once names are given out anew, as it was asked for last. */
  lo = 0
  hi = 0

  readonly #layout: Layout
  readonly #facts: Facts
  readonly #kin: ReadonlyArray<ReadonlyArray<number>>
  readonly #count: number
  /** Per name: the first of its list, and how many there are. */
  readonly #firsts: Int32Array
  readonly #sizes: Int32Array
  /** By the place of its key: the number of a fact, {@link NEUTRAL} or {@link UNKNOWN}. */
  #numberOf = new Int32Array(1_024)
  readonly #known: Array<Mention | undefined> = [undefined]

  /** Per word: the fields of values, and the bits of elements; per bit, its field. */
  #values: ReadonlyArray<ReadonlyArray<number>> = []
  #elements = new Int32Array(0)
  #fieldAt = new Int32Array(0)
  #isElement = new Uint8Array(0)
  #settled = -1
  /** Per word: a name that it has as long as the same values lie there. A content says the same then, whatever else is new. */
  #named = new Int32Array(0)
  #names = 0

  /** The state that is looked at, and the numbers of its contents. Where there are only elements, and none of them is there, that is 0. */
  #words = new Int32Array(0)
  #numbers = new Int32Array(0)
  /** By a hash of the word's name and the content: the number. */
  #table = new Int32Array(0)
  /** By number: what {@link HEAD} says. */
  #contents: Int32Array<ArrayBuffer>
  readonly #length: number
  #last = 0
  /** By a hash of two numbers: what {@link MOVED} says. Absent where there are too many ways. */
  readonly #moved: Int32Array | undefined

  constructor(facts: Facts) {
    const { memory } = facts.layout
    this.#facts = facts
    this.#layout = facts.layout
    this.#kin = [...new Set(facts.names.kin)]
    this.#count = facts.names.names.length
    this.#firsts = Int32Array.from(facts.names.kin, ([first]) => first as number)
    this.#sizes = Int32Array.from(facts.names.kin, ({ length }) => length)
    this.#length = HEAD + 3 * this.#count
    this.#contents = memory.words(64 * this.#length)
    if (this.#kin.reduce((ways, { length }) => ways * length ** length, 1) < NUMBERED) {
      this.#moved = memory.words(MOVED_CONTENTS * MOVED)
    }
  }

  /** Looks at a state from now on. */
  look(words: Int32Array): void {
    if (this.#settled !== this.#layout.settled) this.#index()
    if (this.#last > SUMMED_CONTENTS) this.#forget()
    const before = this.#words
    const numbers = this.#numbers
    for (let at = 0; at < words.length; at++) {
      const content = words[at] as number
      if (before[at] === content) continue
      before[at] = content
      numbers[at] = this.#numberOfContent(at, content)
    }
  }

  /** Adds up what the state says of each name: one of the two lanes of that, or how much of it is about others, too. */
  sum(kind: 0 | 1 | 2, sums: Int32Array): void {
    const contents = this.#contents
    const numbers = this.#numbers
    const count = sums.length
    const from = HEAD + kind * count
    sums.fill(0)
    for (let at = 0; at < numbers.length; at++) {
      const number = numbers[at] as number
      if (number === 0) continue
      const first = this.#length * number + from
      for (let name = 0; name < count; name++) (sums[name] as number) += contents[first + name] as number
    }
  }

  /** Finds out by how much the fingerprint of the state differs once names are given out anew. */
  move(to: Permutation): void {
    this.lo = this.hi = 0
    let way = 0
    let isMoved = false
    for (let name = 0; name < to.length; name++) {
      const becomes = to[name] as number
      way = Math.imul(way, this.#sizes[name] as number) + becomes - (this.#firsts[name] as number)
      if (becomes !== name) isMoved = true
    }
    if (!isMoved) return
    const moved = this.#moved
    const numbers = this.#numbers
    if (moved === undefined) return this.#moveAll(this.all(), to)
    let lo = 0
    let hi = 0
    for (let at = 0; at < numbers.length; at++) {
      const number = numbers[at] as number
      if (number === 0) continue
      const place = MOVED * (mixed(way, number) & (MOVED_CONTENTS - 1))
      if (moved[place] !== number || moved[place + 1] !== way) {
        this.lo = this.hi = 0
        this.#moveAll(this.#at(at, this.#words[at] as number, []), to)
        moved[place] = number
        moved[place + 1] = way
        moved[place + 2] = this.lo
        moved[place + 3] = this.hi
      }
      lo ^= moved[place + 2] as number
      hi ^= moved[place + 3] as number
    }
    this.lo = lo
    this.hi = hi
  }

  /** All that the state says of names. */
  all(): ReadonlyArray<Mention> {
    const all: Array<Mention> = []
    for (let at = 0; at < this.#words.length; at++) this.#at(at, this.#words[at] as number, all)
    return all
  }

  /** The number of a content of a word; it gets one if it is new. */
  #numberOfContent(word: number, content: number): number {
    if (content === 0 && (this.#values[word] as ReadonlyArray<number>).length === 0) return 0
    const length = this.#length
    const name = this.#named[word] as number
    const table = this.#table
    const mask = table.length - 1
    let place = mixed(content, name) & mask
    for (; table[place] !== 0; place = (place + 1) & mask) {
      const at = length * (table[place] as number)
      if (this.#contents[at + 1] === content && this.#contents[at] === name) return table[place] as number
    }
    return table[place] = this.#add(word, content)
  }

  /** Gives a content a number, and adds up what it says. */
  #add(word: number, content: number): number {
    const mentions = this.#at(word, content, [])
    const number = ++this.#last
    const at = this.#length * number
    const contents = this.#contents = this.#layout.memory.grown(this.#contents, at + this.#length)
    contents.fill(0, at, at + this.#length)
    contents[at] = this.#named[word] as number
    contents[at + 1] = content
    for (const { hi, lo, names } of mentions) {
      names.forEach((name, index) => {
        const of = at + HEAD + name
        ;(contents[of] as number) += lo[index] as number
        ;(contents[of + this.#count] as number) += hi[index] as number
        if (names.length > 1) (contents[of + 2 * this.#count] as number)++
      })
    }
    return number
  }

  /** Begins anew to number contents, for which there is room then; the state that is looked at has nothing. */
  #forget(): void {
    const { memory, stride } = this.#layout
    // There are at most so many more until it is looked again whether there is room.
    const room = 2 ** Math.ceil(Math.log2(2 * (SUMMED_CONTENTS + 3 * stride)))
    if (room > this.#table.length) {
      memory.free(this.#table)
      this.#table = memory.words(room)
    } else this.#table.fill(0)
    this.#last = 0
    this.#moved?.fill(0)
    this.#clear()
  }

  #clear(): void {
    this.#words = new Int32Array(this.#layout.stride)
    this.#numbers = this.#words.map((content, at) => this.#numberOfContent(at, content))
  }

  /** Adds all that a word says of names. */
  #at(at: number, content: number, said: Array<Mention>): ReadonlyArray<Mention> {
    const { mask, shift } = this.#layout
    for (const field of this.#values[at] as ReadonlyArray<number>) this.#hear(field, content, said)
    for (let rest = content & (this.#elements[at] as number); rest !== 0;) {
      const field = this.#fieldAt[32 * at + 31 - Math.clz32(rest)] as number
      this.#hear(field, content, said)
      rest &= ~((mask[field] as number) << (shift[field] as number))
    }
    return said
  }

  /** Adds what a field says by its number in a word, if that is of names. An element that is not there says nothing. */
  #hear(field: number, content: number, said: Array<Mention>): void {
    const { keyBase, mask, shift } = this.#layout
    const number = (content >>> (shift[field] as number)) & (mask[field] as number)
    if (number === 0 && this.#isElement[field] === 1) return
    const at = (keyBase[field] as number) + number
    const known = at < this.#numberOf.length ? this.#numberOf[at] as number : UNKNOWN
    if (known === NEUTRAL) return
    const one = known === UNKNOWN ? this.#look(at, field, number) : this.#known[known]
    if (one !== undefined) said.push(one)
  }

  /** What a field says by a number, if it mentions names. */
  #look(at: number, field: number, number: number): Mention | undefined {
    if (at >= this.#numberOf.length) {
      const longer = new Int32Array(2 * at)
      longer.set(this.#numberOf)
      this.#numberOf = longer
    }
    const names = this.#facts.about(field, number)
    if (names.length === 0) {
      this.#numberOf[at] = NEUTRAL
      return undefined
    }
    const keys = names.map((name) => key(0, [], this.#facts.saidOf(name, field, number)))
    const ways = this.#count ** names.length
    this.#layout.memory.take(MENTION + (ways > FEW_WAYS ? 0 : 12 * ways))
    const mention: Mention = {
      field,
      number,
      names,
      lo: keys.map(([lo]) => lo),
      hi: keys.map(([, hi]) => hi),
      few: ways > FEW_WAYS ? undefined : new Int32Array(3 * ways),
      many: new Map(),
    }
    this.#numberOf[at] = this.#known.push(mention) - 1
    return mention
  }

  /** Lists the fields anew, when there are more or they have moved. */
  #index(): void {
    const { fieldCount, mask, settled, shift, slotOf, stride, valueField, word } = this.#layout
    const before = this.#values
    const values = Array.from({ length: stride }, (): Array<number> => [])
    const constants: Array<number> = []
    this.#elements = new Int32Array(stride)
    this.#fieldAt = new Int32Array(32 * stride)
    this.#isElement = new Uint8Array(fieldCount)
    for (let field = 0; field < fieldCount; field++) {
      const [at, bits] = [word[field] as number, mask[field] as number]
      if ((valueField[slotOf[field] as number] as number) >= 0) (bits === 0 ? constants : values[at])?.push(field)
      else if (bits !== 0) {
        this.#isElement[field] = 1
        ;(this.#elements[at] as number) |= bits << (shift[field] as number)
        this.#fieldAt.fill(
          field,
          32 * at + (shift[field] as number),
          32 * at + (shift[field] as number) + 32 - Math.clz32(bits),
        )
      }
    }
    this.#values = values
    // What every state says is looked at only if it makes a difference who is who.
    const said: Array<Mention> = []
    for (const field of constants) this.#hear(field, 0, said)
    if (!this.#isSymmetric(said)) { for (const field of constants) values[word[field] as number]?.push(field) }
    this.#named = Int32Array.from(values, (fields, at) => {
      const isSame = before[at]?.length === fields.length &&
        fields.every((field, index) => field === before[at]?.[index])
      return isSame ? this.#named[at] as number : ++this.#names
    })
    this.#settled = settled
    if (this.#table.length < 2 * (SUMMED_CONTENTS + 3 * stride)) this.#forget()
    else this.#clear()
  }

  /** Whether this stays the same whoever is exchanged. */
  #isSymmetric(said: ReadonlyArray<Mention>): boolean {
    return this.#kin.every((kin) =>
      kin.slice(1).every((name, before) => {
        const to = Int32Array.from({ length: this.#count }, (_, name) => name)
        to[name] = kin[before] as number
        to[kin[before] as number] = name
        this.lo = this.hi = 0
        this.#moveAll(said, to)
        return this.lo === 0 && this.hi === 0
      })
    )
  }

  #moveAll(all: ReadonlyArray<Mention>, to: Permutation): void {
    for (let at = 0; at < all.length; at++) {
      const mention = all[at] as Mention
      const { few, names } = mention
      if (few === undefined) {
        const [lo, hi] = this.#movedBy(mention, to, -1)
        this.lo ^= lo
        this.hi ^= hi
        continue
      }
      let way = 0
      for (let index = 0; index < names.length; index++) {
        way = this.#count * way + (to[names[index] as number] as number)
      }
      if (few[3 * way] === 0) this.#movedBy(mention, to, way)
      this.lo ^= few[3 * way + 1] as number
      this.hi ^= few[3 * way + 2] as number
    }
  }

  /** By how much the fingerprint differs once names are given out anew in a fact. */
  #movedBy(
    { few, field, many, names, number }: Mention,
    to: Permutation,
    way: number,
  ): readonly [lo: number, hi: number] {
    const name = few === undefined ? names.map((name) => to[name]).join() : ""
    const known = few === undefined ? many.get(name) : undefined
    if (known !== undefined) return known
    const { keyBase, keyHi, keyLo } = this.#layout
    const at = (keyBase[field] as number) + number
    const [lo, hi] = this.#facts.key(field, number, to)
    const found = [lo ^ (keyLo[at] as number), hi ^ (keyHi[at] as number)] as const
    if (few === undefined) many.set(name, found)
    else few.set([1, ...found], 3 * way)
    return found
  }
}
