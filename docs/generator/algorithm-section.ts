/**
 * The algorithm on a specification page, after figure 2 of the Raft paper: for each role its state, its messages, and
 * the rule of each handler beside its code. Extensions and variants are folded.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import { byEvent, changesBy, inPageOrder } from "./algorithm/events.ts"
import { EXTENSIONS } from "./algorithm/extensions.ts"
import type { Role } from "./algorithm/roles.ts"
import type { Field } from "./algorithm/schemas.ts"
import { variablesOf } from "./algorithm/variables.ts"
import { code, codeMarkup, counted, type Definition, folded, inline, type Section, section } from "./markup.ts"
import { sourceAnchorOf, sourcePageOf } from "./source-page.ts"
import { linked, type Links, pageOf, type Subject } from "./subject.ts"

/** The heading and the explanation of each kind of state. */
export const STORAGE = {
  durable: ["Durable state", "written to disk before anything is sent"],
  unforced: ["Unforced state", "written without fsync, so a crash may lose it"],
  volatile: ["Volatile state", "reset by a crash"],
}

const SEMANTICS =
  `A process handles one event at a time. An *input* is a request from its application. The rules for an event run in
order, and do nothing unless their conditions hold. To *respond* is to send a message to the sender, with the fields that
identify its request. To *defer* a message is to leave it in flight. Setting a running timer restarts it. A crash may
interrupt a broadcast, and cancels all timers. A process without a rule for recovery then runs its start rule again.`

const BALANCER_SEMANTICS =
  `Each request lists its candidates: the members that may serve it. One with a weight of 0 does not count. Without a
candidate, no backend is chosen, and the state does not change.`

const isBalancer = ({ rules }: Role): boolean => rules.some(({ events }) => events[0].key === "choose")

/** How the rules of these roles are to be read. */
export const semanticsOf = (roles: ReadonlyArray<Role>): ReadonlyArray<string> => [
  ...roles.some(({ messages }) => messages.length > 0) ? [SEMANTICS] : [],
  ...roles.some(isBalancer) ? [BALANCER_SEMANTICS] : [],
]

/** Beside a server with extensions, a client is a detail, which a page folds. */
export const isDetail = ({ name }: Role, roles: ReadonlyArray<Role>): boolean =>
  name.endsWith("Client") && roles.some((role) => Object.hasOwn(EXTENSIONS, role.name))

/** The anchor of a role on its page. */
const idOf = ({ name }: Role): string => `role-${name}`

/** A subject's own roles for the search, each with the names of its state and its messages. */
export const roleDefinitions = ({ roles = [] }: Subject): ReadonlyArray<Definition> =>
  roles.filter(({ definedBy }) => definedBy === undefined).map((role) => ({
    id: idOf(role),
    name: role.name,
    text: `State and messages: ${[...role.state, ...role.messages].map(({ name }) => name).join(", ")}`,
  }))

/** The anchor of a definition that a role's code uses. Files may have definitions of the same name, which get none. */
const anchorOf = ({ helpers, name }: Role, word: string): string | undefined =>
  helpers.filter((helper) => helper.name === word).length === 1 ? `${name}.${word}` : undefined

/** The paragraphs of an event's rules or of a definition, beside their code. */
const row = (
  role: Role,
  title: string,
  [first, ...others]: ReadonlyArray<string>,
  code: string,
  id?: string,
): string => {
  const urlOf = (word: string) => code.includes(`${word}(`) ? anchorOf(role, word)?.replace(/^/, "#") : undefined
  const words = [`<b>${title}</b> ${first}`, ...others].map((paragraph) => `<p>${paragraph}</p>`).join("")
  return `<div class="rule"${id === undefined ? "" : ` id="${id}"`}><div>${words}</div>${
    code && codeMarkup(code, "ts", urlOf)
  }</div>`
}

