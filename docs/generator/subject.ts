/**
 * What the pages are about: a protocol or a problem, with its files, its suite, and what came of checking it.
 *
 * @module
 */
import type { Outcome, Suite } from "../../model-check/index.ts"
import type { DocumentedFile } from "./doc-comment.ts"

/** What came of a configuration, and the function that makes its model. */
export interface Checked {
  readonly outcome: Outcome
  readonly model: Suite["configurations"][number]["model"]
}

/** A protocol or a problem: its files, and its suite. At least one of them exists. */
export interface Subject {
  /** The name of the suite, or of the file. */
  readonly name: string
  readonly files: ReadonlyArray<DocumentedFile>
  readonly suite: Suite | undefined
  /** The file of the suite: its functions say how the variants are broken. */
  readonly suiteFile: DocumentedFile | undefined
  readonly checked: ReadonlyArray<Checked>
  /** The names of the suites that use it, if it belongs to none. */
  readonly users?: ReadonlyArray<string>
}

/** The file of a subject's page, without its extension. */
export const pageOf = ({ name }: Pick<Subject, "name">): string => name.replaceAll("/", "-")

/** Where a suite comes from that has a namesake among our own protocols. */
const ORIGINS: { readonly [folder: string]: string } = {
  stateright: "Stateright",
  tla: "TLA+",
  tutorials: "from tutorials",
}

/** `redis-lock` as words. */
export const inWords = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1).replaceAll("-", " ")

/** The title of a subject, which no other has: that of its protocol, and where it comes from if it is not our own. */
export const titleOf = ({ files, name }: Pick<Subject, "files" | "name">): string => {
  const [folder = "", own = name] = name.split("/")
  const named = ["src", "spec"].flatMap((folder) => files.filter(({ path }) => path === `${folder}/${name}.ts`))
  const title = [...named, ...files].find(({ title }) => title !== undefined)?.title ?? inWords(own)
  return Object.hasOwn(ORIGINS, folder) ? `${title} (${ORIGINS[folder]})` : title
}

/** Where links lead: the titles of the pages by the names of their subjects, and the page of each exported function. */
export interface Links {
  readonly titles: ReadonlyMap<string, string>
  readonly functions: ReadonlyMap<string, string>
}

/**
 * Markdown whose links lead to pages: `[Paxos Commit](commit/paxos-commit)`, and those of doc comments to functions.
 *
 * @throws where a link leads to no page.
 */
export const linked = (markdown: string, { functions, titles }: Links): string =>
  markdown
    .replaceAll(/\{@link (?:[\w/]+!)?([\w.]+)\s*(?:\|\s*([^}]+))?\}/g, (_, name: string, text: string | undefined) => {
      const page = functions.get(name)
      const shown = text?.trim() ?? `\`${name}\``
      return page === undefined ? shown : `[${shown}](${page}.html)`
    })
    .replaceAll(/\]\(([a-z]+\/[a-z-]+)(#[a-z-]+)?\)/g, (_, name: string, story = "") => {
      if (!titles.has(name)) throw new Error(`a page links to ${name}, which has none`)
      return `](${pageOf({ name })}.html${story})`
    })
