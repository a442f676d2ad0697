/**
 * What a pass of a search is. `passes.ts` lists them.
 *
 * @module
 */
import { shown } from "../base/payload.ts"
import { isError } from "../base/reflection.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { Session } from "../execution/execution.ts"
import { type Findings, warningLines } from "../result/findings.ts"
import type { PassName } from "../scheduling/facts.ts"
import type { Settings } from "../scheduling/options.ts"
import type { Progress, SearchEnd } from "../search/progress.ts"

/** Runs some schedules before a search. It returns nothing if that search is to follow. */
export type Prelude = (progress: Progress) => Promise<SearchEnd | undefined>

/** A search ends with findings, or with an error. */
export interface Searched {
  readonly findings?: Findings
  readonly error?: unknown
  readonly progress: Progress
}

/** The main pass, once it has ended. */
export interface Main extends Findings {
  readonly session: Session
  /** Whether it belongs to a kit, which runs too many searches to give each pass a floor. */
  readonly isOneOfMany: boolean
  /** Present if it has stopped early. This runs the whole search instead, with all its time and passes. */
  readonly searchWhole: (() => Promise<Findings>) | undefined
  /** Searches the same scenario under the rules of a pass, and with other settings. */
  readonly again: (pass: PassName, change: Partial<Settings>, prelude?: Prelude) => Promise<Searched>
}

/** A pass that follows the main one. */
export interface Pass {
  /** The value of the fact `pass` while it runs, by which an execution knows its rules. */
  readonly name: PassName
  readonly applies: (main: Main) => boolean
  /** Its limits, and the other settings in which it differs from the main pass. */
  readonly settings: (main: Main) => Partial<Settings>
  readonly prelude?: (main: Main) => Prelude | undefined
  /** What its failure means. This runs the pass with `search`, and adds the outcome to the findings so far. */
  readonly failure: (findings: Findings, search: () => Promise<Searched>, main: Main) => Promise<Findings>
}

/** The headline of an error. */
export const firstLineOf = (error: unknown): string => isError(error) ? error.message.split("\n", 1)[0] : shown(error)

/** Adds warnings to the result and its report. */
export const withWarnings = (findings: Findings, added: ReadonlyArray<SimulationWarning>): Findings => {
  if (added.length === 0) return findings
  const { result, result: { report, warnings = [] } } = findings
  const lines = [report, ...warningLines(added)]
  return { ...findings, result: { ...result, warnings: [...warnings, ...added], report: lines.join("\n") } }
}

/** Says that a pass has ended with an error, and so has not tested all that it would. */
export const withUnfinished = (first: Findings, title: string, error: unknown): Findings => {
  const message = `${title} has ended with an error: ${firstLineOf(error)}`
  const limits = [...first.result.limits ?? [], message]
  return withWarnings({ ...first, result: { ...first.result, limits } }, [{ kind: "unfinishedSearch", message }])
}
