/**
 * The recorded results of the fault matrices: a generated JSON file beside each declaration. The site shows them, and the
 * tests compare them with a new run.
 *
 * @module
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import type { CellResult, Failure } from "./check-cell.ts"

/** The consequence of a cell's faults. It `blocks` if only progress fails. */
export type CellOutcome = "safe" | "blocks" | "unsafe" | "rejected"

/** How a cell was checked, its outcome, and the indices of the assumptions that it breaks. */
export type CellRecord = readonly [search: CellResult["search"], outcome: CellOutcome, ...assumptions: Array<number>]

/** The first counterexample of a property under a broken assumption. */
export type Evidence = Pick<Failure, "kind" | "property" | "sentences"> & { readonly cell: string }

/** The results of one matrix. A cell with an unexplained failure is never recorded. */
export interface MatrixRecord {
  readonly title: string
  readonly properties: ReadonlyArray<string>
  /** Those of the properties that are declared as safety. The others are about progress. */
  readonly safety: ReadonlyArray<string>
  /** The fewest walks of a fuzzed cell with one fault, and with two. */
  readonly walks: { readonly single: number; readonly pair: number }
  readonly assumptions: ReadonlyArray<{ readonly text: string; readonly evidence: ReadonlyArray<Evidence> }>
  readonly cells: { readonly [name: string]: CellRecord }
}

const outcomeOf = (failures: ReadonlyArray<Failure>, safety: MatrixRecord["safety"]): CellOutcome => {
  if (failures.length === 0) return "safe"
  if (failures.some(({ kind }) => kind === "rejected")) return "rejected"
  return failures.some(({ property }) => safety.includes(property)) ? "unsafe" : "blocks"
}

/** The record of a cell's result, given the names of the safety properties. */
export const cellRecord = ({ failures, search }: CellResult, safety: MatrixRecord["safety"]): CellRecord => [
  search,
  outcomeOf(failures, safety),
  ...new Set(failures.flatMap(({ assumption }) => assumption ?? []).toSorted((one, other) => one - other)),
]

const fileOf = (suite: string): URL => new URL(`${suite}.json`, import.meta.url)

/** The records of a suite; none if it has no matrix. */
export const recordsOf = (suite: string): ReadonlyArray<MatrixRecord> =>
  existsSync(fileOf(suite)) ? JSON.parse(readFileSync(fileOf(suite), "utf8")) : []

/** Writes the records of a suite with one line per cell, so that their diff can be reviewed. */
export const writeRecords = (suite: string, records: ReadonlyArray<MatrixRecord>): void => {
  const text = JSON.stringify(records, undefined, 2)
    .replaceAll(/\[\s+"(exhaustive|mixed|fuzzed)"[^\]]*\]/g, (cell) => JSON.stringify(JSON.parse(cell)))
  writeFileSync(fileOf(suite), `${text}\n`)
}
