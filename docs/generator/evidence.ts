/**
 * How far a protocol has been checked, in words: proved, explored exhaustively, or only fuzzed.
 *
 * @module
 */
import { showConstants } from "../../model-check/index.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import { type Extent, extentOf } from "../../model-check/suite-definition/extent.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { counted } from "./markup.ts"
import type { Subject } from "./subject.ts"

/** The extent of some of a subject's configurations, according to the reports of this build. */
export const extentWith = (
  { checked, suite }: Subject,
  configurations: ReadonlyArray<Configuration> = suite?.configurations ?? [],
): Extent =>
  extentOf({ configurations }, new Map(checked.map(({ outcome }) => [outcome.configuration, outcome.report])))

/** A configuration with more constants is identified by its name. */
const MAX_CONSTANTS = 4

/** `1,576,277 states (participants=3)`. */
export const exploredWords = ({ constants, distinct, name }: NonNullable<Extent["largest"]>): string => {
  const { length } = Object.keys(constants)
  const which = length > MAX_CONSTANTS ? `<code>${escaped(name)}</code>` : escaped(showConstants(constants))
  return `${counted(distinct, "state")}${length === 0 ? "" : ` (${which})`}`
}

/** `in 2 configurations`. */
export const fuzzedWords = (fuzzed: Extent["fuzzed"]): string => `in ${counted(fuzzed.length, "configuration")}`

/** One line on all the evidence for a subject, as HTML. Empty if it has no suite. */
export const evidenceLine = (subject: Subject): string => {
  const { fuzzed, largest } = extentWith(subject)
  const proved = subject.proof?.statements.filter(({ kind }) => kind !== "lemma") ?? []
  return [
    ...proved.length === 0
      ? []
      : [`Proved for any size: ${proved.map(({ name }) => `<code>${name}</code>`).join(", ")}.`],
    ...largest === undefined ? [] : [`Explored exhaustively up to ${exploredWords(largest)}.`],
    ...fuzzed.length === 0 ? [] : [`${counted(fuzzed.length, "larger configuration")} only fuzzed.`],
  ].join(" ")
}
