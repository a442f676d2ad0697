/**
 * A hash table from (node, value) to child node, for trees and transition tables with a very large fan-out.
 *
 * @module
 */
import type { NumberStore } from "./number-lists.ts"

const MIN_SLOTS = 1_024
/** The bytes per child, at a load factor of one half. */
const CHILD_BYTES = 24

/** An open-addressing table of children. Node and child numbers are never 0. */
export class ChildTable {
  readonly #memory: Pick<NumberStore, "words" | "free">
  #entries: Int32Array<ArrayBuffer>
  #mask = MIN_SLOTS - 1
  #count = 0

  constructor(memory: Pick<NumberStore, "words" | "free">) {
    this.#memory = memory
    this.#entries = memory.words(3 * MIN_SLOTS)
  }

  get(node: number, value: number): number {
    const entries = this.#entries
    for (let slot = this.#hash(node, value);; slot = (slot + 1) & this.#mask) {
      const at = 3 * slot
      if (entries[at] === node && entries[at + 1] === value) return entries[at + 2]
      if (entries[at] === 0) return 0
    }
  }

  /** Moves the entries into the memory that `place` provides, and returns their offset and the slot mask. */
  moveTo(
    place: { readonly adopt: (entries: Int32Array<ArrayBuffer>) => Int32Array<ArrayBuffer> },
  ): { readonly entries: number; readonly mask: number } {
    this.#entries = place.adopt(this.#entries)
    return { entries: this.#entries.byteOffset, mask: this.#mask }
  }

  /** Adds or replaces a child. Returns the bytes that this takes: 0 if the entry existed. */
  set(node: number, value: number, child: number): number {
    if (this.#count * 2 > this.#mask) this.#rehash(2 * (this.#mask + 1))
    for (let slot = this.#hash(node, value);; slot = (slot + 1) & this.#mask) {
      const at = 3 * slot
      const isNew = this.#entries[at] === 0
      if (isNew) {
        this.#entries[at] = node
        this.#entries[at + 1] = value
        this.#count++
      } else if (this.#entries[at] !== node || this.#entries[at + 1] !== value) continue
      this.#entries[at + 2] = child
      return isNew ? CHILD_BYTES : 0
    }
  }

  /** Drops the children of the nodes that are not in use any more. */
  keep(isInUse: (node: number) => boolean): void {
    const old = this.#entries
    let count = 0
    for (let at = 0; at < old.length; at += 3) if (old[at] !== 0 && isInUse(old[at])) count++
    if (count === this.#count) return
    let size = MIN_SLOTS
    while (2 * count > size) size *= 2
    this.#rehash(size, isInUse)
  }

  #hash(node: number, value: number): number {
    const mixed = Math.imul(node ^ Math.imul(value, 0x9e3779b1), 0x85ebca6b)
    return (mixed ^ (mixed >>> 15)) & this.#mask
  }

  #rehash(size: number, isInUse: (node: number) => boolean = () => true): void {
    const old = this.#entries
    this.#entries = this.#memory.words(3 * size)
    this.#mask = size - 1
    this.#count = 0
    for (let at = 0; at < old.length; at += 3) {
      const node = old[at]
      if (node !== 0 && isInUse(node)) this.set(node, old[at + 1], old[at + 2])
    }
    this.#memory.free(old)
  }
}
