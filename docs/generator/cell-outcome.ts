/**
 * The outcome of a cell of a fault matrix, as its page shows it.
 *
 * @module
 */
import { cellName, cellNamed } from "../../test/fault-matrix/cells.ts"
import type { CellOutcome, MatrixRecord } from "../../test/fault-matrix/records.ts"

/** The meaning of each outcome, from the best to the worst. */
export const OUTCOMES: { readonly [outcome in CellOutcome]: string } = {
  safe: "Safety and progress hold.",
  blocks: "Safety holds, but some work may never complete.",
  unsafe: "A safety property is violated.",
  rejected: "The constructor rejects these faults.",
}

/** The outcome of the cell with this name, and the indices of the assumptions that it breaks. */
export const outcomeOf = (
  { cells }: Pick<MatrixRecord, "cells">,
  name: string,
): { readonly outcome: CellOutcome; readonly broken: ReadonlyArray<number> } => {
  const { faults, network } = cellNamed(name)
  const [search, own] = cells[name]
  // Faults are optional, so a pair has the counterexamples of each of its faults, even if its walks missed them.
  const singles = search === "exhaustive" ? [] : faults.map((fault) => cellName({ network, faults: [fault] }))
  const records = [name, ...singles].map((cell) => cells[cell])
  const ranked = Object.keys(OUTCOMES) as Array<CellOutcome>
  return {
    outcome: ranked.findLast((worst) => records.some(([, outcome]) => outcome === worst)) ?? own,
    broken: [...new Set(records.flatMap(([, , ...broken]) => broken))],
  }
}
