/**
 * GitHub Actions annotations, which show unexpected results beside the diff of a pull request.
 *
 * @module
 */
import { resolve } from "node:path"
import { isAsExpected } from "../outcome/judgement.ts"
import { nameOf } from "../text/configuration.ts"
import { plain } from "../text/paint.ts"
import { failureSummary, type Reported } from "./junit.ts"
import { renderedText } from "./text.ts"

/** The number of errors that GitHub shows per step. It silently drops the rest. */
const MAX_ANNOTATIONS = 10

/** The maximum number of names in the annotation that summarises the rest. */
const MAX_NAMES = 20

/**
 * Neutralises workflow commands in log text. GitHub executes lines that start with `::` and any occurrence of `##[`, so
 * an invisible word joiner is inserted into both.
 */
export const inert = (text: string): string =>
  text.replaceAll(/^(\s*:)(?=:)/gm, "$1\u2060").replaceAll("##[", "##\u2060[")

const message = (text: string): string => text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A")

const property = (text: string): string => message(text).replaceAll(":", "%3A").replaceAll(",", "%2C")

/**
 * The location of an annotation: the throw site, or else the model's file. Paths are absolute, since GitHub resolves
 * relative ones against the repository root, which may differ from the working directory.
 */
const locationOf = ({ error, suite }: Reported["outcome"]): { readonly [property: string]: string } => {
  const [, file, line, col] = /^(.+):(\d+):(\d+)$/.exec(error?.at ?? "") ?? []
  if (file !== undefined && line !== undefined && col !== undefined) return { file, line, col }
  return /\.[cm]?[jt]sx?$/.test(suite) ? { file: resolve(suite) } : {}
}

const annotation = (properties: { readonly [name: string]: string }, text: string): string =>
  `::error ${Object.entries(properties).map(([name, value]) => `${name}=${property(value)}`).join(",")}::${
    message(text)
  }\n`

/** Groups outcomes that have the same error at the same location. */
const groupedByError = (reported: ReadonlyArray<Reported>): Iterable<ReadonlyArray<Reported>> =>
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
    ...Array.from(groupedByError(reported.filter(({ outcome }) => !isAsExpected(outcome))), ([one, ...others]) => {
      const { error, outcome } = one
      const name = `${nameOf(outcome)}${others.length === 0 ? "" : ` and ${others.length} more`}`
      const title = `${name}: ${failureSummary(one)}`
      return { name, text: annotation({ ...locationOf(outcome), title }, error ?? renderedText(outcome, plain)) }
    }),
    ...untested.map((text) => ({ name: text, text: annotation({ title: "never exercised" }, text) })),
  ]
  if (all.length <= MAX_ANNOTATIONS) return all.map(({ text }) => text).join("")
  const left = all.slice(MAX_ANNOTATIONS - 1)
  const title = `${left.length} more unexpected results: see the log`
  const names = [...left.slice(0, MAX_NAMES).map(({ name }) => name), ...(left.length > MAX_NAMES ? ["…"] : [])]
  return [...all.slice(0, MAX_ANNOTATIONS - 1).map(({ text }) => text), annotation({ title }, names.join("\n"))].join(
    "",
  )
}
