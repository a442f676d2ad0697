/**
 * Finds where symmetric names occur in a state, and computes two things from these occurrences. The *signature* of a
 * name is a hash of the places in which it occurs. The *delta* of a permutation is the change that it makes to the
 * state's fingerprint.
 *
 * A single word of a state vector takes far fewer values than there are states. So signatures and deltas are computed
 * and cached word by word. The cache key is called a *content*: it is the pair of a word's ID and its value.
 *
 * @module
 */
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { type Key, key } from "../state/fingerprint.ts"
import type { Layout } from "../state/layout.ts"
import type { Permutation } from "../state/symmetric-names.ts"
import { DELTA_CACHE, DENSE_IMAGES, MAX_PERMUTATION_CODE, SIGNATURE_CACHE } from "../thresholds.ts"
import type { FactPermutation } from "./fact-permutation.ts"

/** In `#numberOf`, marks a field and value that contain no symmetric name. */
const NEUTRAL = -1
/** In `#numberOf`, marks a field and value that have not been scanned for symmetric names yet. */
const UNKNOWN = 0
/** The estimated size of an {@link Occurrence} without its `dense` array, in bytes. */
const OCCURRENCE = 400
/** Each record of `#contents` describes one value of one state word. The word's ID is at this offset. */
const WORD_ID = 0
/** The offset of the state word's value, within a record of `#contents`. */
const WORD_VALUE = 1
/** In a record of `#contents`, the sums start at this offset. Each kind of {@link Sum} has one integer per name. */
const HEAD = 2

/** Tells `sum` to add up, for each name, the low 32 bits of the hashes of the places in which it occurs. */
export const SUM_LO = 0
/** Tells `sum` to add up, for each name, the high 32 bits of the hashes of the places in which it occurs. */
export const SUM_HI = 1
/** Tells `sum` to count, for each name, the fields in which it occurs together with other names. */
export const SUM_SHARED = 2
type Sum = typeof SUM_LO | typeof SUM_HI | typeof SUM_SHARED
const SUMS = 3
/** Each entry of the cache `#deltas` belongs to a record of `#contents`. The record's index is at this offset. */
const DELTA_CONTENT = 0
/** The offset, within an entry of `#deltas`, of the integer that encodes the permutation. */
const DELTA_CODE = 1
/** The offset, within an entry of `#deltas`, of the low 32 bits of the change to the fingerprint. */
const DELTA_LO = 2
/** The offset, within an entry of `#deltas`, of the high 32 bits of the change to the fingerprint. */
const DELTA_HI = 3
/** The length of an entry of the delta cache. */
const DELTA = 4

/** In an entry of `Occurrence.dense`, the word at this offset is 1 once the entry has been filled. */
const DENSE_FILLED = 0
/** The offset, within an entry of `Occurrence.dense`, of the low 32 bits of the change to the fingerprint. */
const DENSE_LO = 1
/** The offset, within an entry of `Occurrence.dense`, of the high 32 bits of the change to the fingerprint. */
const DENSE_HI = 2
/** The length of an entry of `Occurrence.dense`. */
const DENSE = 3

/** Describes the symmetric names in a field that holds one particular value. `number` is that value's ID. */
export interface Occurrence {
  readonly field: number
  readonly number: number
  readonly names: ReadonlyArray<number>
  /** For each of `names`, the low 32 bits of its signature: a hash of where the name occurs in this field and value. */
  readonly lo: ReadonlyArray<number>
  /** For each of `names`, the high 32 bits of the hash of where the name occurs in this field and value. */
  readonly hi: ReadonlyArray<number>
  /**
   * Caches how the fingerprint changes when `names` are permuted. The images of the names form the digits of the index.
   * Absent if the array would need more than `DENSE_IMAGES` entries.
   */
  readonly dense: Int32Array | undefined
  /** Caches fingerprint changes if `dense` is absent. A key lists the images of `names`, such as `"2,0"`. */
  readonly sparse: Map<string, readonly [lo: number, hi: number]>
}

