/**
 * The visited set of the linearizability search: pairs of a set of linearized operations and an object state.
 *
 * @module
 */

/** The word offsets in a record. `PREVIOUS` chains the records that differ only in their pending operations. */
const [HASH, STATE, LOW, HIGH, PREVIOUS, WORDS] = [0, 1, 2, 3, 4, 5]

/**
 * Bit sets of linearized operations, each with a state. Completed operations have the first bits, in invocation order,
 * so that only a few words are neither full nor empty. Pending operations, which are optional, start at a new word.
 */
export class Configurations {
  readonly #bits: Int32Array
  /** The number of words used for completed operations. */
  readonly #completedWords: number
  /** The Zobrist key of each bit. */
  readonly #zobristKeys: Int32Array
  #hash = 0
  /** All words before this index are full. */
  low = 0
  /** The words of completed operations are empty from this index on. */
  high = 0

  #records = new Int32Array(1 << 8)
  #length = 1
  /** An open-addressing hash table that holds the newest record of each chain. */
  #table = new Int32Array(1 << 5)
  #count = 0

  constructor(completed: number, pending: number) {
    this.#completedWords = Math.ceil(completed / 32)
    this.#bits = new Int32Array(this.#completedWords + Math.ceil(pending / 32))
    this.#zobristKeys = new Int32Array(32 * this.#completedWords)
    // A fixed seed keeps the search deterministic (Marsaglia, *Xorshift RNGs*, 2003).
    let random = 0x9e3779b9
    for (let bit = 0; bit < completed; bit++) {
      random ^= random << 13
      random ^= random >>> 17
      random ^= random << 5
      this.#zobristKeys[bit] = random
    }
  }

  /** The memory used, in bytes. */
  get bytes(): number {
    return this.#records.byteLength + this.#table.byteLength
  }

  /** The bit of an operation, by its index among the completed or the pending operations. */
  bitOf(index: number, isCompleted: boolean): number {
    return isCompleted ? index : 32 * this.#completedWords + index
  }

  /** Marks an operation as linearized, or undoes that. */
  flip(bit: number): void {
    const word = bit >>> 5
    this.#bits[word] ^= 1 << (bit & 31)
    // Pending operations stay out of the hash, so that the records which may subsume one another share a chain.
    if (word >= this.#completedWords) return
    this.#hash ^= this.#zobristKeys[bit]
    if (word >= this.high) this.high = word + 1
    while (this.low < this.#completedWords && this.#bits[this.low] === -1) this.low++
  }

  /**
   * Records the current configuration. Returns false if it was visited, or is subsumed by one that has linearized fewer
   * pending operations.
   */
  isNew(state: number): boolean {
    const { high, low } = this
    const hash = Math.imul(state + 1, 0x85ebca6b) ^ this.#hash
    const mask = this.#table.length - 1
    let slot = (hash ^ hash >>> 15) & mask
    let last = this.#table[slot]
    while (last !== 0 && !this.#isSame(last, hash, state)) last = this.#table[slot = slot + 1 & mask]
    for (let at = last; at !== 0; at = this.#records[at + PREVIOUS]) if (this.#isSubsumedBy(at)) return false
    const at = this.#length
    this.#length += WORDS + high - low + this.#bits.length - this.#completedWords
    if (this.#length > this.#records.length) {
      const records = new Int32Array(2 * this.#length)
      records.set(this.#records)
      this.#records = records
    }
    const records = this.#records
    records[at + HASH] = hash
    records[at + STATE] = state
    records[at + LOW] = low
    records[at + HIGH] = high
    records[at + PREVIOUS] = last
    let to = at + WORDS
    for (let word = low; word < high; word++) records[to++] = this.#bits[word]
    for (let word = this.#completedWords; word < this.#bits.length; word++) records[to++] = this.#bits[word]
    this.#table[slot] = at
    if (last === 0 && 2 * ++this.#count > this.#table.length) this.#grow()
    return true
  }

  #isSame(at: number, hash: number, state: number): boolean {
    const records = this.#records
    if (records[at + HASH] !== hash || records[at + STATE] !== state) return false
    if (records[at + LOW] !== this.low || records[at + HIGH] !== this.high) return false
    for (let word = this.low, of = at + WORDS; word < this.high; word++) {
      if (records[of++] !== this.#bits[word]) return false
    }
    return true
  }

  #isSubsumedBy(at: number): boolean {
    for (let word = this.#completedWords, of = at + WORDS + this.high - this.low; word < this.#bits.length; word++) {
      if ((this.#records[of++] & ~this.#bits[word]) !== 0) return false
    }
    return true
  }

  #grow(): void {
    const old = this.#table
    const table = new Int32Array(2 * old.length)
    const mask = table.length - 1
    for (const last of old) {
      if (last === 0) continue
      const hash = this.#records[last + HASH]
      let slot = (hash ^ hash >>> 15) & mask
      while (table[slot] !== 0) slot = slot + 1 & mask
      table[slot] = last
    }
    this.#table = table
  }
}
