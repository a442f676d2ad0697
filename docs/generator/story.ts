/**
 * Stories: counterexamples, and ways to a good end, as a headline, a reason, a trace to step through, and what helps.
 *
 * @module
 */
import { Effect } from "effect"
import { check } from "../../model-check/check/check.ts"
import { toldInRounds } from "../../model-check/explorer/story-order.ts"
import { type Outcome, showArguments, type Suite, withShown } from "../../model-check/index.ts"
import { fairnessLines, loopWords } from "../../model-check/report/forever.ts"
import { escaped } from "../../model-check/report/markup.ts"
import { reasonOf } from "../../model-check/report/reason.ts"
import { playerMarkup, traceMarkup } from "../../model-check/report/space-time-drawing.ts"
import { type SpaceTime, spaceTimeOf } from "../../model-check/report/space-time.ts"
import { tellingOf } from "../../model-check/report/telling.ts"
import type { Story } from "../../model-check/suite-definition/protocol-page.ts"
import type { PropertyResult } from "../../model-check/touchstone.ts"
import { type Model, type Trace, variables } from "../../src/index.ts"
import { codeMarkup, folded, inline } from "./site-page.ts"
import { type Checked, inWords, linked, type Links, type Subject } from "./subject.ts"

/** A result with its trace. */
type Traced = PropertyResult & { readonly trace: Trace }

/** The result whose trace is told: of the property that is named, or of the violated one. */
const tracedOf = ({ configuration, report, suite }: Outcome, property?: string): Traced => {
  const result = report.properties.find(({ name, verdict }) =>
    property === undefined ? verdict === "violated" : name === property
  )
  if (result?.trace === undefined) throw new Error(`there is no trace to tell of ${suite}/${configuration}`)
  return result as Traced
}

/** The shortest way to the good case of a page, and the model that goes it: its states remember what its properties need. */
const wayTo = ({ configurations, name, page }: Suite): readonly [Model<any>, Traced] => {
  const { configuration, reaches = "" } = page?.good ?? {}
  const { constants = {}, model } = configurations.find(({ name }) => name === configuration) ?? {}
  const made = model?.(constants)
  const good = typeof reaches === "function" ? variables({}).reachable(reaches) : made?.properties[reaches]
  if (made === undefined || good === undefined) {
    throw new Error(`the good case of ${name} is none of its configurations`)
  }
  const sought = made.withProperties?.({ good }) ?? { ...made, properties: { good } }
  const [result] = Effect.runSync(check(sought)).properties
  if (result?.trace === undefined) throw new Error(`the good case of ${name} is never reached`)
  return [sought, result as Traced]
}

/** A trace as its protocol tells it, in rounds; or in general terms, with what the suite can show. */
const diagramOf = (
  { suite }: Subject,
  model: Model<any>,
  { name, trace }: Traced,
  { telling }: Pick<Story, "telling"> = {},
): SpaceTime => {
  const told = toldInRounds(model, trace, model.properties[name]?.about === "steps")
  return suite?.page === undefined
    ? spaceTimeOf(model, withShown(model, told, suite?.show ?? {}))
    : spaceTimeOf(model, told, tellingOf({ ...suite.page, ...telling }, model.processes))
}

/** The good case of a protocol, if its page has one. */
export const goodCase = (subject: Subject): string => {
  const { suite } = subject
  const { good, looks = {} } = suite?.page ?? {}
  if (suite === undefined || good === undefined) return ""
  const line = (kind: string, words: string): string =>
    `<li><svg aria-hidden="true"><line class="${kind}" x1="0" x2="${
      kind.startsWith("message") ? 80 : 100
    }%" y1="50%" y2="50%"/></svg>${escaped(words)}</li>`
  const [model, way] = wayTo(suite)
  const diagram = diagramOf(subject, model, way)
  return `<figure><figcaption>${escaped(good.title)}</figcaption>
${traceMarkup(diagram)}
<ul class="key trace">${
    [
      ...diagram.messages.length === 0 ? [] : [
        line("message arrives ends", "message"),
        line("message underway", "still on its way"),
        line("message lost ends", "never arrives"),
      ],
      ...Object.entries(looks).map(([look, words]) => line(look, words)),
    ].join("")
  }</ul></figure>`
}

/** How the code of a variant differs, and what is said of that: by the function that makes its model, or by its row in the suite. */
export const changeOf = ({ suiteFile }: Subject, { model, outcome }: Checked) =>
  suiteFile?.functions.find(({ name }) => name === model.name) ??
    suiteFile?.rows.find(({ name }) => name === outcome.configuration)

/** A story in general terms, for a suite that tells none: the comment at its row is its headline. */
const general = (subject: Subject, checked: Checked): Story => {
  const { configuration } = checked.outcome
  const said = changeOf(subject, checked)?.prose.split(/(?<=\.)\s/)[0] ?? ""
  return {
    id: configuration,
    title: said === ""
      ? inWords(configuration.replace(/^sabotage-|(-F?\d+)+$/g, ""))
      : said.replaceAll(/[.`]/g, "").replaceAll("\n", " "),
    why: `Then \`${tracedOf(checked.outcome).name}\` is violated.`,
    end: "",
  }
}

/** A story, folded unless it is the first. */
export const storyMarkup = (subject: Subject, checked: Checked, links: Links, isOpen: boolean): string => {
  const { outcome } = checked
  const { configuration, model, suite } = outcome
  const own = subject.suite?.page?.configurations[configuration]?.story
  const story = own ?? general(subject, checked)
  const result = tracedOf(outcome, story.property)
  const why = (result.fairness ?? []).map(({ parameters, ...kept }) => ({
    ...kept,
    parameters: showArguments(parameters),
  }))
  const forever = loopWords(result.trace)
  const said = (words: string): string => inline(linked(words, links))
  const change = configuration.startsWith("sabotage") ? changeOf(subject, checked) : undefined
  const below = [
    ...own === undefined && forever === undefined ? [`<p>${escaped(reasonOf(model, result) ?? "")}</p>`] : [],
    ...forever === undefined ? [] : [`<p>${escaped(forever.replace(/^then s/, "S").replace(/^then n/, "N"))}.</p>`],
    ...story.rule === undefined ? [] : [`<p><b>The missing rule:</b> ${said(story.rule)}</p>`],
    ...own === undefined || story.rule !== undefined
      ? []
      : ["<p><b>No rule is missing:</b> this is the protocol as it is.</p>"],
    ...story.helps === undefined ? [] : [`<p><b>What helps:</b> ${said(story.helps)}</p>`],
  ]
  return folded(
    escaped(story.title),
    said(story.why),
    [
      playerMarkup(diagramOf(subject, model, result, story), story.end, below.join("\n")),
      ...why.length === 0 ? [] : [
        `<details class="change"><summary>Why nobody is put off unfairly</summary><pre tabindex="0">${
          escaped(fairnessLines(why).join("\n"))
        }</pre></details>`,
      ],
      ...change === undefined ? [] : [
        `<details class="change"><summary>What was changed in the code</summary>${codeMarkup(change.code)}</details>`,
      ],
      `<p class="quiet"><a href="../explore.html?${suite}/${configuration}">Try it yourself</a>, step by step, or check it: <code>npx touchstone check ${suite}/${configuration}</code></p>`,
    ].join("\n"),
    ` class="story" id="${story.id}"${isOpen ? " open" : ""}`,
  )
}
