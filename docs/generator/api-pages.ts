/**
 * The API reference: an index per entry point, grouped by `@category`, and a page per category.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import { ApiEntries, categoryPath, type Entry, slug } from "./api-entries.ts"
import { guaranteesMarkup } from "./api-guarantees.ts"
import type { ApiModule } from "./api-model.ts"
import { ADVANCED, ADVANCED_CATEGORIES, ENTRY_POINTS, groupOfEntryPoint, UNEXPORTED } from "./entry-points.ts"
import { advancedSection, textOf } from "./markup.ts"
import type { NavigationLink } from "./navigation.ts"
import type { Page } from "./site-page.ts"
import type { Subject } from "./subject.ts"

/** The names that come first in the index of `touchstone`, in the order in which a new user needs them. */
export const ESSENTIALS: ReadonlyArray<string> = [
  ...["variables", "model", "action", "always", "reachable", "eventually", "leadsTo", "deadlockFree", "check"],
  ...["names", "record", "set", "fair", "machine", "process", "next", "send", "system", "unordered", "fifo"],
]

/** The categories that come last in every entry point. */
const LAST = ["Other", ...ADVANCED_CATEGORIES]

const modulePath = (module: string): string => `api/${slug(module)}.html`

type Category = readonly [title: string, entries: ReadonlyArray<Entry>]

const isType = ({ declarations }: Entry): boolean =>
  declarations.every(({ kind }) => kind === "type" || kind === "interface")

/** A module's entries by category: the described categories in their order, the others alphabetically; values before types. */
const categorised = ({ categories }: ApiModule, entries: ReadonlyArray<Entry>): ReadonlyArray<Category> => {
  const first = ["Essentials", ...categories.map(([name]) => name)]
  const place = (category: string): number => {
    if (LAST.includes(category)) return first.length + 1 + LAST.indexOf(category)
    return first.includes(category) ? first.indexOf(category) : first.length
  }
  const essential = ({ name }: Entry): number =>
    ESSENTIALS.includes(name) ? ESSENTIALS.indexOf(name) : ESSENTIALS.length
  const sorted = entries.toSorted((one, other) =>
    essential(one) - essential(other) || Number(isType(one)) - Number(isType(other)) ||
    one.name.localeCompare(other.name, "en")
  )
  return [...Map.groupBy(sorted, ({ category }) => category)]
    .toSorted(([one], [other]) => place(one) - place(other) || one.localeCompare(other, "en"))
}

/** The pages of the reference, its parts of the sidebar, and the URL of each exported name. */
export interface ApiReference {
  readonly pages: ReadonlyArray<Page>
  readonly link: NavigationLink
  readonly advancedLink: NavigationLink
  readonly urls: ReadonlyMap<string, string>
  /** A message for each name in a signature that the reference does not define. */
  readonly problems: ReadonlyArray<string>
}

/** The pages of an entry point, and its link in the sidebar. */
interface ModulePages {
  readonly index: Page
  readonly categories: ReadonlyArray<Page>
  readonly link: NavigationLink
}

const INDEX = "api/index.html"

/** The index of the entry points, by group, and its links in the sidebar. */
const groupedIndex = (modules: ReadonlyArray<ModulePages>): Omit<ApiReference, "urls" | "problems"> => {
  const membersOf = (group: string): ReadonlyArray<ModulePages> =>
    ENTRY_POINTS[group].flatMap((name) => modules.filter(({ index }) => index.title === name))
  const list = (group: string): string =>
    `<ul class="list">${
      membersOf(group).map(({ index: { description, path, title } }) =>
        `<li><a href="../${path}"><code>${title}</code></a> <span>${escaped(description)}</span></li>`
      ).join("\n")
    }</ul>`
  const linkOf = (group: string): NavigationLink => ({
    title: group,
    path: `${INDEX}#${slug(group)}`,
    children: membersOf(group).map(({ link }) => link),
  })
  const groups = Object.keys(ENTRY_POINTS).filter((group) => group !== ADVANCED)
  const index: Page = {
    path: INDEX,
    title: "API reference",
    description: "The entry points of the package, and their exports.",
    body: `<h1>API reference</h1>
<p class="lead">The entry points are grouped by task. To write a model, start with the <a href="touchstone.html#essentials">essentials of <code>touchstone</code></a>.</p>
${groups.map((group) => `<h2 id="${slug(group)}">${group}</h2>${list(group)}`).join("\n")}
${
  advancedSection(
    "The low-level API, checks on a cluster, fault injection, and ported specifications.",
    list(ADVANCED),
  )
}`,
  }
  return {
    pages: [index, ...modules.flatMap(({ categories, index }) => [index, ...categories])],
    link: { title: index.title, path: INDEX, children: groups.map(linkOf) },
    advancedLink: { ...linkOf(ADVANCED), title: "Advanced entry points" },
  }
}

