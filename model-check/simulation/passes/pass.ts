/**
 * What a pass is. `simulate.ts` lists them.
 *
 * @module
 */
import type { Session } from "../execution/execution.ts"
import type { Outcome } from "../result/outcome.ts"
import type { Findings } from "../result/result.ts"
import type { PassName } from "../scheduling/facts.ts"
import { Failures } from "../scheduling/failures.ts"
import type { Settings } from "../scheduling/options.ts"
import type { Progress, SearchEnd } from "../search/progress.ts"

/** A short search that follows the main one. */
export interface Pass {
  readonly applies: (main: Main) => boolean
  readonly run: (main: Main) => Promise<Outcome>
}

/** The findings so far, and the means to search the same scenario again. */
export interface Main extends Findings {
  readonly session: Session
  /** Whether it belongs to a kit, which runs too many searches to give each pass a floor. */
  readonly isOneOfMany: boolean
  /** Searches with other settings. The fact `pass` tells the executions which rules they follow. */
  readonly again: (pass: PassName, change: Partial<Settings>, prelude?: Prelude) => Promise<Searched>
  /** Continues a main search that has paused. */
  readonly resume: () => Promise<Findings>
}

/** Runs some schedules before a search. It returns nothing if that search is to follow. */
export type Prelude = (progress: Progress) => Promise<SearchEnd | undefined>

/** A search ends with findings, or with an error. */
export interface Searched {
  readonly findings?: Findings
  readonly error?: unknown
  readonly progress: Progress
}

/** The steps of a pass: a fifth of those of the main one, but at least `floor`. */
export const shareOf = ({ result }: Main, floor: number): number => Math.max(floor, Math.ceil(result.steps / 5))

/** Whether a test could accept the findings of the main pass. A kit has open facts of its own. */
export const mayAsk = ({ isSuspect, passed, session }: Main): boolean =>
  !isSuspect && passed > 0 && !session.assumptions.isOfKit

/** The lines that show how a search has failed, if it has. It may have ended before it could repeat its violation. */
export const failureOf = ({ findings, progress }: Searched): ReadonlyArray<string> | undefined => {
  const { schedule = [], reason, violation } = findings?.result ?? {}
  const seen = findings ? violation ?? findings.excused : progress.session.fixture.part(Failures).violation
  if (seen !== undefined) return [...schedule, seen.message]
  return findings?.isSuspect ? [reason!] : undefined
}
