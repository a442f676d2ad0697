/**
 * The entries of the API reference, and their markup with the links between them.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { ApiExport, ApiMember } from "./api-declaration.ts"
import type { ApiModule } from "./api-model.ts"
import type { SearchEntry } from "./browser/search.ts"
import { ADVANCED, ADVANCED_CATEGORIES, groupOfEntryPoint, UNEXPORTED } from "./entry-points.ts"
import { codeMarkup, inline, namesIn, proseMarkup, textOf } from "./markup.ts"

/** The interfaces whose members get entries of their own: the function that returns them, and their default category. */
const CONSTRUCTORS: { readonly [name: string]: readonly [from: string, category: string] } = {
  Language: ["variables", "Models"],
  Machine: ["machine", "Processes"],
}

/** A name of an entry point. A schema and its type are one entry with two declarations. */
export interface Entry {
  readonly name: string
  readonly anchor: string
  readonly module: string
  readonly category: string
  /** The function whose result it is a member of. */
  readonly from?: string
  readonly declarations: ReadonlyArray<ApiExport>
}

/** A name as part of a path or an anchor. */
export const slug = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-")

/** The page of a category. */
export const categoryPath = ({ category, module }: Pick<Entry, "category" | "module">): string =>
  `api/${slug(module)}.${slug(category)}.html`

const urlOf = (entry: Entry): string => `${categoryPath(entry)}#${entry.anchor}`

const isAdvanced = ({ category, module }: Pick<Entry, "category" | "module">): boolean =>
  groupOfEntryPoint(module) === ADVANCED || ADVANCED_CATEGORIES.includes(category)

const isExported = ({ category }: { readonly category: string | undefined }): boolean => category !== UNEXPORTED

/** Unexported declarations of different files may share a name, so the later ones have numbered anchors. */
const unexportedOf = ({ exports, name: module }: ApiModule): ReadonlyArray<Entry> =>
  [...Map.groupBy(exports.filter((one) => !isExported(one)), ({ name }) => name)].flatMap(([name, same]) =>
    Array.from(Map.groupBy(same, ({ id }) => id).values(), (declarations, index) => (
      { name, anchor: index === 0 ? name : `${name}-${index + 1}`, module, category: UNEXPORTED, declarations }
    ))
  )

const entriesOf = ({ exports, name: module }: ApiModule): ReadonlyArray<Entry> =>
  [...Map.groupBy(exports.filter(isExported), ({ name }) => name)].flatMap(
    ([name, declarations]): ReadonlyArray<Entry> => {
      const category = declarations.find(({ category }) => category !== undefined)?.category ?? "Other"
      const own = { name, anchor: name, module, category, declarations }
      if (module !== "touchstone" || !Object.hasOwn(CONSTRUCTORS, name)) return [own]
      const [from, defaultCategory] = CONSTRUCTORS[name]
      const members = declarations.flatMap(({ members }) => members).map((member): Entry => ({
        name: member.name,
        anchor: `${from}.${member.name}`,
        module,
        category: member.category ?? defaultCategory,
        from,
        declarations: [{
          ...member,
          signature: member.signature.replace(/^readonly /, ""),
          kind: "function",
          members: [],
        }],
      }))
      return [own, ...members]
    },
  )

