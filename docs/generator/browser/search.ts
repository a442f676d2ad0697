/**
 * The site's search index and ranking, shared by the build and the page.
 *
 * @module
 */
import MiniSearch, { type Options } from "minisearch"

/** The weight of each kind of entry. It also orders entries whose name is exactly the query. */
const WEIGHTS = { guide: 3, specification: 2.5, symptom: 2, api: 1, section: 1.5, detail: 0.5 } as const

/** A page, or a part of one, that can be found. */
export interface SearchEntry {
  readonly kind: keyof typeof WEIGHTS
  readonly title: string
  /** Where it is: the guide, the protocol or the entry point. */
  readonly context: string
  /** Relative to the root of the site. */
  readonly url: string
  /** Further names, ranked like the title. */
  readonly keywords?: ReadonlyArray<string>
  readonly text: string
}

/** A search result. */
export type SearchResult = Omit<SearchEntry, "text"> & { readonly excerpt: string }

const STOP_WORDS = new Set("a an and are as at be by for from has if in is it its of on or that the to with".split(" "))

/** Lower case, and singular for regular plurals. */
const stem = (word: string): string =>
  word.toLowerCase().replace(/(?<=\w{3})ies$/, "y").replace(/(?<=\w{2}[^su])s$/, "")

const wordsOf = (text: string): Array<string> => text.match(/[\p{L}\p{N}]+/gu) ?? []

const normal = (phrase: string): string => wordsOf(phrase.replace(/^the /i, "")).map(stem).join(" ")

const OPTIONS: Options = {
  fields: ["title", "keywords", "context", "text"],
  storeFields: ["kind", "title", "context", "url", "keywords", "excerpt"],
  tokenize: wordsOf,
  // `twoPhaseCommit` is also indexed under its parts.
  processTerm: (word) =>
    [...new Set([word, ...word.split(/(?<=[a-z])(?=[A-Z])/)].map(stem))].filter((part) => !STOP_WORDS.has(part)),
}

const EXCERPT = 120
const MAX_RESULTS = 12

/** Builds the index, as JSON. */
export const searchIndex = (entries: ReadonlyArray<SearchEntry>): string => {
  const index = new MiniSearch(OPTIONS)
  index.addAll(entries.map((entry, id) => ({
    ...entry,
    id,
    excerpt: entry.text.length <= EXCERPT ? entry.text : entry.text.slice(0, EXCERPT).replace(/\s*\S*$/, " …"),
  })))
  return JSON.stringify(index)
}

/** Loads an index. Entries whose title or keyword is the whole query come first, then the rest by BM25. */
export const searcher = (json: string): (query: string) => ReadonlyArray<SearchResult> => {
  const index = MiniSearch.loadJSON(json, OPTIONS)
  return (query) => {
    const search = (fuzzy: number | false) =>
      index.search(query, {
        boost: { title: 5, keywords: 5, context: 0.5 },
        boostDocument: (_, __, stored) => WEIGHTS[stored?.["kind"] as SearchResult["kind"]],
        combineWith: "AND",
        fuzzy,
        prefix: (_, at, words) => at === words.length - 1,
        processTerm: (word) => STOP_WORDS.has(stem(word)) ? null : stem(word),
      })
    const exact = search(false)
    const wanted = normal(query)
    const rank = ({ keywords = [], kind, title }: SearchResult): number => {
      // A word in camel case, typed exactly, can only mean the export.
      if (kind === "api" && title === query.trim() && /[a-z][A-Z]/.test(title)) return 10
      const isNamed = kind !== "detail" && [title, ...keywords].some((name) => normal(name) === wanted)
      // Of `model` and `Model`, the spelling that was typed comes first.
      return isNamed ? WEIGHTS[kind] + (title === query.trim() && kind === "api" ? 0.75 : 0) : 0
    }
    const found = (exact.length > 0 ? exact : search(0.25)).map(({ id }) => index.getStoredFields(id) as SearchResult)
      .toSorted((one, other) => rank(other) - rank(one))
    // An option that several interfaces inherit is listed once.
    return [...Map.groupBy(found, ({ excerpt, title }) => `${title} ${excerpt}`).values()].map(([first]) => first)
      .slice(0, MAX_RESULTS)
  }
}
