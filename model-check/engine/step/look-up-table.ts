/**
 * Look-up tables, indexed by the combined values of several fields.
 *
 * The bits of these fields are gathered into one small integer, the index of a cell. The fields must be *dense*:
 * narrow, and never widened. Only such fields are sure to keep their position in the vector.
 *
 * @module
 */
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap, HeapArray } from "../heap.ts"
import type { Layout } from "../state/layout.ts"
import { gathered, type Runs, runsOf } from "./gather.ts"

/** Adds up the widths of these fields, in bits. Returns `Infinity` if a field is sparse or has no position yet. */
export const denseBits = (layout: Layout, fields: Iterable<number>): number => {
  let bits = 0
  for (const field of fields) bits += layout.sparse[field] === 0 ? layout.bits(field) : Infinity
  return bits
}

/** A table with a cell for each combination of the values of some fields. */
export class LookUpTable<Cells extends HeapArray = Int32Array<ArrayBuffer>> {
  readonly fields: ReadonlySet<number>
  /** The cached entries; 0 if unknown. */
  cells: Cells
  /** Says where the fields' bits lie in the state vector. Together, these bits form the index of a cell. */
  readonly runs: Runs

  /** @param make - allocates `size` cells. */
  constructor(layout: Layout, fields: ReadonlySet<number>, make: (size: number) => Cells) {
    const bits = denseBits(layout, fields)
    assertInvariant(bits !== Infinity, "the fields of a look-up table are dense, and have positions")
    this.runs = runsOf(layout, fields)
    this.fields = fields
    this.cells = make(1 << bits)
  }

  /** Moves the table to the kernel's heap, and returns its addresses. */
  addresses(heap: Heap): { readonly runs: Address; readonly cells: Address } {
    this.cells = heap.adopt(this.cells)
    return { runs: heap.once(this.runs, () => heap.list(this.runs)), cells: this.cells.byteOffset }
  }

  /** The index of the cell for the state at `words[base]`. */
  at(words: Int32Array, base: number): number {
    return gathered(this.runs, words, base)
  }
}