/** The files that have the code of a role's basic rules. */
export const filesOf = ({ rules }: Role): ReadonlyArray<string> => [
  ...new Set(inPageOrder(rules).filter(({ extension }) => extension === undefined).map(({ path }) => path)),
]

/** Renders Markdown with its links. */
type Render = (markdown: string) => string

const fieldsMarkup = (
  title: string,
  fields: ReadonlyArray<Field & { readonly initial?: string | undefined }>,
  render: Render,
): string =>
  fields.length === 0 ?
    "" :
    `${title && `<h4>${title}</h4>`}<dl class="fields">${
      fields.map(({ initial, meaning, name, parts, type }) => {
        const start = initial === undefined || initial === name
          ? ""
          : ` <span class="quiet">Initially ${code(initial)}.</span>`
        const lines = [render(meaning) + start, ...parts.map(([path, meaning]) => `${code(path)}: ${render(meaning)}`)]
        return `<div><dt><b>${code(name)}</b> ${type && code(type)}</dt><dd>${
          lines.filter((line) => line !== "").join("<br>")
        }</dd></div>`
      }).join("\n")
    }</dl>`

/** The state, messages and rules of one extension of a role, or of its basic algorithm. */
const partMarkup = (role: Role, id: string | undefined, render: Render): string => {
  const own = <A extends Pick<Field, "extension">>(all: ReadonlyArray<A>): ReadonlyArray<A> =>
    all.filter(({ extension }) => extension === id)
  const rules = own(role.rules)
  const timers = new Set(
    rules.flatMap(({ events }) => events).filter(({ key }) => key === "timers")
      .map(({ name }) =>
        name === undefined ? "one for each process or call that it waits for, named after it" : code(name)
      ),
  )
  const entries = byEvent(rules)
  const rows = entries.map((entry) => {
    // The code of a rule that several events share stands beside the first.
    const fresh = entry.rules.filter((rule) => entries.find((one) => one.rules.includes(rule)) === entry)
    const texts = entry.rules.map(({ text }) => render(text))
    return row(role, inline(entry.title), texts, fresh.map(({ code }) => code).join("\n\n"))
  })
  const changes = byEvent(changesBy(role.rules, id)).map(({ rules, title }) =>
    `<div><dt><b>${inline(title)}</b></dt><dd>${rules.map(({ text }) => render(text)).join("<br>")}</dd></div>`
  )
  return [
    ...Object.entries(STORAGE).map(([kind, [title, about]]) =>
      fieldsMarkup(`${title} <span>${about}</span>`, own(role.state).filter(({ storage }) => storage === kind), render)
    ),
    fieldsMarkup("Added fields", own(role.additions), render),
    fieldsMarkup("Messages received", own(role.messages), render),
    fieldsMarkup("Types", own(role.types), render),
    timers.size === 0 ? "" : `<h4>Timers <span>${[...timers].join(", ")}</span></h4>`,
    id === undefined
      ? fieldsMarkup("Definitions", role.terms.map((term) => ({ ...term, type: "", parts: [] })), render)
      : "",
    rows.length === 0 ? "" : `<h4>Rules</h4>\n${rows.join("\n")}`,
    changes.length === 0 ? "" : `<h4>Changes to other rules</h4><dl class="fields">${changes.join("\n")}</dl>`,
  ].join("\n")
}

const titleMarkup = ({ name, title }: Pick<Role, "name" | "title">): string =>
  title === undefined ? code(name) : inline(title)

