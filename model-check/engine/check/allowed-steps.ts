/**
 * Speeds up refinement checks, by caching the states in which the abstract model is known to allow each step.
 *
 * Steps that depend on the same fields share a look-up table, which is indexed by those fields. Each entry has one bit
 * per step. So one memory access answers for all the table's steps out of a state.
 *
 * @module
 */
import type { Layout } from "../state/layout.ts"
import { keyOfSet } from "../step/field-set.ts"
import { LookUpTable } from "../step/look-up-table.ts"

/** The number of steps that can share a table. Each step takes one bit of a 16-bit cell. */
const STEPS = 16

/** The table and bit that record in which states a step is allowed. */
export interface Allowed {
  readonly table: LookUpTable<Uint16Array<ArrayBuffer>>
  /** The step's bit in each entry of `table`. If it is set, the step is allowed in the states that select the entry. */
  readonly bit: number
}

/** Gives each step a bit in a shared look-up table. A table is garbage-collected when no step uses it. */
export class AllowedSteps {
  readonly #layout: Layout
  /** Maps each set of fields to its newest table, and to the last bit that was allocated in that table. */
  readonly #last = new Map<string, { readonly table: WeakRef<Allowed["table"]>; readonly bit: number }>()

  constructor(layout: Layout) {
    this.#layout = layout
  }

  /**
   * Gives a step its own bit in a look-up table that is indexed by `fields`, the fields on which the step depends. None
   * of them may be sparse, because only a field with fixed bits in the state vector can index a table.
   */
  add(fields: ReadonlySet<number>): Allowed {
    const name = keyOfSet(fields)
    const last = this.#last.get(name)
    const shared = last !== undefined && last.bit < 1 << (STEPS - 1) ? last.table.deref() : undefined
    const table = shared ?? new LookUpTable(this.#layout, fields, (size) => new Uint16Array(size))
    const bit = last === undefined || shared === undefined ? 1 : 2 * last.bit
    this.#last.set(name, { table: new WeakRef(table), bit })
    return { table, bit }
  }
}
