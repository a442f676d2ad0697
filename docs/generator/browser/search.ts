/**
 * The site's search index and ranking, shared by the build and the page.
 *
 * @module
 */
import MiniSearch, { type Options, type SearchOptions } from "minisearch"
import { stemmer } from "stemmer"

/** The weight of each kind of entry. It also orders entries whose name is exactly the query. */
const WEIGHTS = { guide: 3, specification: 2.5, symptom: 2, api: 1, section: 1.5, detail: 0.5, property: 0.3 } as const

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

/** The stems of words that readers add to a name, as in "the Paxos algorithm" or "how does Raft work". */
const FILLERS = new Set(["algorithm", "protocol", "work"])

const NUMERALS: { readonly [digit: string]: string } = { 2: "two", 3: "three" }

const wordsOf = (text: string): Array<string> => text.match(/[\p{L}\p{N}]+/gu) ?? []

/** The stems of words, in lower case, so that "locking" finds "lock". */
const termsOf = (words: ReadonlyArray<string>): Array<string> =>
  words.filter((word) => !STOP_WORDS.has(word.toLowerCase())).map((word) => stemmer(word))

const normal = (phrase: string): string => termsOf(wordsOf(phrase)).join(" ")

/** The words of a query that say what is sought. A filler counts only if there is no other. */
const essenceOf = (query: string): ReadonlyArray<string> => {
  const words = wordsOf(query).map((word) => word.replace(/^[23]$/, (digit) => NUMERALS[digit]))
  const essence = words.filter((word) => termsOf([word]).some((term) => !FILLERS.has(term)))
  return essence.length > 0 ? essence : words
}

const OPTIONS: Options = {
  fields: ["title", "keywords", "context", "text"],
  storeFields: ["kind", "title", "context", "url", "keywords", "isAdvanced", "excerpt"],
  tokenize: wordsOf,
  // `twoPhaseCommit` is also indexed under its parts.
  processTerm: (word) => [...new Set(termsOf([word, ...word.split(/(?<=[a-z])(?=[A-Z])/)]))],
}

/** The share of a word's letters that may be wrong. */
const TYPOS = 0.25

/** Tried in order: all words, all words despite typos, and any of the words. */
const LENIENCIES: ReadonlyArray<SearchOptions> = [
  // A long word that is still being typed may already be longer than its stem, so a prefix search misses it.
  { combineWith: "AND", fuzzy: (term, at, terms) => at === terms.length - 1 && term.length > 8 && TYPOS },
  { combineWith: "AND", fuzzy: TYPOS },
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

/**
 * Whether a query is the name of an export. Such names are not stemmed, and a plain word means a type only if it is
 * capitalised: "fencing" means neither `fenced` nor `Fencing`.
 */
const namesExport = (query: string, name: string): boolean =>
  /^[A-Z][a-z]+$/.test(name)
    ? name === query.trim()
    : wordsOf(name).join(" ").toLowerCase() === wordsOf(query).join(" ").toLowerCase()

/** Loads an index. Entries whose title or keyword is the whole query come first, then the rest by BM25. */
export const searcher = (json: string): (query: string) => ReadonlyArray<SearchResult> => {
  const index = MiniSearch.loadJSON(json, OPTIONS)
  return (query) => {
    const words = essenceOf(query)
    // "CI" is a whole word, and not the start of "circuit".
    const isAcronym = /^[A-Z]{2}$/.test(words.at(-1) ?? "")
    const search = (text: string, leniency: SearchOptions) =>
      index.search(text, {
        boost: { title: 5, keywords: 5, context: 0.5 },
        boostDocument: (_, __, stored) => weightOf(stored as SearchResult),
        prefix: (_, at, terms) => at === terms.length - 1 && !isAcronym,
        processTerm: (word) => termsOf([word]),
        ...leniency,
      })
    const phrase = words.join(" ")
    // "fail over" may mean "failover".
    const compounds = words.length === 2 ? [words.join("")] : []
    const matches = [
      ...LENIENCIES.values().map((leniency) => search(phrase, leniency)).find(({ length }) => length > 0) ?? [],
      ...compounds.flatMap((compound) => search(compound, { prefix: false })),
    ]
    const wanted = new Set([query, phrase, ...compounds].map(normal))
    const rank = (result: SearchResult): number => {
      const { isAdvanced, keywords = [], kind, title } = result
      // A word in camel case, typed exactly, can only mean the export, the option or the property.
      if (title === query.trim() && /[a-z][A-Z]/.test(title)) return 10 + weightOf(result)
      if (kind === "detail" || kind === "property") return 0
      const isNamed = kind === "api"
        ? !isAdvanced && namesExport(query, title)
        : [title, ...keywords].some((name) => wanted.has(normal(name)))
      // Of `model` and `Model`, the spelling that was typed comes first.
      return isNamed ? weightOf(result) + (title === query.trim() && kind === "api" ? 0.75 : 0) : 0
    }
    const found = matches.map(({ id }) => index.getStoredFields(id) as SearchResult)
      .toSorted((one, other) => rank(other) - rank(one))
    // An option that several interfaces inherit is listed once, but a property once for each protocol.
    const keyOf = ({ context, excerpt, kind, title }: SearchResult): string =>
      `${title} ${kind === "property" ? context : excerpt}`
    return [...Map.groupBy(found, keyOf).values()].map(([first]) => first).slice(0, MAX_RESULTS)
  }
}
