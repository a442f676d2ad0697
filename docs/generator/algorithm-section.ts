/**
 * The algorithm on a specification page, after figure 2 of the Raft paper: for each role its state, its messages, and
 * the rule of each handler beside its code.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { Role, Rule } from "./algorithm/roles.ts"
import type { Field } from "./algorithm/schemas.ts"
import { codeMarkup, counted, folded, inline } from "./markup.ts"
import { linked, type Links, pageOf, type Subject } from "./subject.ts"

const STORAGE = {
  durable: "Durable state <span>written to disk before anything is sent</span>",
  unforced: "Unforced state <span>written without fsync, so a crash may lose it</span>",
  volatile: "Volatile state <span>reset by a crash</span>",
}

/** The words for a handler's key, in the order of the page. A name may follow them. */
const EVENTS: { readonly [key: string]: string } = {
  start: "On start",
  inputs: "On input",
  receive: "On message",
  timers: "On timeout",
  closed: "When a connection closes",
  restart: "On recovery",
  chances: "To draw at random",
  choose: "To route a request",
  release: "When a request ends",
  join: "When a backend joins",
  leave: "When a backend leaves",
}

const SEMANTICS =
  `A process handles one event at a time; inputs come from its application. The rules for an event run in order, and
do nothing unless their conditions hold. A crash may interrupt a broadcast, and cancels all timers. Without a recovery
rule, the start rule then runs again.`

/** A role with more rules has a heading for each of its files. */
const MAX_UNGROUPED = 12

const rankOf = ({ events }: Rule): number => Object.keys(EVENTS).indexOf(events[0].key)

const code = (text: string): string => `<code>${escaped(text)}</code>`

const eventWords = ({ events }: Rule): string =>
  Array.from(
    Map.groupBy(events, ({ key }) => key),
    ([key, same]) =>
      `${EVENTS[key]} ${same.flatMap(({ name = key }) => name === key ? [] : code(name)).join(", ")}`.trimEnd(),
  ).join(" · ")

/** The anchor of a role on its page. */
const idOf = ({ name }: Role): string => `role-${name}`

const roleMarkup = (role: Role, links: Links): string => {
  const { about, helpers, messages, name, parameters, rules, state, types } = role
  const render = (markdown: string): string => inline(linked(markdown, links))
  const field = ({ initial, meaning, name, parts, type }: Field & { readonly initial?: string | undefined }): string =>
    `<div><dt><b>${code(name)}</b> ${type && code(type)}</dt><dd>${render(meaning)}${
      initial === undefined || initial === name ? "" : ` <span class="quiet">Initially ${code(initial)}.</span>`
    }${parts.map(([path, meaning]) => `<br>${code(path)}: ${render(meaning)}`).join("")}</dd></div>`
  const fields = (title: string, all: ReadonlyArray<Field>): string =>
    all.length === 0 ? "" : `<h4>${title}</h4><dl class="fields">${all.map(field).join("\n")}</dl>`
  // Files may have helpers of the same name, and a link must not lead to the wrong one.
  const anchorOf = (word: string): string | undefined =>
    helpers.filter((helper) => helper.name === word).length === 1 ? `${name}.${word}` : undefined
  const row = (title: string, { code, text }: Pick<Rule, "code" | "text">, id?: string): string =>
    `<div class="rule"${id === undefined ? "" : ` id="${id}"`}><p><b>${title}</b> ${render(text)}</p>${
      codeMarkup(code, "ts", (word) => code.includes(`${word}(`) ? anchorOf(word)?.replace(/^/, "#") : undefined)
    }</div>`
  const timers = new Set(
    rules.flatMap(({ events }) => events).filter(({ key }) => key === "timers")
      .map(({ name }) => name === undefined ? "one for each process or call that it waits for" : code(name)),
  )
  const topics = Map.groupBy(rules, ({ topic }) => rules.length > MAX_UNGROUPED ? topic : "")
  return folded(
    code(name),
    "",
    [
      `<p>${render(about)}</p>`,
      fields("Parameters", parameters),
      ...Object.entries(STORAGE).map(([kind, title]) => fields(title, state.filter(({ storage }) => storage === kind))),
      fields("Messages received", messages),
      fields("Types", types),
      timers.size === 0 ? "" : `<h4>Timers <span>${[...timers].join(", ")}</span></h4>`,
      ...[...topics].flatMap(([topic, rules]) => [
        `<h4>Rules${topics.size === 1 ? "" : `: ${topic.replaceAll("-", " ")}`}</h4>`,
        ...rules.toSorted((one, other) => rankOf(one) - rankOf(other)).map((rule) => row(eventWords(rule), rule)),
      ]),
      helpers.length === 0
        ? ""
        : `<details class="change"><summary>${counted(helpers.length, "definition")} that the code uses</summary>${
          helpers.map((helper) => row(code(helper.name), helper, anchorOf(helper.name))).join("\n")
        }</details>`,
    ].join("\n"),
    ` class="role" id="${idOf(role)}" open`,
  )
}

/** The section on a subject's roles. Those that another protocol defines are links to its page. */
export const algorithmSection = ({ roles = [] }: Subject, links: Links): string => {
  if (roles.length === 0) return ""
  const own = roles.filter(({ definedBy }) => definedBy === undefined)
  const anchors = roles.map(({ definedBy, ...role }) =>
    `<a href="${definedBy === undefined ? "" : `${pageOf({ name: definedBy })}.html`}#${idOf(role)}">${
      code(role.name)
    }</a>${definedBy === undefined ? "" : ` (of ${escaped(links.titles.get(definedBy) ?? definedBy)})`}`
  )
  return `<section class="algorithm"><h2 id="algorithm">Algorithm</h2>
${roles.length === 1 && own.length === 1 ? "" : `<p><b>Roles:</b> ${anchors.join(", ")}.</p>`}
${own.some(({ messages }) => messages.length > 0) ? `<p class="quiet">${SEMANTICS}</p>` : ""}
${own.length === 0 ? "" : `<p class="screen"><label><input type="checkbox" checked> Show the code</label></p>`}
${own.map((role) => roleMarkup(role, links)).join("\n")}</section>`
}