const mix = (one: number, other: number): number => {
  const product = Math.imul(one ^ Math.imul(other, 0x85ebca6b), 0x9e3779b1)
  return product ^ (product >>> 15)
}

/** Finds the occurrences of names in the states of one layout. */
export class NameOccurrences {
  /** The low 32 bits of the result of the last call of {@link delta}. */
  lo = 0
  /** The high 32 bits of the result of the last call of {@link delta}. */
  hi = 0

  readonly #layout: Layout
  readonly #facts: FactPermutation
  readonly #groups: ReadonlyArray<ReadonlyArray<number>>
  readonly #count: number
  /** For each name, the index of the first name of its symmetry group. */
  readonly #firsts: Int32Array
  /** For each name, the size of its symmetry group. */
  readonly #sizes: Int32Array
  /**
   * Maps a field and its value to an index into `#occurrences`, or to {@link NEUTRAL} or {@link UNKNOWN}. The key is
   * `keyBase[field]` plus the value's ID.
   */
  #numberOf = new Int32Array(1_024)
  readonly #occurrences: Array<Occurrence | undefined> = [undefined]
  readonly #hashes = new Map<string, Key>()

  /** For each word of a vector, the fields in it that hold the value of a variable. */
  #values: ReadonlyArray<ReadonlyArray<number>> = []
  /** For each word of a vector, the mask of the bits that belong to elements of sets and bags. */
  #elements = new Int32Array(0)
  /** Finds the field of a set or bag element from one of its bits in the vector. The index is `32 * word + bit`. */
  #fieldAt = new Int32Array(0)
  #isElement = new Uint8Array(0)
  #settled = -1
  /**
   * Gives each word of the vector an ID, for use in cache keys. When a variable's field enters or leaves a word, the
   * word gets a new ID, which invalidates its cache entries. A new set element needs no new ID, because its bits are 0
   * in all cached values.
   */
  #wordIds = new Int32Array(0)
  #lastWordId = 0

  /** A copy of the loaded state's vector. */
  #words = new Int32Array(0)
  /**
   * For each word of the loaded state, the index of its record in `#contents`. The index is 0 if the word holds only
   * absent set elements.
   */
  #numbers = new Int32Array(0)
  /**
   * Finds a record of `#contents` by a word's ID and value. This hash table uses linear probing, and is never more than
   * half full.
   */
  #table = new Int32Array(0)
  /**
   * Caches the results of {@link sum} for single words of a packed state. It has one record for each value that a word
   * has had. {@link WORD_ID}, {@link WORD_VALUE} and {@link HEAD} are the offsets within a record.
   */
  #contents: Int32Array<ArrayBuffer>
  readonly #recordLength: number
  #lastContent = 0
  /**
   * A direct-mapped cache. Given a permutation and the value of one state word, it holds the change to the fingerprint.
   * Absent if there are too many names to encode a permutation as one small integer.
   */
  readonly #deltas: Int32Array | undefined

  constructor(facts: FactPermutation) {
    const { memory } = facts.layout
    this.#facts = facts
    this.#layout = facts.layout
    this.#groups = [...new Set(facts.names.group)]
    this.#count = facts.names.names.length
    this.#firsts = Int32Array.from(facts.names.group, ([first]) => first)
    this.#sizes = Int32Array.from(facts.names.group, ({ length }) => length)
    this.#recordLength = HEAD + SUMS * this.#count
    this.#contents = memory.words(64 * this.#recordLength)
    // The cache needs each permutation encoded as a small integer. The code has one digit per name, and the digit's
    // radix is the size of the name's symmetry group.
    if (this.#groups.reduce((codes, { length }) => codes * length ** length, 1) < MAX_PERMUTATION_CODE) {
      this.#deltas = memory.words(DELTA_CACHE * DELTA)
    }
  }