const roleMarkup = (subject: Subject, role: Role, links: Links, isOpen: boolean): string => {
  const { about, helpers, name, parameters } = role
  const render: Render = (markdown) => inline(linked(markdown, links))
  const { basis = "the basic algorithm", extensions = [] } = EXTENSIONS[name] ?? {}
  const isExtended = extensions.length > 0
  const files = filesOf(role).filter((path) => subject.files.some((file) => file.path === path))
    .map((path) => `<a href="${sourcePageOf(subject)}.html#${sourceAnchorOf(role, path)}">${path}</a>`)
  const options = fieldsMarkup(isExtended ? "" : "Parameters", parameters, render)
  return folded(
    titleMarkup(role),
    "",
    [
      `<p>${render(about)}${
        isExtended
          ? ` The tables and rules describe ${basis}. The code also has the branches of the <a href="#${
            idOf(role)
          }-extensions">extensions</a>.`
          : ""
      }</p>`,
      files.length === 0 ? "" : `<p class="quiet files">Code: ${files.join(", ")}</p>`,
      isExtended ? "" : options,
      partMarkup(role, undefined, render),
      isExtended ? `<h4 id="${idOf(role)}-extensions">Extensions</h4>` : "",
      ...extensions.map(({ about, id, title }) =>
        `<details class="extension" id="${idOf(role)}-${id}"><summary><b>${title}</b><span>${
          render(about)
        }</span></summary>${partMarkup(role, id, render)}</details>`
      ),
      // Most parameters of such a role belong to its extensions.
      isExtended && options !== "" ? `<details class="change"><summary>Parameters</summary>${options}</details>` : "",
      helpers.length === 0
        ? ""
        : `<details class="change"><summary>${counted(helpers.length, "definition")} that the code uses</summary>${
          helpers.map(({ name, text, ...helper }) =>
            row(role, code(name), [render(text)], helper.code, anchorOf(role, name))
          ).join("\n")
        }</details>`,
    ].join("\n"),
    ` class="role" id="${idOf(role)}"${isOpen ? " open" : ""}`,
  )
}

/** The variables that are not the state of a role. Empty if there are none. */
const variablesMarkup = (subject: Subject, links: Links, formulas: ReadonlyArray<string>): string => {
  const rows = variablesOf(subject, formulas).map(({ meaning, names }) =>
    `<div><dt><b>${names.map(code).join(", ")}</b></dt><dd>${inline(linked(meaning, links))}</dd></div>`
  )
  return rows.length === 0 ? "" : `<dl class="fields">${rows.join("\n")}</dl>`
}

/**
 * The section on a subject's roles and variables. The roles that another protocol defines are links to its page.
 *
 * @param formulas - those of the page's properties, whose abbreviations it explains.
 */
export const algorithmSection = (
  subject: Subject,
  links: Links,
  formulas: ReadonlyArray<string> = [],
): Section | undefined => {
  const { roles = [] } = subject
  const variables = variablesMarkup(subject, links, formulas)
  if (roles.length === 0 && variables === "") return undefined
  const own = roles.filter(({ definedBy }) => definedBy === undefined)
  const anchors = roles.map(({ definedBy, ...role }) =>
    `<a href="${definedBy === undefined ? "" : `${pageOf({ name: definedBy })}.html`}#${idOf(role)}">${
      titleMarkup({ ...role, title: role.title?.replace(/^./, (first) => first.toLowerCase()) })
    }</a>${definedBy === undefined ? "" : ` (of ${escaped(links.titles.get(definedBy) ?? definedBy)})`}`
  )
  // Only a variant of another role has a title.
  const isMain = (role: Role): boolean => role.title === undefined && !isDetail(role, roles)
  const made = section(
    "algorithm",
    "Algorithm",
    roles.length <= 1 && own.length === roles.length ? "" : `<p><b>Roles:</b> ${anchors.join(", ")}.</p>`,
    ...semanticsOf(own).map((words) => `<p class="quiet">${inline(words)}</p>`),
    own.length === 0 ? "" : `<p class="screen"><label><input type="checkbox" checked> Show the code</label></p>`,
    own.map((role) => roleMarkup(subject, role, links, isMain(role))).join("\n"),
    variables === "" ? "" : folded(
      "Variables of the properties",
      roles.length === 0 ? "" : "The environment, records of the past, and abbreviations.",
      variables,
      ` id="variables"${roles.length === 0 ? " open" : ""}`,
    ),
  )
  return { ...made, markup: `<section class="algorithm">${made.markup}</section>` }
}
