/**
 * A lossy, direct-mapped cache of operations on decision diagrams (the "computed table").
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import { DIAGRAM_TABLE, LARGEST_CACHE } from "../thresholds.ts"

/** The offset of the first operand in an entry. That operand is a non-empty set, so 0 marks a free entry. */
const FIRST = 0
/** The offset of the second operand. */
const SECOND = 1
/** The offset of the third operand. */
const THIRD = 2
/** The offset of the result. */
const RESULT = 3
/** The length of an entry. */
const ENTRY = 4

/** One round of a multiplicative hash. */
export const mix = (hash: number, word: number): number => {
  const mixed = Math.imul(hash ^ word, 0x9e3779b1)
  return mixed ^ (mixed >>> 15)
}

/** Maps three integers to a node. It grows with use, as far as memory allows. */
export class OperationCache {
  readonly #memory: Memory
  #entries: Int32Array<ArrayBuffer>
  #mask = DIAGRAM_TABLE - 1
  /** Insertions since the cache last grew or was cleared. */
  #inserted = 0

  constructor(memory: Memory) {
    this.#memory = memory
    this.#entries = memory.words(ENTRY * DIAGRAM_TABLE)
  }

  /** The cached result, or -1. */
  get(first: number, second: number, third: number): number {
    const entries = this.#entries
    const at = this.#place(first, second, third)
    return entries[at + FIRST] === first && entries[at + SECOND] === second && entries[at + THIRD] === third
      ? entries[at + RESULT]
      : -1
  }

  set(first: number, second: number, third: number, result: number): void {
    if (++this.#inserted > this.#mask >> 1) this.#grow()
    this.#store(first, second, third, result)
  }

  clear(): void {
    this.#entries.fill(0)
    this.#inserted = 0
  }

  /** Drops the entries that fail a test, such as those that mention a freed node. */
  retain(isValid: (first: number, second: number, result: number) => boolean): void {
    const entries = this.#entries
    for (let at = 0; at < entries.length; at += ENTRY) {
      if (entries[at + FIRST] !== 0 && !isValid(entries[at + FIRST], entries[at + SECOND], entries[at + RESULT])) {
        entries[at + FIRST] = 0
      }
    }
  }

  #place(first: number, second: number, third: number): number {
    return ENTRY * (mix(mix(mix(1, first), second), third) & this.#mask)
  }

  #store(first: number, second: number, third: number, result: number): void {
    const entries = this.#entries
    const at = this.#place(first, second, third)
    entries[at + FIRST] = first
    entries[at + SECOND] = second
    entries[at + THIRD] = third
    entries[at + RESULT] = result
  }

  #grow(): void {
    const old = this.#entries
    this.#inserted = 0
    // Grow only if plenty of memory would remain for diagram nodes. The nodes are essential, and the cache is not.
    if (this.#mask + 1 >= LARGEST_CACHE || !this.#memory.fits(8 * old.byteLength)) return
    this.#entries = this.#memory.words(2 * old.length)
    this.#mask = 2 * this.#mask + 1
    for (let at = 0; at < old.length; at += ENTRY) {
      if (old[at + FIRST] !== 0) this.#store(old[at + FIRST], old[at + SECOND], old[at + THIRD], old[at + RESULT])
    }
    this.#memory.free(old)
  }
}
