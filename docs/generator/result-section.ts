/**
 * The results on a specification page: the configurations that hold, those that must fail, and their assumptions.
 *
 * @module
 */
import { differences, isAsExpected, type Outcome, showConstants } from "../../model-check/index.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import { ASSUMPTION_KINDS, assumptionsOf } from "../../src/model/properties/assumption.ts"
import { extentWith } from "./evidence.ts"
import { FAILURE_KINDS, type FailureKind, kindOf } from "./failure-kind.ts"
import { count, counted, folded, inline, tableMarkup } from "./markup.ts"
import { changeOf } from "./story.ts"
import { inWords, modelOf, type Subject } from "./subject.ts"

/** A longer table is collapsed. */
const MAX_ROWS = 8

const complaint = (outcome: Outcome): string =>
  isAsExpected(outcome)
    ? ""
    : ` <b class="wrong">not as expected: ${escaped(differences(outcome.report, outcome.expected).join("; "))}</b>`

const scenarioOf = ({ suite }: Subject, configuration: string): string =>
  inline(suite?.page?.configurations[configuration]?.fails ?? inWords(configuration))

const code = (name: string): string => `<code>${escaped(name)}</code>`

/** The exhaustive configurations: those explored for this build, and those marked `long`. */
const explored = (subject: Subject): ReadonlyArray<string> => {
  const outcomes = new Map(subject.checked.map(({ outcome }) => [outcome.configuration, outcome]))
  const { largest } = extentWith(subject)
  const rows = (subject.suite?.configurations ?? []).flatMap(({ constants, expected, name }) => {
    if (expected.verdict !== "holds" || expected.fuzz !== undefined) return []
    const outcome = outcomes.get(name)
    const states = outcome?.report.distinct ?? expected.distinct
    return [[
      `${scenarioOf(subject, name)}${outcome === undefined ? "" : complaint(outcome)}`,
      `${code(name)}${expected.search === undefined ? "" : " (symbolic search)"}`,
      escaped(showConstants(constants)),
      `${states === undefined ? "" : count(states)}${outcome === undefined ? "†" : ""}`,
    ]]
  })
  if (rows.length === 0) return []
  const isAnyPinned = rows.some((row) => row.at(-1)?.endsWith("†"))
  const table = tableMarkup(["Scenario", "Configuration", "Constants", "States"], rows, "Exhaustive configurations") +
    (isAnyPinned
      ? `<p class="quiet">† Too slow to rerun for each build of the site. The count is the one recorded in the suite.</p>`
      : "")
  return [
    largest === undefined ?
      "" :
      `<p>The largest configuration explored exhaustively is ${code(largest.name)}, with ${
        counted(largest.distinct, "state")
      }${Object.keys(largest.constants).length === 0 ? "" : ` (${escaped(showConstants(largest.constants))})`}${
        largest.isPinned ? "; it was not rerun for this build of the site" : ""
      }.</p>`,
    rows.length <= MAX_ROWS ? table : folded(`${rows.length} configurations explored exhaustively`, "", table),
  ]
}

const fuzzed = (subject: Subject): ReadonlyArray<string> => {
  const { fuzzed } = extentWith(subject)
  const rows = fuzzed.map(({ constants, covers, depth, name, walks }) => [
    scenarioOf(subject, name),
    code(name),
    escaped(showConstants(constants)),
    `${count(walks)} × ${count(depth)}`,
    escaped(covers.join("; ")),
  ])
  return rows.length === 0 ? [] : [folded(
    `${counted(rows.length, "configuration")} only fuzzed`,
    "Too large to explore exhaustively. Random simulation found no violation, which does not show that there is none.",
    tableMarkup(
      ["Scenario", "Configuration", "Constants", "Walks × steps", "Combinations reached"],
      rows,
      "Fuzzed configurations",
    ),
  )]
}

const violated = (subject: Subject, kind: FailureKind): ReadonlyArray<string> => {
  const page = subject.suite?.page
  const rows = subject.checked
    .filter(({ outcome }) => outcome.expected.verdict === "violated" && kindOf(page, outcome.configuration) === kind)
    .map((checked) => {
      const { outcome } = checked
      const { fails, story } = page?.configurations[outcome.configuration] ?? {}
      const { name = "", trace } = outcome.report.properties.find(({ verdict }) => verdict === "violated") ?? {}
      const comment = changeOf(subject, checked)?.prose.split(/(?<=\.)\s/)[0]?.replace(/\.$/, "")
      const what = inline(fails ?? story?.title ?? (comment || inWords(outcome.configuration)))
      return [
        `${story === undefined ? what : `<a href="#${story.id}">${what}</a>`}${complaint(outcome)}`,
        `<a href="../explore.html?${outcome.suite}/${outcome.configuration}">${code(outcome.configuration)}</a>`,
        code(name),
        trace === undefined ? "" : String(trace.steps.length - 1),
      ]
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
    .map((same) => ({ ...same[0]!, names: [...new Set(same.map(({ name }) => name))] }))
    .toSorted((one, other) => ASSUMPTION_KINDS.indexOf(one.kind) - ASSUMPTION_KINDS.indexOf(other.kind))
    .map(({ description, kind, names }) => [
      escaped(description),
      kind,
      names.length === configurations.length ? "all" : `<code>${escaped(names.join(", "))}</code>`,
    ])
  return rows.length === 0 ? [] : [folded(
    "Assumptions of the checks",
    "Each verdict holds only under the fairness, guards, views, constraints and bounds listed for its configuration.",
    tableMarkup(["Assumption", "Kind", "Configurations"], rows, "Assumptions of the checks"),
  )]
}

/** The section on the suite's configurations. */
export const resultSection = (subject: Subject): string =>
  subject.suite === undefined ? "" : [
    `<h2 id="checked">Configurations</h2>`,
    ...explored(subject),
    ...fuzzed(subject),
    ...Object.keys(FAILURE_KINDS).flatMap((kind) => violated(subject, kind as FailureKind)),
    ...assumptions(subject),
    `<p class="after">Rerun them with <code>npx touchstone check ${subject.name}</code>.</p>`,
  ].join("\n")