  load(words: Int32Array): void {
    if (this.#settled !== this.#layout.settled) this.#index()
    if (this.#lastContent > SIGNATURE_CACHE) this.#resetCache()
    const before = this.#words
    const numbers = this.#numbers
    for (let at = 0; at < words.length; at++) {
      const content = words[at]
      // Skip unchanged words. Consecutive states are mostly siblings, and differ in only a few words.
      if (before[at] === content) continue
      before[at] = content
      numbers[at] = this.#numberOfContent(at, content)
    }
  }

  /**
   * Fills `sums` with one total per name, over all fields of the loaded state. `kind` selects what is added up.
   * Addition is commutative, so the order of the fields does not matter.
   */
  sum(kind: Sum, sums: Int32Array): void {
    const contents = this.#contents
    const numbers = this.#numbers
    const count = sums.length
    const from = HEAD + kind * count
    sums.fill(0)
    for (let at = 0; at < numbers.length; at++) {
      const number = numbers[at]
      if (number === 0) continue
      const first = this.#recordLength * number + from
      for (let name = 0; name < count; name++) sums[name] += contents[first + name]
    }
  }

  /** Computes how a permutation changes the loaded state's fingerprint. The XOR difference is left in `lo` and `hi`. */
  delta(permutation: Permutation): void {
    this.lo = this.hi = 0
    let code = 0
    let isMoved = false
    for (let name = 0; name < permutation.length; name++) {
      const image = permutation[name]
      code = Math.imul(code, this.#sizes[name]) + image - this.#firsts[name]
      if (image !== name) isMoved = true
    }
    // The identity permutation leaves the fingerprint unchanged.
    if (!isMoved) return
    const deltas = this.#deltas
    const numbers = this.#numbers
    if (deltas === undefined) return this.#addDeltas(this.all(), permutation)
    let lo = 0
    let hi = 0
    for (let at = 0; at < numbers.length; at++) {
      const number = numbers[at]
      if (number === 0) continue
      const place = DELTA * (mix(code, number) & (DELTA_CACHE - 1))
      if (deltas[place + DELTA_CONTENT] !== number || deltas[place + DELTA_CODE] !== code) {
        this.lo = this.hi = 0
        this.#addDeltas(this.#collectWord(at, this.#words[at], []), permutation)
        deltas[place + DELTA_CONTENT] = number
        deltas[place + DELTA_CODE] = code
        deltas[place + DELTA_LO] = this.lo
        deltas[place + DELTA_HI] = this.hi
      }
      lo ^= deltas[place + DELTA_LO]
      hi ^= deltas[place + DELTA_HI]
    }
    this.lo = lo
    this.hi = hi
  }

  /** Lists the fields of the loaded state that contain symmetric names, with their values. */
  all(): ReadonlyArray<Occurrence> {
    const all: Array<Occurrence> = []
    for (let at = 0; at < this.#words.length; at++) this.#collectWord(at, this.#words[at], all)
    return all
  }

  /** Returns the index of the record in `#contents` for this word and value, adding the record if it is new. */
  #numberOfContent(word: number, content: number): number {
    // A zero word can be skipped only if it holds nothing but set elements, for which 0 means "absent". For a variable,
    // 0 is the ID of a value, and that value may contain names.
    if (content === 0 && this.#values[word].length === 0) return 0
    const length = this.#recordLength
    const wordId = this.#wordIds[word]
    const table = this.#table
    const mask = table.length - 1
    let place = mix(content, wordId) & mask
    for (; table[place] !== 0; place = (place + 1) & mask) {
      const at = length * table[place]
      if (this.#contents[at + WORD_VALUE] === content && this.#contents[at + WORD_ID] === wordId) return table[place]
    }
    return table[place] = this.#add(word, content)
  }

  /**
   * Hashes where each name occurs in a new value of a state word. Appends the hashes to the cache `#contents`, and
   * returns their index there.
   */
  #add(word: number, content: number): number {
    const occurrences = this.#collectWord(word, content, [])
    const number = ++this.#lastContent
    assertInvariant(2 * number <= this.#table.length, "the table of contents is at most half full")
    const at = this.#recordLength * number
    const contents = this.#contents = this.#layout.memory.grown(this.#contents, at + this.#recordLength)
    contents.fill(0, at, at + this.#recordLength)
    contents[at + WORD_ID] = this.#wordIds[word]
    contents[at + WORD_VALUE] = content
    for (const { hi, lo, names } of occurrences) {
      names.forEach((name, index) => {
        const of = at + HEAD + name
        contents[of + SUM_LO * this.#count] += lo[index]
        contents[of + SUM_HI * this.#count] += hi[index]
        if (names.length > 1) contents[of + SUM_SHARED * this.#count]++
      })
    }
    return number
  }

  /** Empties `#contents` and `#deltas`, and forgets the loaded state. */
  #resetCache(): void {
    const { memory, stride } = this.#layout
    // The table must stay at most half full. Allow extra room: only `load` enforces `SIGNATURE_CACHE`, so the number of
    // entries can overshoot it.
    const room = 2 ** Math.ceil(Math.log2(2 * (SIGNATURE_CACHE + 3 * stride)))
    if (room > this.#table.length) {
      memory.free(this.#table)
      this.#table = memory.words(room)
    } else this.#table.fill(0)
    this.#lastContent = 0
    // Clear `#deltas` too. Its entries refer to records of `#contents` by index, and those indices will be reused.
    this.#deltas?.fill(0)
    this.#clear()
  }

  /** Loads the all-zero vector, so that `load` can compare the next state with it. */
  #clear(): void {
    this.#words = new Int32Array(this.#layout.stride)
    this.#numbers = this.#words.map((content, at) => this.#numberOfContent(at, content))
  }

  /** Finds the symmetric names in word `at` of a vector, whose value is `content`. Appends them to `occurrences`. */
  #collectWord(at: number, content: number, occurrences: Array<Occurrence>): ReadonlyArray<Occurrence> {
    const { mask, shift } = this.#layout
    for (const field of this.#values[at]) this.#collectField(field, content, occurrences)
    for (let rest = content & this.#elements[at]; rest !== 0;) {
      const field = this.#fieldAt[32 * at + 31 - Math.clz32(rest)]
      this.#collectField(field, content, occurrences)
      rest &= ~(mask[field] << shift[field])
    }
    return occurrences
  }

  /**
   * Reads a field from the state word `content`. If the field or its value contains symmetric names, this appends an
   * entry to `occurrences`. Absent set elements are skipped.
   */
  #collectField(field: number, content: number, occurrences: Array<Occurrence>): void {
    const { keyBase, mask, shift } = this.#layout
    const number = (content >>> shift[field]) & mask[field]
    if (number === 0 && this.#isElement[field] === 1) return
    const at = keyBase[field] + number
    const known = at < this.#numberOf.length ? this.#numberOf[at] : UNKNOWN
    if (known === NEUTRAL) return
    const one = known === UNKNOWN ? this.#occurrenceOf(at, field, number) : this.#occurrences[known]
    if (one !== undefined) occurrences.push(one)
  }

  /** Finds and caches the symmetric names in a field and its value. Returns undefined if there are none. */
  #occurrenceOf(at: number, field: number, number: number): Occurrence | undefined {
    if (at >= this.#numberOf.length) {
      const longer = new Int32Array(2 * at)
      longer.set(this.#numberOf)
      this.#numberOf = longer
    }
    const names = this.#facts.namesInFact(field, number)
    if (names.length === 0) {
      this.#numberOf[at] = NEUTRAL
      return undefined
    }
    const keys = names.map((name) => this.#hash(this.#facts.signature(name, field, number)))
    const codes = this.#count ** names.length
    this.#layout.memory.take(OCCURRENCE + (codes > DENSE_IMAGES ? 0 : 4 * DENSE * codes))
    const occurrence: Occurrence = {
      field,
      number,
      names,
      lo: keys.map(([lo]) => lo),
      hi: keys.map(([, hi]) => hi),
      dense: codes > DENSE_IMAGES ? undefined : new Int32Array(DENSE * codes),
      sparse: new Map(),
    }
    this.#numberOf[at] = this.#occurrences.push(occurrence) - 1
    return occurrence
  }

  /** Hashes a signature. The hashes are cached, because the same signatures recur in every permutation of a value. */
  #hash(signature: string): Key {
    const known = this.#hashes.get(signature)
    if (known !== undefined) return known
    this.#layout.memory.entry(this.#hashes, 2 * signature.length)
    const hash = key(0, [], signature)
    this.#hashes.set(signature, hash)
    return hash
  }

  /** Rebuilds the index of fields after the layout has grown or moved. */
  #index(): void {
    const { fieldCount, mask, settled, shift, stride, word } = this.#layout
    const before = this.#values
    const values = Array.from({ length: stride }, (): Array<number> => [])
    const constants: Array<number> = []
    this.#elements = new Int32Array(stride)
    this.#fieldAt = new Int32Array(32 * stride)
    this.#isElement = new Uint8Array(fieldCount)
    for (let field = 0; field < fieldCount; field++) {
      const [at, bits] = [word[field], mask[field]]
      if (this.#layout.isValue(field)) (bits === 0 ? constants : values[at])?.push(field)
      else if (bits !== 0) {
        this.#isElement[field] = 1
        this.#elements[at] |= bits << shift[field]
        this.#layout.indexBits(field, this.#fieldAt)
      }
    }
    this.#values = values
    // A field with only one possible value has no bits, and is the same in every state. If every permutation maps these
    // constant fields onto each other, they cannot tell names apart, so ignore them.
    const occurrences: Array<Occurrence> = []
    for (const field of constants) this.#collectField(field, 0, occurrences)
    if (!this.#isSymmetric(occurrences)) { for (const field of constants) values[word[field]]?.push(field) }
    this.#wordIds = Int32Array.from(
      values,
      (fields, at) => isSameValue(fields, before[at]) ? this.#wordIds[at] : ++this.#lastWordId,
    )
    this.#settled = settled
    if (this.#table.length < 2 * (SIGNATURE_CACHE + 3 * stride)) this.#resetCache()
    else this.#clear()
  }

  /**
   * Whether every permutation maps this set of occurrences to itself. It suffices to test the swaps of adjacent names,
   * since these generate all permutations.
   */
  #isSymmetric(occurrences: ReadonlyArray<Occurrence>): boolean {
    return this.#groups.every((group) =>
      group.slice(1).every((name, before) => {
        const permutation = Int32Array.from({ length: this.#count }, (_, name) => name)
        permutation[name] = group[before]
        permutation[group[before]] = name
        this.lo = this.hi = 0
        this.#addDeltas(occurrences, permutation)
        return this.lo === 0 && this.hi === 0
      })
    )
  }

  #addDeltas(all: ReadonlyArray<Occurrence>, permutation: Permutation): void {
    for (let at = 0; at < all.length; at++) {
      const occurrence = all[at]
      const { dense, names } = occurrence
      if (dense === undefined) {
        const [lo, hi] = this.#deltaOf(occurrence, permutation, -1)
        this.lo ^= lo
        this.hi ^= hi
        continue
      }
      let code = 0
      for (let index = 0; index < names.length; index++) {
        code = this.#count * code + permutation[names[index]]
      }
      if (dense[DENSE * code + DENSE_FILLED] === 0) this.#deltaOf(occurrence, permutation, code)
      this.lo ^= dense[DENSE * code + DENSE_LO]
      this.hi ^= dense[DENSE * code + DENSE_HI]
    }
  }

  /** Computes how the fingerprint changes when the names in one field and its value are permuted, and caches that. */
  #deltaOf(
    { dense, field, sparse, names, number }: Occurrence,
    permutation: Permutation,
    code: number,
  ): readonly [lo: number, hi: number] {
    const images = dense === undefined ? names.map((name) => permutation[name]).join() : ""
    const known = dense === undefined ? sparse.get(images) : undefined
    if (known !== undefined) return known
    const { keyBase, keyHi, keyLo } = this.#layout
    const at = keyBase[field] + number
    const [lo, hi] = this.#facts.key(field, number, permutation)
    const found = [lo ^ keyLo[at], hi ^ keyHi[at]] as const
    if (dense === undefined) sparse.set(images, found)
    else dense.set([1, ...found], DENSE * code)
    return found
  }
}
