/**
 * Folds the properties about which random walks have found nothing into one line, so that a finding stands out.
 *
 * @module
 */
import type { TextProperty, TextReport } from "../outcome/rendered.ts"
import type { Paint } from "../text/paint.ts"
import { firstNames } from "../text/string.ts"
import type { TextOptions } from "./property-text.ts"

/** The number of properties that the line names. */
const MAX_NAMES = 3

/** The properties to fold. There are none unless the report is that of walks, and folding saves a line. */
export const withoutFinding = (
  properties: ReadonlyArray<TextProperty>,
  { stopped, walks }: TextReport,
  { detailed = false }: TextOptions,
): ReadonlyArray<TextProperty> => {
  const hasFinding = ({ hint, kind, verdict }: TextProperty): boolean => {
    // A detailed report shows the trace of a witness.
    if (verdict === "holds") return detailed
    const isMissedWitness = kind === "reachable" && stopped === "max-walks"
    return verdict === "violated" || isMissedWitness || hint !== undefined
  }
  const folded = walks === undefined ? [] : properties.filter((property) => !hasFinding(property))
  return folded.length > 1 ? folded : []
}

/** The line that stands for these properties. */
export const foldedLines = (folded: ReadonlyArray<TextProperty>, paint: Paint): ReadonlyArray<string> => {
  if (folded.length === 0) return []
  const open = folded.filter(({ verdict }) => verdict === "incomplete").map(({ name }) => name)
  const reached = folded.length - open.length
  const parts = [
    ...open.length > 0 ? [`${paint("yellow", "incomplete")} ${firstNames(open, MAX_NAMES)}`] : [],
    ...reached > 0 ? [`the walks reached ${reached} ${reached === 1 ? "witness" : "witnesses"}`] : [],
  ]
  return [`  ${parts.join("; ")} (see --verbose)`]
}
