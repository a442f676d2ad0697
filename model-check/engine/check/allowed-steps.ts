/**
 * A cache of the states in which the abstract model of a refinement is known to allow a step.
 *
 * Steps that depend on the same fields share a table, with one bit per step in each cell. All steps from one state are
 * therefore looked up at one memory location.
 *
 * @module
 */
import type { Layout } from "../state/layout.ts"
import { LookUpTable } from "../step/look-up-table.ts"

/** The bits of a cell. */
const STEPS = 16

/** Where it is noted that a step is allowed. */
export interface Allowed {
  readonly table: LookUpTable<Uint16Array<ArrayBuffer>>
  /** The bit that is set in its cells then. */
  readonly bit: number
}

/** Gives out the bits of tables. A table lasts as long as a step has one of them. */
export class AllowedSteps {
  readonly #layout: Layout
  /** By their fields: the bit that was given out last. */
  readonly #last = new Map<string, { readonly table: WeakRef<Allowed["table"]>; readonly bit: number }>()

  constructor(layout: Layout) {
    this.#layout = layout
  }

  /** A bit that is set nowhere yet, for a step that depends on these fields. They must be dense. */
  add(fields: ReadonlySet<number>): Allowed {
    const name = [...fields].toSorted((one, other) => one - other).join()
    const last = this.#last.get(name)
    const shared = last !== undefined && last.bit < 1 << (STEPS - 1) ? last.table.deref() : undefined
    const table = shared ?? new LookUpTable(this.#layout, fields, (size) => new Uint16Array(size))
    const bit = last === undefined || shared === undefined ? 1 : 2 * last.bit
    this.#last.set(name, { table: new WeakRef(table), bit })
    return { table, bit }
  }
}
