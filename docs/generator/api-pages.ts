/**
 * The API reference: an index per entry point, grouped by `@category`, and a page per category.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { ApiExport, ApiMember, ApiModule } from "./api-model.ts"
import type { SearchEntry } from "./browser/search.ts"
import { ADVANCED, ADVANCED_CATEGORIES, ENTRY_POINTS, groupOfEntryPoint } from "./entry-points.ts"
import { advancedSection, codeMarkup, inline, proseMarkup, textOf } from "./markup.ts"
import type { NavigationLink } from "./navigation.ts"
import type { Page } from "./site-page.ts"

/** The names that come first in the index of `touchstone`, in the order in which a new user needs them. */
export const ESSENTIALS: ReadonlyArray<string> = [
  ...["variables", "model", "action", "always", "reachable", "eventually", "leadsTo", "deadlockFree", "check"],
  ...["names", "record", "set", "fair", "machine", "process", "next", "send", "system", "unordered", "fifo"],
]

/** The interfaces whose members get entries of their own: the function that returns them, and their default category. */
const CONSTRUCTORS: { readonly [name: string]: readonly [from: string, category: string] } = {
  Language: ["variables", "Models"],
  Machine: ["machine", "Processes"],
}

/** The categories that come last in every entry point. */
const LAST = ["Other", ...ADVANCED_CATEGORIES]

/** A name of an entry point. A schema and its type are one entry with two declarations. */
interface Entry {
  readonly name: string
  readonly anchor: string
  readonly module: string
  readonly category: string
  /** The function whose result it is a member of. */
  readonly from?: string
  readonly declarations: ReadonlyArray<ApiExport>
}

const slug = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-")
const modulePath = (module: string): string => `api/${slug(module)}.html`
const categoryPath = ({ category, module }: Pick<Entry, "category" | "module">): string =>
  `api/${slug(module)}.${slug(category)}.html`
const urlOf = (entry: Entry): string => `${categoryPath(entry)}#${entry.anchor}`

const isAdvanced = ({ category, module }: Pick<Entry, "category" | "module">): boolean =>
  groupOfEntryPoint(module) === ADVANCED || ADVANCED_CATEGORIES.includes(category)

const entriesOf = ({ exports, name: module }: ApiModule): ReadonlyArray<Entry> =>
  [...Map.groupBy(exports, ({ name }) => name)].flatMap(([name, declarations]): ReadonlyArray<Entry> => {
    const category = declarations.find(({ category }) => category !== undefined)?.category ?? "Other"
    const own = { name, anchor: name, module, category, declarations }
    if (module !== "touchstone" || !Object.hasOwn(CONSTRUCTORS, name)) return [own]
    const [from, usual] = CONSTRUCTORS[name]
    const members = declarations.flatMap(({ members }) => members).map((member): Entry => ({
      name: member.name,
      anchor: `${from}.${member.name}`,
      module,
      category: member.category ?? usual,
      from,
      declarations: [{
        ...member,
        signature: member.signature.replace(/^readonly /, ""),
        kind: "function",
        members: [],
      }],
    }))
    return [own, ...members]
  })

const isType = ({ declarations }: Entry): boolean =>
  declarations.every(({ kind }) => kind === "type" || kind === "interface")

/** A module's entries by category: the described categories in their order, the others alphabetically; values before types. */
const categorised = ({ categories }: ApiModule, entries: ReadonlyArray<Entry>) => {
  const described = categories.map(([name]) => name)
  const place = (category: string): number =>
    LAST.includes(category)
      ? described.length + 1 + LAST.indexOf(category)
      : category === "Essentials"
      ? -1
      : described.includes(category)
      ? described.indexOf(category)
      : described.length
  const essential = ({ name }: Entry): number =>
    ESSENTIALS.includes(name) ? ESSENTIALS.indexOf(name) : ESSENTIALS.length
  const sorted = entries.toSorted((one, other) =>
    essential(one) - essential(other) || Number(isType(one)) - Number(isType(other)) ||
    one.name.localeCompare(other.name, "en")
  )
  return [...Map.groupBy(sorted, ({ category }) => category)]
    .toSorted(([one], [other]) => place(one) - place(other) || one.localeCompare(other, "en"))
}