/** The first sentence of a doc comment. */
const summaryOf = (markdown: string): string =>
  markdown.replace(/^# .*\n+/, "").split("\n\n")[0].replaceAll("\n", " ").split(/(?<=[^.\s]{2}\.)\s+(?=[A-Z`])/)[0]

const membersOf = ({ declarations }: Entry): ReadonlyArray<ApiMember> => declarations.flatMap(({ members }) => members)

/** The entries of all entry points. Their links are relative to a page in `api/`. */
export class ApiEntries {
  readonly all: ReadonlyArray<Entry>
  /** By the ids of their declarations. */
  readonly byId: ReadonlyMap<number, Entry>
  /** The exported names. Several entry points may export one. */
  readonly #byName: ReadonlyMap<string, ReadonlyArray<Entry>>
  /** The URLs of the declarations and of their members, by id. */
  readonly #urls: ReadonlyMap<number, string>

  constructor(modules: ReadonlyArray<ApiModule>) {
    this.all = modules.flatMap((module) => [...entriesOf(module), ...unexportedOf(module)])
    this.byId = new Map(this.all.flatMap((entry) => entry.declarations.map(({ id }) => [id, entry] as const)))
    this.#byName = Map.groupBy(this.all.filter(isExported).filter(({ from }) => from === undefined), ({ name }) => name)
    this.#urls = new Map([
      ...this.all.flatMap((entry) => membersOf(entry).map(({ id, name }) => [id, `${urlOf(entry)}.${name}`] as const)),
      // A member that is an entry itself is linked there.
      ...Array.from(this.byId, ([id, entry]) => [id, urlOf(entry)] as const),
    ])
  }

  /** The URL of each exported name, relative to the root of the site. */
  get urlsByName(): ReadonlyMap<string, string> {
    return new Map(Array.from(this.#byName, ([name, [entry]]) => [name, urlOf(entry)]))
  }

  #resolved(markdown: string): string {
    return markdown.replaceAll(/\[([^[\]]*)\]\(api:(\d+)\)/g, (_, text: string, id: string) => {
      const url = this.#urls.get(Number(id))
      return url === undefined ? text : `[${text}](../${url})`
    })
  }

  /** A doc comment as HTML. */
  prose(markdown: string): string {
    return proseMarkup(this.#resolved(markdown))
  }

  /** The first sentence of a doc comment as HTML. */
  summary({ markdown }: Pick<ApiMember, "markdown">): string {
    return inline(this.#resolved(summaryOf(markdown)))
  }

  /** A message for each name in a signature that has no definition. A lower-case one may be a word of the language. */
  get undefinedNames(): ReadonlyArray<string> {
    return this.all.flatMap((entry) =>
      [...entry.declarations, ...membersOf(entry)].flatMap(({ names, signature }) =>
        [...namesIn(signature)].filter((name) => {
          const id = names.get(name)
          return id === undefined ? /^[A-Z]/.test(name) : id !== null && !this.#urls.has(id)
        }).map((name) =>
          `the signature of ${entry.name} in ${entry.module} mentions ${name}, which the reference does not define; export it, or annotate the type`
        )
      )
    )
  }

  #signature({ names, signature }: ApiMember): string {
    return codeMarkup(signature, "ts", (word) => this.#urls.get(names.get(word) ?? NaN)?.replace(/^/, "../"))
  }

  #member({ anchor }: Entry, member: ApiMember): string {
    const own = this.byId.get(member.id)
    const [term, definition] = own === undefined
      ? [this.#signature(member), this.prose(member.markdown)]
      : [`<a href="../${urlOf(own)}"><code>${own.name}</code></a>`, this.summary(own.declarations[0])]
    return `<dt id="${escaped(`${anchor}.${member.name}`)}">${term}</dt><dd>${definition}</dd>`
  }

  /** An entry in full. */
  markup(entry: Entry): string {
    const { anchor, declarations, from, name } = entry
    const origin = from === undefined
      ? ""
      : `<p><code>const { ${name} } = <a href="../${urlOf(this.#byName.get(from)![0])}">${from}</a>(…)</code></p>`
    const parts = declarations.map((declaration) => {
      const members = declaration.members.map((member) => this.#member(entry, member))
      const heading = declaration.kind === "function" ? "<p><b>Options</b></p>" : ""
      return `${this.#signature(declaration)}${this.prose(declaration.markdown)}${
        members.length === 0 ? "" : `${heading}<dl>${members.join("\n")}</dl>`
      }`
    })
    const kinds = declarations.map(({ kind }) => `<span class="badge">${kind}</span>`).join(" ")
    return `<section class="entry"><h2 id="${anchor}">${name} ${kinds}</h2>${origin}${parts.join("\n")}</section>`
  }

  /** Links to some entries, each with its summary. */
  list(entries: ReadonlyArray<Entry>): string {
    const items = entries.map((entry) =>
      `<li><a href="../${urlOf(entry)}"><code>${entry.name}</code>${
        entry.from === undefined ? "" : ` <span class="quiet">of ${entry.from}(…)</span>`
      }</a> <span>${this.summary(entry.declarations[0])}</span></li>`
    )
    return `<ul class="list">${items.join("\n")}</ul>`
  }

  /** The items of the search index for an entry, and for its options and members, which readers look up by name. */
  search(entry: Entry): ReadonlyArray<SearchEntry> {
    if (!isExported(entry)) return []
    const { declarations: [first], from, module, name } = entry
    const found = (kind: SearchEntry["kind"], member: ApiMember, context: string, url: string): SearchEntry => ({
      kind,
      title: member.name,
      context,
      url,
      isAdvanced: isAdvanced(entry),
      text: textOf(this.summary(member)),
    })
    const members = membersOf(entry).filter(({ id }) => !this.byId.has(id))
    return [
      found("api", first, from === undefined ? module : `${from}(…)`, urlOf(entry)),
      ...members.map((member) => found("detail", member, name, `${urlOf(entry)}.${member.name}`)),
    ]
  }
}
