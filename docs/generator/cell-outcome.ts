/**
 * The outcome of a cell of a fault matrix, as its page shows it.
 *
 * @module
 */
import { cellName, cellNamed } from "../../test/fault-matrix/cells.ts"
import type { CellOutcome, CellRecord, MatrixRecord } from "../../test/fault-matrix/records.ts"

/** From the best to the worst. */
const RANKED: ReadonlyArray<CellOutcome> = ["safe", "blocks", "unsafe", "rejected"]

/** The word in a cell, and its meaning. */
export interface CellLabel {
  readonly word: string
  readonly meaning: string
}

const BLOCKS = { word: "blocks", meaning: "Safety holds, but some work may never complete." }
const UNSAFE = { word: "unsafe", meaning: "A safety property is violated." }
const REJECTED = { word: "rejected", meaning: "The constructor rejects these faults." }

/** The label of each outcome of each search. Any search can show a violation, but walks never show that a property holds. */
export const LABELS: { readonly [outcome in CellOutcome]: { readonly [search in CellRecord[0]]: CellLabel } } = {
  safe: {
    exhaustive: { word: "safe", meaning: "Safety and progress hold." },
    mixed: { word: "safe", meaning: "Safety holds, and random walks found no violation of progress." },
    fuzzed: { word: "passed", meaning: "Random walks found no violation, which does not show that there is none." },
  },
  blocks: {
    exhaustive: BLOCKS,
    mixed: BLOCKS,
    fuzzed: { word: "blocks", meaning: "Some work may never complete. Random walks found no violation of safety." },
  },
  unsafe: { exhaustive: UNSAFE, mixed: UNSAFE, fuzzed: UNSAFE },
  rejected: { exhaustive: REJECTED, mixed: REJECTED, fuzzed: REJECTED },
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
  return {
    outcome: RANKED.findLast((worst) => records.some(([, outcome]) => outcome === worst)) ?? own,
    broken: [...new Set(records.flatMap(([, , ...broken]) => broken))],
  }
}
