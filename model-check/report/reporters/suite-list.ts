/**
 * The output of `touchstone list`.
 *
 * @module
 */
import type { Expected } from "../../suite-definition/expected.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { showConstants } from "../text/configuration.ts"
import { count, counted } from "../text/count.ts"
import type { Paint } from "../text/paint.ts"
import { shortened } from "../text/string.ts"
import { columns } from "../text/table.ts"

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

/**
 * Formats suites with their configurations, constants and expected verdicts, as `touchstone list` does.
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
  suites.map((suite) =>
    [
      `${paint("bold", suite.name)}  ${suite.description}`,
      ...(suite.source === "" ? [] : [paint("dim", `  ${suite.source}`)]),
      ...Object.entries(suite.constants).map(([name, { description }]) => `  --set ${name}=…  ${description}`),
      columns(
        ["  configuration", "constants", "expected"],
        suite.configurations.map(({ constants, expected, long = false, name }) => [
          `  ${name}`,
          showConstants(constants),
          `${showExpected(expected)}${long ? "; long-running" : ""}`,
        ]),
      ),
      "",
    ].join("\n")
  ).join("\n")
