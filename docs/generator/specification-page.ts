/**
 * The page of a specification. First what a reader wants to know in two minutes: what it is for, the good case, what it promises, and how it
 * breaks. All else is folded: what was checked, the source with its prose, the papers.
 *
 * @module
 */
import { differences, type Expected, isAsExpected, type Outcome, showConstants } from "../../model-check/index.ts"
import { escaped } from "../../model-check/report/markup.ts"
import type { PropertyResult } from "../../model-check/touchstone.ts"
import { ASSUMPTION_KINDS, assumptionsOf } from "../../src/model/assumption.ts"
import { PROBLEMS } from "./problems.ts"
import { folded, inline, proseMarkup, sitePage, tableMarkup } from "./site-page.ts"
import { sourcePageOf } from "./source-page.ts"
import { changeOf, goodCase, storyMarkup } from "./story.ts"
import { type Checked, inWords, linked, type Links, pageOf, type Subject, titleOf } from "./subject.ts"

/** So many stories has the page of a suite that tells none itself. */
const GENERAL_STORIES = 3

/** A longer table is folded. */
const MOST_ROWS = 16

const count = (number: number): string => number.toLocaleString("en-US")

const expectedTo = (verdict: Expected["verdict"], { checked }: Subject): ReadonlyArray<Checked> =>
  checked.filter(({ outcome }) => outcome.expected.verdict === verdict)

const violated = ({ report }: Outcome): PropertyResult | undefined =>
  report.properties.find(({ verdict }) => verdict === "violated")

/** What is not as it should be is said so that nobody overlooks it. */
const complaint = (outcome: Outcome): string =>
  isAsExpected(outcome)
    ? ""
    : ` <b class="wrong">not as expected: ${escaped(differences(outcome.report, outcome.expected).join("; "))}</b>`

/** What goes wrong in a configuration, or what is different in it. */
const failsOf = (subject: Subject, { outcome: { configuration } }: Checked): string =>
  escaped(subject.suite?.page?.configurations[configuration]?.fails ?? inWords(configuration))

/** What a page says first of a protocol: what it is for, the good case, and what it promises. */
const opening = (subject: Subject, links: Links): string => {
  const { page } = subject.suite ?? {}
  const title = `<h1>${escaped(titleOf(subject))}</h1>`
  if (page === undefined) {
    const titled = subject.files.filter(({ title }) => title !== undefined)
    const { prose = "" } = titled.find(({ path }) => path.startsWith("src/")) ?? titled[0] ?? {}
    const [first = ""] = prose.split("\n\n")
    const users = (subject.users ?? []).map((name) =>
      `<a href="${pageOf({ name })}.html">${escaped(links.titles.get(name) ?? name)}</a>`
    )
    return `<header>${title}
<p class="lead">${escaped(PROBLEMS[subject.name] ?? `${subject.suite?.description ?? "What others refine"}.`)}</p>
${proseMarkup(linked(first, links))}
${users.length === 0 ? "" : `<p><b>See how it is used:</b> ${users.join(", ")}.</p>`}</header>`
  }
  const said = (words: string): string => inline(linked(words, links))
  const list = [
    ["It promises", page.promises],
    ["It assumes", page.assumes],
    ["It does not promise", page.doesNotPromise],
    ["It costs", page.costs],
  ].flatMap(([term = "", words]) => words === undefined ? [] : [`<dt>${term}</dt><dd>${said(words)}</dd>`])
  const good = goodCase(subject)
  return `<div class="${good === "" ? "alone" : "first"}">
<header>${title}
<p class="lead">${said(page.purpose)}</p>
<p>${said(page.idea)}</p></header>
${good}
<dl>${list.join("\n")}</dl>
</div>`
}

/** The configurations that tell a story; where no page says which, some with different models that violate different properties. */
export const toldBy = (subject: Subject): ReadonlyArray<Checked> => {
  const told = subject.suite?.page?.configurations
  if (told !== undefined) {
    return Object.keys(told).flatMap((name) =>
      told[name]?.story === undefined ? [] : subject.checked.filter(({ outcome }) => outcome.configuration === name)
    )
  }
  const broken = expectedTo("violated", subject).filter(({ outcome }) => violated(outcome)?.trace !== undefined)
  // Those that somebody has described are told first.
  const described = broken.toSorted((one, other) =>
    Number(!changeOf(subject, one)?.prose) - Number(!changeOf(subject, other)?.prose)
  )
  return [...Map.groupBy(described, ({ outcome }) => violated(outcome)?.name).values()]
    .flatMap((alike) => alike.slice(0, 1)).slice(0, GENERAL_STORIES)
}

