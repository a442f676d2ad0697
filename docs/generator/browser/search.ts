/**
 * The site's search index and ranking, shared by the build and the page.
 *
 * @module
 */
import MiniSearch, { type Options, type SearchOptions } from "minisearch"
import { stemmer } from "stemmer"

/** The weight of each kind of entry. It also orders entries whose name is exactly the query. */
const WEIGHTS = { guide: 3, specification: 2.5, symptom: 2, api: 1, section: 1.5, detail: 0.5 } as const

/** The factor on the weight of an advanced entry. */
const ADVANCED = 0.35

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
  /** Whether it is listed under "Advanced", and so ranks lower. */
  readonly isAdvanced?: boolean
  readonly text: string
}

/** A search result. */
export type SearchResult = Omit<SearchEntry, "text"> & { readonly excerpt: string }

const weightOf = ({ isAdvanced, kind }: SearchResult): number => WEIGHTS[kind] * (isAdvanced ? ADVANCED : 1)

const STOP_WORDS = new Set(
  `a an and are as at be by can do does for from has how i if in is it its my of on or that the to what when why with`
    .split(" "),
)

const wordsOf = (text: string): Array<string> => text.match(/[\p{L}\p{N}]+/gu) ?? []

/** The stems of words, in lower case, so that "locking" finds "lock". */
const termsOf = (words: ReadonlyArray<string>): Array<string> =>
  words.filter((word) => !STOP_WORDS.has(word.toLowerCase())).map((word) => stemmer(word))

const normal = (phrase: string): string => termsOf(wordsOf(phrase)).join(" ")

const OPTIONS: Options = {
  fields: ["title", "keywords", "context", "text"],
  storeFields: ["kind", "title", "context", "url", "keywords", "isAdvanced", "excerpt"],
  tokenize: wordsOf,
  // `twoPhaseCommit` is also indexed under its parts.
  processTerm: (word) => [...new Set(termsOf([word, ...word.split(/(?<=[a-z])(?=[A-Z])/)]))],
}

/** Tried in order: all words; all words despite typos, or cut off beyond their stem; any of the words. */
const LENIENCIES: ReadonlyArray<SearchOptions> = [
  { combineWith: "AND" },
  { combineWith: "AND", fuzzy: 0.25 },
  { combineWith: "OR" },
]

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
    const search = (leniency: SearchOptions) =>
      index.search(query, {
        boost: { title: 5, keywords: 5, context: 0.5 },
        boostDocument: (_, __, stored) => weightOf(stored as SearchResult),
        prefix: (_, at, words) => at === words.length - 1,
        processTerm: (word) => termsOf([word]),
        ...leniency,
      })
    const matches = LENIENCIES.values().map(search).find(({ length }) => length > 0) ?? []
    const wanted = normal(query)
    const rank = (result: SearchResult): number => {
      const { isAdvanced, keywords = [], kind, title } = result
      // A word in camel case, typed exactly, can only mean the export.
      if (kind === "api" && title === query.trim() && /[a-z][A-Z]/.test(title)) return 10
      // The names of exports are not stemmed: "fencing" does not mean `fenced`.
      const isNamed = kind === "api"
        ? !isAdvanced && wordsOf(title).join(" ").toLowerCase() === wordsOf(query).join(" ").toLowerCase()
        : kind !== "detail" && [title, ...keywords].some((name) => normal(name) === wanted)
      // Of `model` and `Model`, the spelling that was typed comes first.
      return isNamed ? weightOf(result) + (title === query.trim() && kind === "api" ? 0.75 : 0) : 0
    }
    const found = matches.map(({ id }) => index.getStoredFields(id) as SearchResult)
      .toSorted((one, other) => rank(other) - rank(one))
    // An option that several interfaces inherit is listed once.
    return [...Map.groupBy(found, ({ excerpt, title }) => `${title} ${excerpt}`).values()].map(([first]) => first)
      .slice(0, MAX_RESULTS)
  }
}
