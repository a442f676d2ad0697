/**
 * The page of a specification: a summary with the defining run, the argument, the scenarios, the algorithm, the
 * properties, the results, and the source.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { ProtocolPage } from "../../model-check/suite-definition/protocol-page.ts"
import { algorithmSection, roleDefinitions } from "./algorithm-section.ts"
import { argumentSection } from "./argument.ts"
import { loadSection } from "./balancer-comparison.ts"
import type { SearchEntry } from "./browser/search.ts"
import { evidenceLines } from "./evidence.ts"
import { faultMatrixSection } from "./fault-matrix-section.ts"
import { storyLabel } from "./kind-label.ts"
import { kitSection } from "./kit-section.ts"
import { type Definition, folded, inline, proseMarkup, type Section, section, textOf } from "./markup.ts"
import { PROBLEMS } from "./problems.ts"
import { propertySection } from "./property-section.ts"
import { basedOn } from "./publications.ts"
import { resultSection } from "./result-section.ts"
import type { Page } from "./site-page.ts"
import { sourcePageOf } from "./source-page.ts"
import { definingRunOf, firstFigure, goodCase, storyConfigurations, storyMarkup } from "./story.ts"
import { isPorted, linked, type Links, pageOf, pathOf, type Subject, titleOf } from "./subject.ts"
import { siteTerms } from "./terms.ts"

const anchor = (name: string, { titles }: Links): string => {
  const title = titles.get(name)
  if (title === undefined) throw new Error(`a page links to ${name}, which has no page`)
  return `<a href="${pageOf({ name })}.html">${escaped(title)}</a>`
}

/** The top of a page without a suite: a problem, or a shared component. */
const plainOpening = (subject: Subject, links: Links): string => {
  const titled = subject.files.filter(({ title }) => title !== undefined)
  const { prose = "" } = titled.find(({ path }) => path.startsWith("src/")) ?? titled[0] ?? {}
  const users = (subject.users ?? []).map((name) => anchor(name, links))
  const lead = PROBLEMS[subject.name] ?? subject.suite?.description.concat(".")
  return `<h1>${escaped(titleOf(subject))}</h1>
${lead === undefined ? "" : `<p class="lead">${escaped(lead)}</p>`}
<div class="prose">${proseMarkup(linked(prose, links))}</div>
${users.length === 0 ? "" : `<p><b>Used by:</b> ${users.join(", ")}.</p>`}`
}

/** A protocol's guarantees and their limits: terms, with their words as Markdown. */
export const summaryOf = (page: ProtocolPage): ReadonlyArray<readonly [term: string, words: string]> => [
  ["Guarantees", page.promises],
  ["Assumptions", page.assumes],
  ["Not guaranteed", page.doesNotPromise],
  ...page.costs === undefined ? [] : [["Cost", page.costs] as const],
]

/** The line of links that follows a summary, as Markdown. */
export const shortcuts = ({ code, evidence }: { readonly evidence: string; readonly code: string }): string =>
  `[Rules](#algorithm) · [Argument](#why-it-works) · [Evidence](${evidence}) · [Code](${code})`

/** The top of a protocol's page: its names, purpose, origin and guarantees, beside its defining run. */
const opening = (subject: Subject, links: Links): readonly [top: string, ...ReadonlyArray<Section>] => {
  const { page, source = "" } = subject.suite ?? {}
  if (page === undefined) return [plainOpening(subject, links)]
  const render = (words: string): string => inline(linked(words, links))
  const title = titleOf(subject)
  const keywords = (page.keywords ?? []).filter((keyword) => keyword.toLowerCase() !== title.toLowerCase())
  const list = [...summaryOf(page), ["Easy to miss", page.surprise]].map(([term, words]) =>
    `<dt>${term}</dt><dd>${render(words)}</dd>`
  )
  const evidence = evidenceLines(subject).map(inline).join(" <br>")
  const good = firstFigure(subject)
  const line = shortcuts({ evidence: "#properties", code: `${sourcePageOf(subject)}.html` })
  const hasTargets = page.whyItWorks !== undefined && subject.files.length > 0 && (subject.roles ?? []).length > 0
  const introduction = `<div><h1>${escaped(title)}</h1>
${keywords.length === 0 ? "" : `<p class="quiet keywords">${escaped(keywords.join(" · "))}</p>`}
<p class="lead">${render(page.purpose)}</p>
${proseMarkup(linked(page.idea, links))}
<p class="quiet">${inline(basedOn(source))}${
  page.usedIn === undefined ? "" : ` <b>Used in:</b> ${render(page.usedIn)}`
}</p></div>`
  const summary = `${good}
<dl>${list.join("\n")}${evidence === "" ? "" : `<dt>Evidence</dt><dd>${evidence}</dd>`}</dl>
${hasTargets ? `<p>${inline(line)}</p>` : ""}`
  const columns = (content: string): string => `<div${good === "" ? "" : ` class="first"`}>${content}</div>`
  // A balancer's load over time says more than its trace does, so it comes first.
  return page.group === "balance"
    ? [introduction, loadSection(subject.name.split("/")[1] ?? ""), section("summary", "Summary", columns(summary))]
    : [columns(introduction + summary)]
}