/** The first sentence of a doc comment. */
const summaryOf = (markdown: string): string =>
  markdown.replace(/^# .*\n+/, "").split("\n\n")[0].replaceAll("\n", " ").split(/(?<=[^.\s]{2}\.)\s+(?=[A-Z`])/)[0]

/** The pages of the reference, its parts of the sidebar, and the URL of each exported name. */
export interface ApiReference {
  readonly pages: ReadonlyArray<Page>
  readonly link: NavigationLink
  readonly advancedLink: NavigationLink
  readonly urls: ReadonlyMap<string, string>
}

/** The pages of an entry point, and its link in the sidebar. */
interface ModulePages {
  readonly index: Page
  readonly categories: ReadonlyArray<Page>
  readonly link: NavigationLink
}

const INDEX = "api/index.html"

/** The index of the entry points, by group, and its links in the sidebar. */
const groupedIndex = (modules: ReadonlyArray<ModulePages>): Omit<ApiReference, "urls"> => {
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

/**
 * Builds the reference.
 *
 * @throws if `touchstone` lacks one of the {@link ESSENTIALS}, or an entry point belongs to no group.
 */
export const apiReference = (modules: ReadonlyArray<ApiModule>): ApiReference => {
  const all = modules.flatMap(entriesOf)
  const byId = new Map(all.flatMap((entry) => entry.declarations.map(({ id }) => [id, entry] as const)))
  const urlsById = new Map([
    ...all.flatMap((entry) =>
      entry.declarations.flatMap(({ members }) =>
        members.map(({ id, name }) => [id, `${urlOf(entry)}.${name}`] as const)
      )
    ),
    ...Array.from(byId, ([id, entry]) => [id, urlOf(entry)] as const),
  ])
  const byName = Map.groupBy(all.filter(({ from }) => from === undefined), ({ name }) => name)
  const resolved = (markdown: string): string =>
    markdown.replaceAll(
      /\[([^[\]]*)\]\(api:(\d+)\)/g,
      (_, text: string, id: string) => urlsById.has(Number(id)) ? `[${text}](../${urlsById.get(Number(id))})` : text,
    )
  const prose = (markdown: string): string => proseMarkup(resolved(markdown))
  const summary = ({ declarations }: Entry): string => inline(resolved(summaryOf(declarations[0].markdown)))

  /** Only capitalised names are linked: any other may be a parameter. An ambiguous name means the module's own. */
  const signature = ({ name, signature }: ApiMember, module: string): string =>
    codeMarkup(signature, "ts", (word) => {
      const named = word === name || !/^[A-Z]\w/.test(word) ? [] : byName.get(word) ?? []
      const entry = named.find((entry) => entry.module === module) ?? (named.length === 1 ? named[0] : undefined)
      return entry && `../${urlOf(entry)}`
    })

  const entryMarkup = (entry: Entry): string => {
    const { anchor, declarations, from, module, name } = entry
    const origin = from === undefined
      ? ""
      : `<p><code>const { ${name} } = <a href="../${urlOf(byName.get(from)![0])}">${from}</a>(…)</code></p>`
    const parts = declarations.map((declaration) => {
      const members = declaration.members.map((member) => {
        const own = byId.get(member.id)
        return `<dt id="${escaped(`${anchor}.${member.name}`)}">${
          own === undefined ? signature(member, module) : `<a href="../${urlOf(own)}"><code>${own.name}</code></a>`
        }</dt><dd>${own === undefined ? prose(member.markdown) : summary(own)}</dd>`
      })
      return `${signature(declaration, module)}${prose(declaration.markdown)}${
        members.length === 0 ? "" : `<dl>${members.join("\n")}</dl>`
      }`
    })
    const kinds = declarations.map(({ kind }) => `<span class="badge">${kind}</span>`).join(" ")
    return `<section class="entry"><h2 id="${anchor}">${name} ${kinds}</h2>${origin}${parts.join("\n")}</section>`
  }

  const list = (entries: ReadonlyArray<Entry>): string =>
    `<ul class="list">${
      entries.map((entry) =>
        `<li><a href="../${urlOf(entry)}"><code>${entry.name}</code>${
          entry.from === undefined ? "" : ` <span class="quiet">of ${entry.from}(…)</span>`
        }</a> <span>${summary(entry)}</span></li>`
      ).join("\n")
    }</ul>`

  const searchEntries = (entry: Entry): ReadonlyArray<SearchEntry> => [
    {
      kind: "api",
      title: entry.name,
      context: entry.from === undefined ? entry.module : `${entry.from}(…)`,
      url: urlOf(entry),
      isAdvanced: isAdvanced(entry),
      text: textOf(summary(entry)),
    },
    // Readers look up options by name, so each gets an entry.
    ...(entry.name.endsWith("Options") ? entry.declarations.flatMap(({ members }) => members) : []).map((
      member,
    ): SearchEntry => ({
      kind: "detail",
      title: member.name,
      context: entry.name,
      url: `${urlOf(entry)}.${member.name}`,
      isAdvanced: isAdvanced(entry),
      text: textOf(inline(resolved(summaryOf(member.markdown)))),
    })),
  ]

  const modulePages = (module: ApiModule): ModulePages => {
    const { categories, markdown, name, reexports } = module
    const entries = all.filter((entry) => entry.module === name)
    const groups = categorised(module, entries)
    const about = (category: string): string => prose(new Map(categories).get(category) ?? "")
    const essentials = (name === "touchstone" ? ESSENTIALS : []).map((essential) => {
      const entry = entries.find((entry) => entry.name === essential)
      if (entry === undefined) throw new Error(`the essential name ${essential} is not exported by touchstone`)
      return entry
    })
    const others = [...new Set(reexports.flatMap((id) => byId.get(id) ?? []))]
    const tagged = new Map(groups).get("Essentials") ?? []
    const advanced = groups.filter(([category]) => ADVANCED_CATEGORIES.includes(category))
    const usual = groups.filter((group) => !advanced.includes(group))
    const sections = [
      ["Essentials", [...new Set([...essentials, ...tagged])]] as const,
      ...usual.filter(([category]) => category !== "Essentials"),
      ["Re-exports", others] as const,
    ].filter(([, entries]) => entries.length > 0)
    const description = textOf(inline(resolved(summaryOf(markdown))))
    const section = (heading: string) => ([title, entries]: readonly [string, ReadonlyArray<Entry>]): string =>
      `<${heading} id="${slug(title)}">${escaped(title)}</${heading}>${about(title)}${list(entries)}`
    const linkOf = ([category]: typeof groups[number]): NavigationLink => ({
      title: category,
      path: categoryPath({ module: name, category }),
    })
    const path = modulePath(name)
    const folded = advanced.length === 0 ? [] : [{
      markup: advancedSection(advanced.map(([title]) => title).join(" · "), advanced.map(section("h3")).join("\n")),
      link: { title: ADVANCED, path: `${path}#advanced`, children: advanced.map(linkOf) },
    }]
    return {
      index: {
        path,
        title: name,
        description,
        body: `<h1>${name}</h1><div class="prose">${prose(markdown.replace(/^# .*\n+/, ""))}</div>${
          [...sections.map(section("h2")), ...folded.map(({ markup }) => markup)].join("\n")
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
      },
      categories: groups.map(([category, entries]): Page => ({
        path: categoryPath({ module: name, category }),
        title: `${category} · ${name}`,
        description: `${category}: the API reference of ${name}.`,
        body: `<p class="quiet"><a href="../${path}">${name}</a></p><h1>${escaped(category)}</h1>
<div class="prose">${about(category)}${entries.map(entryMarkup).join("\n")}</div>`,
        outline: entries.map(({ anchor, name }) => ({ id: anchor, title: name })),
        search: entries.flatMap(searchEntries),
      })),
      link: { title: name, path, children: [...usual.map(linkOf), ...folded.map(({ link }) => link)] },
    }
  }

  return {
    ...groupedIndex(modules.map(modulePages)),
    urls: new Map(Array.from(byName, ([name, [entry]]) => [name, urlOf(entry)])),
  }
}
