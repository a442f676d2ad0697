/**
 * The section "Why it works", and the lists of the properties and the bugs that its argument cites.
 *
 * @module
 */
import { FAILURE_KINDS, kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { markOf } from "../../src/model/properties/mark.ts"
import { BUG, citationsOf, type CitedBug, type CitedProperty, PROPERTY } from "./citations.ts"
import { blocks, headed, labelled, list, literalWithCode, unwrapped } from "./markdown.ts"
import { counted, proseMarkup, type Section, section } from "./markup.ts"
import { coverageOf } from "./proof-coverage.ts"
import { explanation, sentence } from "./property-section.ts"
import { scenarioWords } from "./result-section.ts"
import { linked, type Links, type Subject } from "./subject.ts"

const ARGUMENT = "Why it works"

const CITED = "Properties and bugs in the argument"

const anchorOf = (name: string): string => `why-${name.replaceAll(/\W+/g, "-").toLowerCase()}`

const target = (name: string): string => `<a id="${anchorOf(name)}"></a>`

const propertyItem = (subject: Subject, links: Links, { checked, name, statement }: CitedProperty): string => {
  const meaning = checked && explanation(subject, links, name, checked.property).meaning
  if (meaning === undefined && statement === undefined) {
    throw new Error(`describe ${name} under claims on the page of ${subject.name}`)
  }
  const { isPartial } = coverageOf(subject, name)
  const proved = `[proved](#proof)${isPartial ? " in part" : ""}`
  const mark = markOf(checked?.property)
  const evidence = [
    ...mark === undefined || mark === statement?.kind ? [] : [`a ${mark}`],
    ...statement === undefined ? [] : [statement.kind === "lemma" ? "a lemma of the [proof](#proof)" : proved],
    ...checked === undefined ? [] : [checked.isOnlyFuzzed ? "fuzzed" : "model-checked"],
  ]
  // A lemma may say less than the checked property of its name.
  const words = statement?.kind !== "lemma" && meaning || literalWithCode(statement!.description)
  return `${target(name)}**\`${name}\`** (${evidence.join("; ")}): ${sentence(words)}`
}

const explorerUrl = ({ configuration, suite }: CitedBug): string =>
  `../explore.html?${suite.name}/${configuration.name}`

/** The address of a bug's run: its diagram on this page, or else the explorer. Markdown can only name the run. */
const runUrl = ({ checked, suite }: Subject, bug: CitedBug, isExplorable: boolean): string => {
  const isDrawn = checked.some(({ outcome }) => outcome.configuration === bug.name)
  const story = isDrawn ? suite?.page?.configurations[bug.name]?.story : undefined
  if (story !== undefined) return `#${story.id}`
  return isExplorable ? explorerUrl(bug) : `#${anchorOf(bug.name)}`
}

/** @param described - the properties that the page describes elsewhere. */
const bugItem = (bug: CitedBug, described: ReadonlyArray<string>, isExplorable: boolean): string => {
  const { configuration, name, property, steps, suite } = bug
  const meaning = described.includes(property) ? undefined : suite.page?.claims?.[property]
  const path = `${suite.name}/${configuration.name}`
  const { label } = FAILURE_KINDS[kindOf(suite.page, configuration.name)]
  const description = scenarioWords({ suite }, configuration)
  return `${target(name)}**${label}:** ${isExplorable ? `[${description}](${explorerUrl(bug)})` : description}. ` +
    `This violates \`${property}\`${meaning ? ` (${meaning})` : ""}${steps ? ` in ${counted(steps, "step")}` : ""}: ` +
    `\`${path}\`.`
}

/** The argument, and the lists that its citations link to. Both are Markdown, with unresolved links to pages. */
const partsOf = (subject: Subject, links: Links, isExplorable: boolean) => {
  const { departures, whyItWorks } = subject.suite?.page ?? {}
  if (whyItWorks === undefined) return undefined
  const { bugs, properties } = citationsOf(subject.suite!)
  const described = [...properties.map(({ name }) => name), ...CORE_PROTOCOLS[subject.name]?.properties ?? []]
  const prose = blocks(...whyItWorks.map(unwrapped), labelled("Our version", departures && unwrapped(departures)))
    .replaceAll(PROPERTY, (_, name: string) => `[\`${name}\`](#${anchorOf(name)})`)
    .replaceAll(BUG, (_, name: string) => `](${runUrl(subject, bugs.find((bug) => bug.name === name)!, isExplorable)})`)
  const cited = blocks(
    "These properties check the steps of the argument:",
    list(properties.map((one) => propertyItem(subject, links, one))),
    "To print the run in which a property is violated, pass its name to `npx touchstone check`:",
    list(bugs.map((one) => bugItem(one, described, isExplorable))),
  )
  return { cited, prose }
}

/** The section on a Markdown page, and the lists for its evidence. Both are "" if the page has no argument. */
export const markdownArgument = (subject: Subject, links: Links): readonly [argument: string, cited: string] => {
  const { cited = "", prose = "" } = partsOf(subject, links, false) ?? {}
  return [headed(`## ${ARGUMENT}`, prose), headed(`### ${CITED}`, cited)]
}

/** The section on the site, which folds the lists. */
export const argumentSection = (subject: Subject, links: Links): Section | undefined => {
  const parts = partsOf(subject, links, true)
  const render = (markdown: string): string => proseMarkup(linked(markdown, links))
  return parts && section(
    "why-it-works",
    ARGUMENT,
    `<div class="prose argument">${render(parts.prose)}<details class="change"><summary>${CITED}</summary>${
      render(parts.cited)
    }</details></div>`,
  )
}