const essentialsOf = ({ name }: ApiModule, entries: ReadonlyArray<Entry>): ReadonlyArray<Entry> => {
  const listed = (name === "touchstone" ? ESSENTIALS : []).map((essential) => {
    const entry = entries.find((entry) => entry.name === essential)
    if (entry === undefined) throw new Error(`the essential name ${essential} is not exported by touchstone`)
    return entry
  })
  return [...new Set([...listed, ...entries.filter(({ category }) => category === "Essentials")])]
}

const ABOUT_UNEXPORTED = "Signatures mention these names, but no entry point exports them."

const aboutOf = (api: ApiEntries, { categories }: ApiModule, category: string): string =>
  api.prose(new Map([[UNEXPORTED, ABOUT_UNEXPORTED], ...categories]).get(category) ?? "")

const categoryPage = (
  api: ApiEntries,
  module: ApiModule,
  [category, entries]: Category,
  subjects: ReadonlyArray<Subject>,
): Page => {
  const { name } = module
  return {
    path: categoryPath({ module: name, category }),
    title: `${category} · ${name}`,
    description: `${category}: the API reference of ${name}.`,
    body: `<p class="quiet"><a href="../${modulePath(name)}">${name}</a></p><h1>${escaped(category)}</h1>
<div class="prose api">${guaranteesMarkup(name, entries, subjects)}${aboutOf(api, module, category)}${
  entries.map((entry) => api.markup(entry)).join("\n")
}</div>`,
    outline: entries.map(({ anchor, name }) => ({ id: anchor, title: name })),
    search: entries.flatMap((entry) => api.search(entry)),
  }
}

/** The index of an entry point. Its advanced categories are folded. */
const indexPage = (
  api: ApiEntries,
  module: ApiModule,
  main: ReadonlyArray<Category>,
  advanced: ReadonlyArray<Category>,
): Page => {
  const { markdown, name, reexports } = module
  const [path, description] = [modulePath(name), textOf(api.summary(module))]
  const sections = [
    ["Essentials", essentialsOf(module, [...main, ...advanced].flatMap(([, entries]) => entries))] as const,
    ...main.filter(([category]) => category !== "Essentials"),
    ["Re-exports", [...new Set(reexports.flatMap((id) => api.byId.get(id) ?? []))]] as const,
  ].filter(([, entries]) => entries.length > 0)
  const section = (heading: string) => ([title, entries]: Category): string =>
    `<${heading} id="${slug(title)}">${escaped(title)}</${heading}>${aboutOf(api, module, title)}${api.list(entries)}`
  const folded = advanced.length === 0
    ? []
    : [advancedSection(advanced.map(([title]) => title).join(" · "), advanced.map(section("h3")).join("\n"))]
  return {
    path,
    title: name,
    description,
    body: `<h1>${name}</h1><div class="prose api">${api.prose(markdown.replace(/^# .*\n+/, ""))}</div>${
      [...sections.map(section("h2")), ...folded].join("\n")
    }`,
    outline: [...sections.map(([title]) => title), ...folded.map(() => ADVANCED)]
      .map((title) => ({ id: slug(title), title })),
    search: [{
      kind: "api",
      title: name,
      context: "Entry point",
      url: path,
      isAdvanced: groupOfEntryPoint(name) === ADVANCED,
      text: description,
    }],
  }
}

const modulePages = (api: ApiEntries, module: ApiModule, subjects: ReadonlyArray<Subject>): ModulePages => {
  const [{ name }, path] = [module, modulePath(module.name)]
  const categories = categorised(module, api.all.filter((entry) => entry.module === name))
  const advanced = categories.filter(([title]) => ADVANCED_CATEGORIES.includes(title))
  const main = categories.filter((category) => !advanced.includes(category))
  const linkOf = ([title]: Category): NavigationLink => ({
    title,
    path: categoryPath({ module: name, category: title }),
  })
  const folded = advanced.length === 0
    ? []
    : [{ title: ADVANCED, path: `${path}#advanced`, children: advanced.map(linkOf) }]
  return {
    index: indexPage(api, module, main, advanced),
    categories: categories.map((category) => categoryPage(api, module, category, subjects)),
    link: { title: name, path, children: [...main.map(linkOf), ...folded] },
  }
}

/**
 * Builds the reference.
 *
 * @throws if `touchstone` lacks one of the {@link ESSENTIALS}, or an entry point belongs to no group.
 */
export const apiReference = (
  modules: ReadonlyArray<ApiModule>,
  subjects: ReadonlyArray<Subject> = [],
): ApiReference => {
  const api = new ApiEntries(modules)
  return {
    ...groupedIndex(modules.map((module) => modulePages(api, module, subjects))),
    urls: api.urlsByName,
    problems: api.undefinedNames,
  }
}
