/**
 * Stores mutation results, which take hours to compute, and the written reasons for mutants that no verdict kills. The
 * results list each file's mutants and their kills. Only the reasons are checked in.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs"
import { isVerdict, type Kill } from "./kill.ts"
import { readMeasured, writeMeasured } from "./measured.ts"
import type { Kind } from "./mutant.ts"
import { ROOT } from "./root.ts"

/** The result for one mutant. */
export interface MutantResult {
  readonly name: string
  readonly kind: Kind
  /** Absent if the mutant survived. */
  readonly kill?: Kill
}

/** The results for the mutants of one file. */
export interface FileResult {
  /** A hash of all inputs. The results stay valid while it is unchanged. */
  readonly inputs: string
  /** The total number of mutants, including those that do not compile. */
  readonly mutants: number
  /** The configurations of suites that use it, but have too many states. */
  readonly leftOut: ReadonlyArray<string>
  readonly results: ReadonlyArray<MutantResult>
}

/** The results, by file. */
export type Results = { readonly [file: string]: FileResult }

/** Why no verdict of a suite kills a mutant. */
export interface Reason {
  readonly reason: string
  /** The mutant behaves exactly like the original. */
  readonly equivalent?: true
}

/** The reasons, by file and by name of the mutant. */
export type Reasons = { readonly [file: string]: { readonly [mutant: string]: Reason } }

const RESULTS = "mutation.json"
const REASONS = new URL("reasons.json", import.meta.url)

/** Whether a verdict of a suite kills a mutant. */
export const isKilledByVerdict = ({ kill }: MutantResult): boolean => kill !== undefined && isVerdict(kill.how)
/** Whether a kill needs no reason, because a failing test or an error already explains it. */
const needsNoReason = ({ kill }: MutantResult): boolean => kill?.how === "test" || kill?.how === "error"

/** Why no verdict kills a mutant, if that is known. */
export const reasonFor = (reasons: Reasons, file: string, { name }: MutantResult): Reason | undefined =>
  reasons[file]?.[name]

/** Of the files that were measured: the mutants that no verdict kills and that have no reason, and the reasons that no such mutant needs. */
export const unreasoned = (files: Results, reasons: Reasons) => {
  const differences = Object.entries(files).map(([file, { results }]) => {
    const needed = new Set(
      results.filter((result) => !isKilledByVerdict(result) && !needsNoReason(result)).map(({ name }) => name),
    )
    const given = new Set(Object.keys(reasons[file] ?? {}))
    const named = (names: ReadonlySet<string>) => Array.from(names, (name) => `${file} ${name}`)
    return { missing: named(needed.difference(given)), superfluous: named(given.difference(needed)) }
  })
  return {
    missing: differences.flatMap(({ missing }) => missing),
    superfluous: differences.flatMap(({ superfluous }) => superfluous),
  }
}

/** The stored results; empty if nothing was measured. */
export const readResults = (): Results => JSON.parse(readMeasured(RESULTS) ?? "{}") as Results

/** The reasons. */
export const readReasons = (): Reasons => JSON.parse(readFileSync(REASONS, "utf8")) as Reasons

/** Merges new results over earlier ones, and drops deleted files. */
export const merged = (before: Results, now: Results): Results =>
  Object.fromEntries(
    Object.entries({ ...before, ...now }).filter(([file]) => existsSync(ROOT + file))
      .toSorted(([one], [other]) => one < other ? -1 : 1),
  )

/** Writes the results. */
export const writeResults = (results: Results): void => writeMeasured(RESULTS, JSON.stringify(results))
