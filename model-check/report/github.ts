/**
 * GitHub Actions annotations, which show unexpected results beside the diff of a pull request.
 *
 * @module
 */
import { resolve } from "node:path"
import { isAsExpected } from "./judgement.ts"
import { complaintOf, type Reported } from "./junit.ts"
import { nameOf, plain, renderedText } from "./text.ts"

/** GitHub shows so many errors of a step, and leaves out the others in silence. */
const SHOWN = 10

/** Of so many that are not shown the names are told. */
const NAMED = 20

/**
 * Neutralises workflow commands in log text. GitHub executes lines that start with `::` and any occurrence of `##[`, so
 * an invisible word joiner is inserted into both.
 */
export const inert = (text: string): string =>
  text.replaceAll(/^(\s*:)(?=:)/gm, "$1\u2060").replaceAll("##[", "##\u2060[")

const message = (text: string): string => text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A")

const property = (text: string): string => message(text).replaceAll(":", "%3A").replaceAll(",", "%2C")

/**
 * Where it is: where something was thrown, or else the file that the model comes from. GitHub looks for a path from the root of the
 * repository, which need not be the folder in which this runs; and it knows whole paths.
 */
const placeOf = ({ error, suite }: Reported["outcome"]): { readonly [property: string]: string } => {
  const [, file, line, col] = /^(.+):(\d+):(\d+)$/.exec(error?.at ?? "") ?? []
  if (file !== undefined && line !== undefined && col !== undefined) return { file, line, col }
  return /\.[cm]?[jt]sx?$/.test(suite) ? { file: resolve(suite) } : {}
}

const annotation = (properties: { readonly [name: string]: string }, text: string): string =>
  `::error ${Object.entries(properties).map(([name, value]) => `${name}=${property(value)}`).join(",")}::${
    message(text)
  }\n`

/** Errors, of which each place has those that are alike together. */
const alike = (reported: ReadonlyArray<Reported>): Iterable<ReadonlyArray<Reported>> =>
  Map.groupBy(reported, (one) => {
    const { error } = one.outcome
    return error?.at === undefined ? one : `${error.at} ${error.message}`
  }).values()

/**
 * One `::error` workflow command per unexpected outcome and per coverage gap of a suite. Annotations beyond GitHub's
 * display limit are merged into one that counts them.
 *
 * @param untested - the coverage gaps of the suites.
 */
export const annotations = (reported: ReadonlyArray<Reported>, untested: ReadonlyArray<string>): string => {
  const all = [
    ...Array.from(alike(reported.filter(({ outcome }) => !isAsExpected(outcome))), ([one, ...others]) => {
      const { error, outcome } = one as Reported
      const name = `${nameOf(outcome)}${others.length === 0 ? "" : ` and ${others.length} more`}`
      const title = `${name}: ${complaintOf(one as Reported)}`
      return { name, text: annotation({ ...placeOf(outcome), title }, error ?? renderedText(outcome, plain)) }
    }),
    ...untested.map((text) => ({ name: text, text: annotation({ title: "never exercised" }, text) })),
  ]
  if (all.length <= SHOWN) return all.map(({ text }) => text).join("")
  const left = all.slice(SHOWN - 1)
  const title = `${left.length} more unexpected results: see the log`
  const names = [...left.slice(0, NAMED).map(({ name }) => name), ...(left.length > NAMED ? ["…"] : [])]
  return [...all.slice(0, SHOWN - 1).map(({ text }) => text), annotation({ title }, names.join("\n"))].join("")
}