const stories = (subject: Subject, links: Links): string => {
  const told = toldBy(subject)
  if (told.length === 0) return ""
  return `<h2 id="stories">What can go wrong</h2>
<p class="quiet">The model checker has tried all orders of events: these are the shortest that end like this. <span class="screen">Step through with the buttons or the arrow keys.</span></p>
${told.map((checked, index) => storyMarkup(subject, checked, links, index === 0)).join("\n")}`
}

/** The constants of configurations that are alike: `2 and 3` where there is but one constant. */
const constantsOf = (subject: Subject, alike: ReadonlyArray<Checked>): string => {
  const isOne = Object.keys(subject.suite?.constants ?? {}).length === 1
  const all = alike.map(({ outcome: { constants } }) =>
    isOne ? String(Object.values(constants)[0]) : showConstants(constants)
  )
  return escaped([...new Set(all)].join(isOne ? " and " : "; "))
}

/** What was checked: what holds, what must fail, and what takes too long to be checked again for the site. */
const results = (subject: Subject): string => {
  const { suite } = subject
  if (suite === undefined) return ""
  const [names, holding] = [Object.keys(suite.constants), expectedTo("holds", subject)]
  const [constant = "constants"] = names.length === 1 ? names : []
  const hasConstants = names.length > 0
  const states = holding.reduce((sum, { outcome }) => sum + outcome.report.distinct, 0)
  const held = [...Map.groupBy(holding, (checked) => failsOf(subject, checked))].map(([fails, alike]) => [
    `${fails}${alike.map(({ outcome }) => complaint(outcome)).join("")}`,
    ...hasConstants ? [constantsOf(subject, alike)] : [],
    count(alike.reduce((sum, { outcome }) => sum + outcome.report.distinct, 0)),
  ])
  const table = tableMarkup(
    ["What happens", ...hasConstants ? [escaped(constant)] : [], "States"],
    held,
    "What was checked",
  )
  // In words, and not in names of configurations: then it can be read at once.
  const isShort = suite.page !== undefined && names.length < 4 && held.length <= MOST_ROWS
  const broken = expectedTo("violated", subject).map((checked) => {
    const { outcome } = checked
    const [own, property] = [suite.page?.configurations[outcome.configuration], violated(outcome)]
    const told = own?.fails ?? changeOf(subject, checked)?.prose.split(/(?<=\.)\s/)[0]?.replace(/\.$/, "")
    const what = told === undefined || told === "" ? failsOf(subject, checked) : inline(told)
    const steps = property?.trace === undefined ? "" : String(property.trace.steps.length - 1)
    return [
      `${own?.story === undefined ? what : `<a href="#${own.story.id}">${what}</a>`}${complaint(outcome)}`,
      suite.page?.claims?.[property?.name ?? ""] ?? `<code>${escaped(property?.name ?? "")}</code>`,
      steps,
    ]
  })
  const checked = new Set(subject.checked.map(({ outcome }) => outcome.configuration))
  const long = suite.configurations.filter(({ expected, name }) => expected.verdict === "holds" && !checked.has(name))
  return [
    `<h2 id="checked">What was checked</h2>`,
    holding.length === 0
      ? ""
      : `<p>${
        holding.length === 1 ? "This was tried" : `These ${holding.length} situations were tried`
      }, and all promises held in every one of ${count(states)} states.</p>`,
    holding.length === 0 ? "" : isShort ? table : folded("What may happen in them", "", table),
    broken.length === 0 ? "" : folded(
      broken.length === 1
        ? "A variation that must fail, and does"
        : `${broken.length} variations that must fail, and do`,
      "In each of them one rule is broken on purpose, or too much is claimed. So we know that the checker finds such mistakes.",
      tableMarkup(["What is different", "What is not true", "Steps"], broken, "Variations that must fail"),
    ),
    long.length === 0 ? "" : folded(
      "What takes longer",
      "It was not checked again when this site was built; it held when it was last asked for.",
      tableMarkup(
        ["What happens", "constants", "States"],
        long.map(({ constants, expected, name }) => [
          escaped(suite.page?.configurations[name]?.fails ?? inWords(name)),
          escaped(showConstants(constants)),
          count("distinct" in expected ? expected.distinct ?? 0 : 0),
        ]),
        "What takes longer",
      ),
    ),
  ].join("\n")
}

