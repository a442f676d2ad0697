/**
 * The results on a specification page: the configurations that hold, those that must fail, and their assumptions.
 *
 * @module
 */
import { showConstants } from "../../model-check/report/text/configuration.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import { extentOf } from "../../model-check/suite-definition/extent.ts"
import { FAILURE_KINDS, type FailureKind, kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { ASSUMPTION_KINDS, assumptionsOf } from "../../src/model/properties/assumption.ts"
import { fuzzedProperties, fuzzedSize, PLANS, RUNS } from "../../test/fuzz/references.ts"
import { BOUNDS, boundsLines } from "./evidence.ts"
import { code, codeMarkup, count, counted, folded, inline, type Section, section, tableMarkup } from "./markup.ts"
import { constantsOf, inWords, modelOf, type Subject } from "./subject.ts"

/** A longer table is collapsed. */
const MAX_ROWS = 8

/** The faults or the change that distinguish a configuration, as Markdown. */
export const scenarioWords = ({ suite }: Pick<Subject, "suite">, { name }: Configuration): string =>
  suite?.page?.configurations[name]?.fails ?? inWords(name)

const scenarioOf = (subject: Subject, configuration: Configuration): string =>
  inline(scenarioWords(subject, configuration))

/** The whole scope of the checks that the top of the page cites. */
const bounds = ({ suite }: Subject): ReadonlyArray<string> => {
  const lines = (suite === undefined ? [] : boundsLines(suite)).map((line) => `<p>${inline(line)}</p>`)
  return lines.length === 0 ? [] : [folded("Bounds of the main checks", "", lines.join("\n"), ` id="${BOUNDS}"`)]
}

const explored = (subject: Subject): ReadonlyArray<string> => {
  const shown = (subject.suite?.configurations ?? []).flatMap((configuration) => {
    const { expected } = configuration
    return expected.verdict === "holds" && expected.fuzz === undefined ? [{ ...configuration, expected }] : []
  })
  if (shown.length === 0) return []
  const rows = shown.map((configuration) => {
    const { expected: { distinct, reduceAll, search }, long, name } = configuration
    return [
      scenarioOf(subject, configuration),
      `${code(name)}${search === undefined ? "" : " (symbolic search)"}${reduceAll ? " (all reductions)" : ""}`,
      escaped(showConstants(constantsOf(configuration))),
      `${distinct === undefined ? "" : count(distinct)}${long ? "†" : ""}`,
    ]
  })
  const isAnyLong = shown.some(({ long }) => long)
  const table = tableMarkup(["Scenario", "Configuration", "Constants", "States"], rows, "Exhaustive configurations") +
    (isAnyLong ? `<p class="quiet">† Slow, so it runs only with <code>--all</code>.</p>` : "")
  return [rows.length <= MAX_ROWS ? table : folded(`${rows.length} configurations explored exhaustively`, "", table)]
}

const fuzzed = (subject: Subject): ReadonlyArray<string> => {
  const { configurations = [] } = subject.suite ?? {}
  const rows = extentOf({ configurations }).fuzzed.map(({ covers, depth, name, walks }) => {
    const configuration = configurations.find((one) => one.name === name)!
    return [
      scenarioOf(subject, configuration),
      code(name),
      escaped(showConstants(constantsOf(configuration))),
      `${count(walks)} × ${count(depth)}`,
      escaped(covers.join("; ")),
    ]
  })
  return rows.length === 0 ? [] : [folded(
    `${counted(rows.length, "configuration")} only fuzzed`,
    "Random simulation found no violation, which does not show that there is none.",
    tableMarkup(
      ["Scenario", "Configuration", "Constants", "Walks × steps", "Combinations reached"],
      rows,
      "Fuzzed configurations",
    ),
  )]
}

const fastChecked = ({ name, suite }: Subject): ReadonlyArray<string> => {
  if (suite === undefined || !(name in PLANS)) return []
  const [{ configuration, depth }, properties] = [PLANS[name], fuzzedProperties(suite)]
  return [folded(
    "fast-check properties",
    `Fuzzed with ${fuzzedSize(suite)}.`,
    `<p><a href="../guides/state-explosion.html#with-fast-check">fast-check</a> generates at least ${RUNS} behaviours of
${code(configuration)} at that size, each of up to ${depth} steps. All must satisfy ${properties.map(code).join(", ")}.
Run this in a checkout:</p>${codeMarkup(`npm run fuzz -- -t ${name}`, "sh")}`,
    ` id="fast-check"`,
  )]
}

const violated = (subject: Subject, kind: FailureKind): ReadonlyArray<string> => {
  const page = subject.suite?.page
  const rows = (subject.suite?.configurations ?? []).flatMap((configuration) => {
    const { expected, name } = configuration
    if (expected.verdict !== "violated" || kindOf(page, name) !== kind) return []
    const isDrawn = subject.checked.some(({ outcome }) => outcome.configuration === name)
    const story = isDrawn ? page?.configurations[name]?.story : undefined
    const scenario = scenarioOf(subject, configuration)
    return [[
      story === undefined ? scenario : `<a href="#${story.id}">${scenario}</a>`,
      `<a href="../explore.html?${subject.name}/${name}">${code(name)}</a>`,
      code(expected.property),
      String(expected.steps ?? ""),
    ]]
  })
  const { about, label } = FAILURE_KINDS[kind]
  return rows.length === 0 ? [] : [folded(
    counted(rows.length, label.toLowerCase()),
    about,
    tableMarkup(["Scenario", "Configuration", "Violated property", "Steps"], rows, label),
    ` id="${kind}"`,
  )]
}

/** Everything that the verdicts rest on, taken from the models. Each row names the configurations that share it. */
const assumptions = ({ suite }: Subject): ReadonlyArray<string> => {
  const configurations = suite?.configurations ?? []
  const all = configurations.flatMap((configuration) =>
    assumptionsOf(modelOf(configuration)).map((assumption) => ({ ...assumption, name: configuration.name }))
  )
  const rows = [...Map.groupBy(all, ({ description, kind }) => `${kind} ${description}`).values()]
    .map((same) => ({ ...same[0], names: [...new Set(same.map(({ name }) => name))] }))
    .toSorted((one, other) => ASSUMPTION_KINDS.indexOf(one.kind) - ASSUMPTION_KINDS.indexOf(other.kind))
    .map(({ description, kind, names }) => [
      escaped(description),
      kind,
      names.length === configurations.length ? "all" : code(names.join(", ")),
    ])
  return rows.length === 0 ? [] : [folded(
    "Assumptions of the checks",
    "Each verdict holds only under the fairness, guards, views, constraints and bounds listed for its configuration.",
    tableMarkup(["Assumption", "Kind", "Configurations"], rows, "Assumptions of the checks"),
  )]
}

/** The section on the suite's configurations. */
export const resultSection = (subject: Subject): Section | undefined =>
  subject.suite && section(
    "checked",
    "Configurations",
    ...bounds(subject),
    ...explored(subject),
    ...fuzzed(subject),
    ...fastChecked(subject),
    ...Object.keys(FAILURE_KINDS).flatMap((kind) => violated(subject, kind as FailureKind)),
    ...assumptions(subject),
    `<p class="after">The suite expects these results. To confirm them, run this in a checkout of Touchstone, or in a project that has <a href="../guides/getting-started.html">installed it</a>:</p>`,
    codeMarkup(`npx --no-install touchstone check ${subject.name}`, "sh"),
  )
