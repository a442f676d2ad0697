/**
 * The profile of a check, and its bottleneck, as text.
 *
 * @module
 */
import type { FunctionProfile } from "../../engine/report.ts"
import { count } from "../text/count.ts"
import { firstNames } from "../text/string.ts"

/** The maximum number of rows in a profile, and of variables in a row. */
const MAX_FUNCTIONS = 10
const MAX_VARIABLES = 6

const functionName = ({ handler, kind, name }: FunctionProfile): string =>
  `${kind} ${name}${handler === undefined ? "" : ` (${handler})`}`

const readsText = ({ reads }: FunctionProfile): string => firstNames(reads, MAX_VARIABLES) || "nothing"

/** The table of the costliest functions, and a sentence about the remaining time. */
export const profileTable = (
  profile: ReadonlyArray<FunctionProfile>,
): { readonly head: Array<string>; readonly rows: Array<Array<string>>; readonly rest: string } => {
  const percent = (functions: ReadonlyArray<FunctionProfile>) =>
    100 * functions.reduce((sum, { share }) => sum + share, 0)
  const others = profile.slice(MAX_FUNCTIONS)
  const checker = `the checker itself: ${Math.max(0, 100 - percent(profile)).toFixed(1)}% of the time`
  return {
    head: ["function", "% time", "calls", "reads per call", "reads"],
    rows: profile.slice(0, MAX_FUNCTIONS).map((one) => [
      functionName(one),
      percent([one]).toFixed(1),
      count(one.calls),
      one.readsPerCall.toFixed(1),
      readsText(one),
    ]),
    rest: others.length === 0 ? checker : `${checker}; other functions: ${percent(others).toFixed(1)}%`,
  }
}

/** Describes a function that dominates a long run. */
export const bottleneckText = (bottleneck: FunctionProfile): string => {
  const { calls, seconds, share } = bottleneck
  return `${functionName(bottleneck)} takes ${Math.round(100 * share)}% of the time, ` +
    `in ${count(Math.round(calls * share / seconds))} calls per second, because it reads ${readsText(bottleneck)}`
}