const stories = (subject: Subject, links: Links): Section | undefined => {
  const shown = (subject.suite === undefined ? [] : storyConfigurations(subject.suite))
    .flatMap(({ name }) => subject.checked.filter(({ outcome }) => outcome.configuration === name))
  if (shown.length === 0) return undefined
  // The top of the page then shows the first scenario already, in place of the normal case.
  const hasDefiningRun = definingRunOf(subject) !== undefined
  return section(
    "stories",
    "Scenarios",
    `<p class="quiet">The model checker found these traces. <span class="screen">The arrow keys step through them.</span></p>`,
    hasDefiningRun && subject.suite?.page?.good ? folded("Normal run", "", goodCase(subject), ` id="normal-run"`) : "",
    ...shown.map((checked, index) => storyMarkup(subject, checked, links, index === 0 && !hasDefiningRun)),
  )
}

const inCamelCase = (name: string): string => name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase())

/** The links to the source and the API. */
const source = (subject: Subject, links: Links): Section | undefined => {
  const { files, name } = subject
  if (files.length === 0) return undefined
  const [family = "", own = ""] = name.split("/")
  const exported = inCamelCase(own)
  const isExported = files.some((file) => file.path.startsWith("src/") && file.exported.includes(exported))
  const api = isExported ? links.api.get(exported) : undefined
  return section(
    "source",
    "Source",
    `<p><a href="${sourcePageOf(subject)}.html">Read the annotated source</a>${
      api === undefined ? "" : ` or the <a href="../${api}">API reference</a>`
    }.</p>`,
    isExported ? `<p><code>import { ${exported} } from "touchstone/${family}"</code></p>` : "",
  )
}

const related = ({ suite }: Subject, links: Links): Section | undefined => {
  const items = Object.entries(suite?.page?.next ?? {}).map(([name, why]) =>
    `<li>${anchor(name, links)} <span>${
      inline(why.charAt(0).toUpperCase() + why.slice(1).replace(/\.$/, ""))
    }.</span></li>`
  )
  return items.length === 0
    ? undefined
    : section("related", "Related protocols", `<ul class="list">${items.join("\n")}</ul>`)
}

const descriptionOf = (subject: Subject): string => {
  const { name, suite } = subject
  return textOf(inline(suite?.page?.purpose ?? suite?.description ?? PROBLEMS[name] ?? titleOf(subject)))
}

/** The search entries of a subject: its page, its stories, its roles, and these properties. */
export const searchEntries = (
  subject: Subject,
  properties: ReadonlyArray<Definition> = [],
): ReadonlyArray<SearchEntry> => {
  const { page, source } = subject.suite ?? {}
  const [title, url] = [titleOf(subject), pathOf(subject)]
  const text = [
    descriptionOf(subject),
    page?.idea,
    page?.usedIn,
    source,
    page?.promises,
    page?.doesNotPromise,
    page?.surprise,
  ]
  const entryOf = (kind: SearchEntry["kind"]) => ({ id, name, text }: Definition): SearchEntry => (
    { kind, title: name, context: title, url: `${url}#${id}`, isAdvanced: isPorted(subject), text }
  )
  return [
    {
      kind: "specification",
      title,
      context: subject.suite === undefined ? "Specification" : subject.name,
      url,
      keywords: page?.keywords ?? [],
      isAdvanced: isPorted(subject),
      text: textOf(inline(text.join(" "))),
    },
    ...Object.entries(page?.configurations ?? {}).flatMap(([name, { story }]): ReadonlyArray<SearchEntry> =>
      story === undefined ? [] : [{
        kind: "detail",
        title: story.title,
        context: `${title}: ${storyLabel(page, name).toLowerCase()}`,
        url: `${url}#${story.id}`,
        isAdvanced: isPorted(subject),
        text: textOf(inline(story.why)),
      }]
    ),
    ...roleDefinitions(subject).map(entryOf("detail")),
    ...properties.map(entryOf("property")),
  ]
}

/** The page of a subject. */
export const specificationPage = (subject: Subject, links: Links): Page => {
  const { suite } = subject
  const [top, ...first] = opening(subject, links)
  const properties = propertySection(subject, links)
  const sections = [
    ...first,
    argumentSection(subject, links),
    stories(subject, links),
    algorithmSection(subject, links, properties?.formulas),
    properties,
    faultMatrixSection(subject),
    resultSection(subject),
  ].filter((section) => section !== undefined)
  const [body, terms] = siteTerms([top, ...sections.map(({ markup }) => markup)].join("\n"))
  const last = [terms, kitSection(subject), source(subject, links), related(subject, links)]
    .filter((section) => section !== undefined)
  return {
    path: pathOf(subject),
    title: titleOf(subject),
    description: descriptionOf(subject),
    body: [body, ...last.map(({ markup }) => markup)].join("\n"),
    outline: [...sections, ...last].map(({ id, title }) => ({ id, title })),
    isWide: true,
    scripts: suite?.page?.group === "balance" ? ["load-charts.js"] : [],
    search: searchEntries(subject, properties?.defined),
  }
}
