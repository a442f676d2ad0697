/**
 * The results, which take hours: for each file its mutants and how they were noticed; and the reasons, written by hand, for those that no
 * verdict of a suite kills. Only the reasons are checked in.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs"
import { isVerdict, type Kill } from "./kill.ts"
import { readMeasured, writeMeasured } from "./measured.ts"
import type { Kind } from "./mutant.ts"
import { ROOT } from "./root.ts"

/** What came of a mutant. */
export interface MutantResult {
  readonly name: string
  readonly kind: Kind
  /** Absent if nothing noticed it. */
  readonly kill?: Kill
}

/** What came of the mutants of a file. */
export interface FileResult {
  /** A hash of all that it depends on: as long as it is the same, nothing need be tried again. */
  readonly inputs: string
  /** Those that do not compile are counted only here. */
  readonly mutants: number
  /** The configurations of suites that use it, but have too many states. */
  readonly leftOut: ReadonlyArray<string>
  readonly results: ReadonlyArray<MutantResult>
}

/** All that is known, by file. */
export type Results = { readonly [file: string]: FileResult }

/** Why no verdict of a suite kills a mutant. */
export interface Reason {
  readonly reason: string
  /** It does what the original does. */
  readonly equivalent?: true
}

/** The reasons, by file and by name of the mutant. */
export type Reasons = { readonly [file: string]: { readonly [mutant: string]: Reason } }

const RESULTS = "mutation.json"
const REASONS = new URL("reasons.json", import.meta.url)

/** Whether a verdict of a suite kills a mutant. */
export const isKilledByVerdict = ({ kill }: MutantResult): boolean => kill !== undefined && isVerdict(kill.how)
/** Whether it is told why no verdict does: a test fails, which has a name; or something throws, and says what is wrong. */
const speaksForItself = ({ kill }: MutantResult): boolean => kill?.how === "test" || kill?.how === "error"

/** Why no verdict kills a mutant, if that is known. */
export const reasonFor = (reasons: Reasons, file: string, { name }: MutantResult): Reason | undefined =>
  reasons[file]?.[name]

/** Of the files that were measured: the mutants that no verdict kills and that have no reason, and the reasons that no such mutant needs. */
export const unreasoned = (files: Results, reasons: Reasons) => {
  const differences = Object.entries(files).map(([file, { results }]) => {
    const needed = new Set(
      results.filter((result) => !isKilledByVerdict(result) && !speaksForItself(result)).map(({ name }) => name),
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

/** What was found out last; nothing where nothing was measured. */
export const readResults = (): Results => JSON.parse(readMeasured(RESULTS) ?? "{}") as Results

/** The reasons. */
export const readReasons = (): Reasons => JSON.parse(readFileSync(REASONS, "utf8")) as Reasons

/** Files that were tried anew take the place of what was known of them; files that are no more are forgotten. */
export const merged = (before: Results, now: Results): Results =>
  Object.fromEntries(
    Object.entries({ ...before, ...now }).filter(([file]) => existsSync(ROOT + file))
      .toSorted(([one], [other]) => one < other ? -1 : 1),
  )

/** Writes the results. */
export const writeResults = (results: Results): void => writeMeasured(RESULTS, JSON.stringify(results))
