/**
 * The outcome of a cell of a fault matrix, derived from its record.
 *
 * A record has the assumptions that each cell breaks, and for each assumption the first cell that violates each
 * property. If an assumption protects both safety and progress, that does not decide every cell.
 *
 * @module
 */
import { cellName, cellNamed } from "../../test/fault-matrix/cells.ts"
import type { MatrixRecord } from "../../test/fault-matrix/records.ts"

/** The meaning of each outcome, from the best to the worst. */
export const OUTCOMES = {
  safe: "Safety and progress hold.",
  blocks: "Safety holds, but some work may never complete.",
  fails: "Safety or progress is violated. The broken assumption protects both, so treat the cell as unsafe.",
  unsafe: "A safety property is violated.",
  rejected: "The constructor rejects these faults.",
}

/** The consequence of a cell's faults. */
type CellOutcome = keyof typeof OUTCOMES

/** The consequence of one broken assumption in a cell. */
const consequence = ({ assumptions, cells, safety }: MatrixRecord, cell: string, assumption: number): CellOutcome => {
  const { evidence } = assumptions[assumption]
  const names = Object.keys(cells)
  // A property that first fails in a later cell holds in this one.
  const possible = evidence.filter((first) => names.indexOf(first.cell) <= names.indexOf(cell))
  const unsafe = possible.filter(({ kind, property }) => kind === "violated" && safety.includes(property))
  if (evidence.every(({ kind }) => kind === "rejected")) return "rejected"
  if (unsafe.length === possible.length || unsafe.some((first) => first.cell === cell)) return "unsafe"
  return unsafe.length === 0 ? "blocks" : "fails"
}

/** The outcome of the cell with this name, and the indices of the assumptions that it breaks. */
export const outcomeOf = (
  record: MatrixRecord,
  name: string,
): { readonly outcome: CellOutcome; readonly broken: ReadonlyArray<number> } => {
  const { faults, network } = cellNamed(name)
  const [search, ...own] = record.cells[name]
  // Faults are optional, so a pair has the counterexamples of each of its faults, even if its walks missed them.
  const found = [name, ...faults.map((fault) => cellName({ network, faults: [fault] }))].flatMap((cell) => {
    const [, ...broken] = record.cells[cell]
    return broken.filter((assumption) => search !== "exhaustive" || own.includes(assumption))
      .map((assumption) => ({ assumption, outcome: consequence(record, cell, assumption) }))
  })
  const ranked = Object.keys(OUTCOMES) as Array<CellOutcome>
  return {
    outcome: ranked.findLast((outcome) => found.some((one) => one.outcome === outcome)) ?? "safe",
    broken: [...new Set(found.map(({ assumption }) => assumption))],
  }
}
