/**
 * The output of `touchstone list`.
 *
 * @module
 */
import type { Expected } from "../../suite-definition/expected.ts"
import type { Configuration, Suite } from "../../suite-definition/suite.ts"
import { showConstants } from "../text/configuration.ts"
import { count, counted } from "../text/count.ts"
import { descriptionOf, labelledText } from "../text/description.ts"
import type { Paint } from "../text/paint.ts"
import { indented, shortened } from "../text/string.ts"
import { columns } from "../text/table.ts"
import { wrapText } from "../text/wrap.ts"

/**
 * One line per suite, sorted by name and so grouped by family.
 *
 * @param others - the suites that are left out, of which only the families are named.
 */
export const overviewText = (
  suites: ReadonlyArray<Suite>,
  width: number,
  others: ReadonlyArray<Suite> = [],
): string => {
  const nameWidth = suites.reduce((widest, { name }) => Math.max(widest, name.length), 0)
  const lines = suites.map(({ description, name }) => shortened(`${name.padEnd(nameWidth)}  ${description}`, width))
  const families = [...new Set(others.map(({ name }) => name.replace(/\/.*/, "/")))].toSorted()
  const more = others.length === 0 ? [] : [
    `These are the core protocols. For ${counted(others.length, "more suite")}, run touchstone list with any of:`,
    `  ${families.join(" ")}`,
  ]
  return [...lines.toSorted(), "", ...more, "touchstone list SUITE shows its configurations and constants"].join("\n")
}

const showExpected = (expected: Expected): string => {
  if (expected.verdict === "violated") {
    return `violates ${expected.property}${
      expected.steps === undefined ? "" : ` in ${counted(expected.steps, "step")}`
    }`
  }
  if (expected.fuzz !== undefined) return `fuzzed: no violation in ${count(expected.fuzz.walks)} walks`
  if (expected.reduceAll === true) return "holds, with all reductions"
  return expected.search === undefined ? "holds" : "holds, by symbolic search"
}

const HEAD = ["  configuration", "constants", "expected"]

const cellsOf = ({ constants, expected, long = false, name }: Configuration): ReadonlyArray<string> => [
  `  ${name}`,
  showConstants(constants),
  `${showExpected(expected)}${long ? "; long-running" : ""}`,
]

const suiteText = ({ constants, description, name, source }: Suite, paint: Paint, configurations: string): string =>
  [
    `${paint("bold", name)}  ${description}`,
    ...(source === "" ? [] : [paint("dim", `  ${source}`)]),
    ...Object.entries(constants).map(([name, { description }]) => `  --set ${name}=…  ${description}`),
    configurations,
    "",
  ].join("\n")

/**
 * Formats suites with their configurations, constants and expected verdicts, as `touchstone list` does for a script.
 *
 * @example
 * ```ts
 * import { listText, plain, suites } from "touchstone/model-check"
 *
 * listText(suites, plain).split("\n")[0] // => "tla/transaction-commit  The abstract specification of atomic commitment"
 * ```
 *
 * @category Reports
 */
export const listText = (suites: ReadonlyArray<Suite>, paint: Paint): string =>
  suites.map((suite) => suiteText(suite, paint, columns(HEAD, suite.configurations.map(cellsOf)))).join("\n")

/** The configurations whose failures a page features, in its order, followed by the others. */
const featuredFirst = ({ configurations, page }: Suite): ReadonlyArray<Configuration> => {
  const featured = Object.keys(page?.configurations ?? {})
    .flatMap((name) =>
      configurations.filter((one) => one.name === name && descriptionOf(page, one).title !== undefined)
    )
  return [...new Set([...featured, ...configurations])]
}

/** A paragraph per configuration, since a table with descriptions is too wide for a terminal. */
const describedParagraphs = (suite: Suite, paint: Paint): string =>
  featuredFirst(suite).flatMap((configuration) => {
    const [name, constants, expected] = cellsOf(configuration)
    const { kind, scenario, title } = descriptionOf(suite.page, configuration)
    const details = [labelledText(kind, title ?? scenario), constants && paint("dim", constants)]
    return ["", `${paint("bold", name)}  ${expected}`, ...indented(details.filter((line) => line !== ""), 4)]
  }).join("\n")

/** The list for a terminal, with the kind and the description of each configuration whose suite has a page. */
export const describedListText = (suites: ReadonlyArray<Suite>, paint: Paint, width: number): string =>
  suites.map((suite) =>
    suite.page === undefined
      ? listText([suite], paint)
      : wrapText(suiteText(suite, paint, describedParagraphs(suite, paint)), width)
  ).join("\n")
