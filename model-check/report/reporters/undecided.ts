/**
 * Says why properties have stayed `incomplete`, and what to try.
 *
 * @module
 */
import type { Stopped } from "../../engine/report.ts"
import { incomplete, isAsExpected } from "../outcome/judgement.ts"
import type { TextOutcome } from "../outcome/rendered.ts"
import { firstNames } from "../text/string.ts"

/** The number of properties that a sentence names. */
const MAX_NAMES = 6

const SMALLER = "try a smaller size, such as fewer processes or faults"

/** An error and the end of all walks have their own explanations. */
const CAUSES: { readonly [why in Exclude<Stopped, "error" | "max-walks">]: string } = {
  violation: "the search stopped at a violation; fix that first, or check with --keep-going",
  "max-states": `the search needs more states; raise --max-states, or ${SMALLER}`,
  "max-depth": "some behaviours are longer than the depth limit; raise --max-depth, or leave it out",
  "max-seconds": `the search needs more time; raise --max-seconds, or ${SMALLER}`,
  memory: `the search needs more memory; raise --memory, or ${SMALLER}`,
  interrupted: `the search was interrupted; let it run longer, or ${SMALLER}`,
}

/** If a variable grows with depth, no higher limit may be enough. */
const GROWS = `the state space is large or infinite; bound what grows, raise the limit, or ${SMALLER}`
const RESOURCES: ReadonlySet<Stopped> = new Set(["max-states", "max-seconds", "memory"])

const sentence = (names: ReadonlyArray<string>, cause: string): ReadonlyArray<string> =>
  names.length === 0
    ? []
    : [`${firstNames(names, MAX_NAMES)} ${names.length === 1 ? "is" : "are"} undecided because ${cause}`]

/**
 * The sentence on the undecided properties of an exhaustive search, unless its outcome is as expected. If a bound of the
 * model cuts a liveness property off, or symbolic search cannot decide a property, a remark says so instead.
 */
export const undecidedLines = (outcome: TextOutcome): ReadonlyArray<string> => {
  const { report, report: { growing = [], outside = 0, properties, stopped, undecided = [], walks } } = outcome
  if (walks !== undefined || stopped === "error" || stopped === "max-walks" || isAsExpected(outcome)) return []
  const open = incomplete(report).filter((name) => !undecided.includes(name))
  if (stopped !== undefined) {
    return sentence(open, growing.length > 0 && RESOURCES.has(stopped) ? GROWS : CAUSES[stopped])
  }
  const unreached = open.filter((name) => properties.find((one) => one.name === name)!.kind === "reachable")
  return outside === 0 ? [] : sentence(unreached, "a witness may lie beyond the constraint; relax the constraint")
}

/** The properties that are undecided only because the search stopped at a violation. */
export const cutShort = ({ report }: TextOutcome): ReadonlyArray<string> =>
  report.stopped === "violation" ? incomplete(report).filter((name) => !report.undecided?.includes(name)) : []

/** The line that stands for these properties in a concise report. */
export const cutShortLines = (names: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (names.length === 0) return []
  const subject = names.length > 2 ? `${names.length} properties` : names.join(" and ")
  return [
    `the search stopped, so ${subject} ${names.length === 1 ? "is" : "are"} undecided; check with --keep-going`,
  ]
}