/** Everything that the verdicts rest on, taken from the models. Each row names the configurations that share it. */
const assumptions = ({ suite }: Subject): string => {
  const configurations = suite?.configurations ?? []
  const all = configurations.flatMap(({ constants, model, name }) =>
    assumptionsOf(model(constants)).map((assumption) => ({ ...assumption, name }))
  )
  if (all.length === 0) return ""
  const rows = [...Map.groupBy(all, ({ description, kind }) => `${kind} ${description}`).values()]
    .map((same) => ({ ...same[0]!, names: [...new Set(same.map(({ name }) => name))] }))
    .toSorted((one, other) => ASSUMPTION_KINDS.indexOf(one.kind) - ASSUMPTION_KINDS.indexOf(other.kind))
    .map(({ description, kind, names }) => [
      escaped(description),
      kind,
      names.length === configurations.length ? "all" : names.map((name) => `<code>${escaped(name)}</code>`).join(", "),
    ])
  return folded(
    "Assumptions of the checks",
    "Each verdict holds only under the fairness, guards, views, constraints and bounds listed for its configuration.",
    tableMarkup(["Assumption", "Kind", "Configurations"], rows, "Assumptions of the checks"),
  )
}

/** `two-phase-commit` as the function of that name is called. */
const inCamelCase = (name: string): string => name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase())

/** What the source says of itself, and where it is. */
const source = (subject: Subject, links: Links): string => {
  const { files, name, suite } = subject
  if (files.length === 0) return ""
  const [family = "", own = ""] = name.split("/")
  const imported = files.some(({ exported, path }) => path.startsWith("src/") && exported.includes(inCamelCase(own)))
  const titled = files.filter(({ title }) => title !== undefined)
  return [
    `<h2 id="source">Source and details</h2>`,
    `<p><a href="${sourcePageOf(subject)}.html">Read the source</a>, with its comments as prose${
      imported ? `, or import it: <code>import { ${inCamelCase(own)} } from "touchstone/${family}"</code>` : "."
    }</p>`,
    ...(titled.length === 0 ? files : titled).filter(({ prose }) => prose !== "").map(({ path, prose, title }) =>
      folded(
        path.startsWith("spec/") ? `What must hold: ${escaped(title ?? "")}` : "The protocol in full, and its papers",
        "",
        `<div class="prose">${proseMarkup(linked(prose, links))}${
          path.startsWith("src/") && suite !== undefined ? `<p>The suite is after ${escaped(suite.source)}.</p>` : ""
        }</div>`,
      )
    ),
  ].join("\n")
}

const footer = ({ name, suite }: Subject, { titles }: Links): string => {
  const next = Object.entries(suite?.page?.next ?? {}).map(([name, why]) => {
    const title = titles.get(name)
    if (title === undefined) throw new Error(`a page leads to ${name}, which has none`)
    return `<a href="${pageOf({ name })}.html">${escaped(title)}</a>: ${escaped(why)}.`
  })
  return `<footer>${next.length === 0 ? "" : `<p><b>Read next.</b> ${next.join(" ")}</p>`}${
    suite === undefined ? "" : `<p>Check it yourself: <code>npx touchstone check ${name}</code></p>`
  }</footer>`
}

/** The page of a subject, as HTML. */
export const specificationPage = (subject: Subject, links: Links): string =>
  sitePage({
    title: titleOf(subject),
    description: subject.suite?.page?.purpose ?? subject.suite?.description ?? titleOf(subject),
    body: [
      `<main id="main">`,
      opening(subject, links),
      stories(subject, links),
      results(subject),
      assumptions(subject),
      source(subject, links),
      "</main>",
      footer(subject, links),
    ].join("\n"),
  })
