/**
 * The terms that many protocols' pages use. A page lists those that it uses, and links the first use of each.
 *
 * @module
 */
import { headed, labelled, list } from "./markdown.ts"
import { inline, type Section, section } from "./markup.ts"

/** Each term with the pattern of its forms, and its definition as Markdown. */
const TERMS: ReadonlyArray<readonly [term: string, forms: string, definition: string]> = [
  [
    "Byzantine fault",
    "Byzantine",
    "A process breaks its rules, for example by lying, or a message is corrupted.",
  ],
  [
    "Duty",
    "duty|duties",
    "A property that states what a handler does on an event. It is no guarantee: a variant may violate a duty, and still be correct.",
  ],
  [
    "Failure detector",
    "failure detectors?",
    "The source of a process's suspicions that others have crashed. A *perfect* one eventually suspects every crashed process, and never any other. An *eventually perfect* one may also suspect a running process for a while, as a timeout does.",
  ],
  [
    "Fairness",
    "fairness",
    "The assumption that a step which stays possible is eventually taken: a message is delivered, or a timer fires. Without it, a run could simply stop, and nothing would have to happen eventually.",
  ],
  ["FIFO", "FIFO", "Messages from one sender to one receiver arrive in the order in which they were sent."],
  [
    "Fuzzing",
    "fuzz(?:ed|ing)",
    "Checking random runs of a configuration that is too large to explore exhaustively. It can miss a violation.",
  ],
  ["Idempotent", "idempotent", "An operation is idempotent if repeating it has no further effect."],
  [
    "Lemma",
    "lemmas?",
    "A statement about how our version of a protocol works, which supports its argument or its proof. Lemmas are checked or proved too, but are no guarantees: a variant may violate one, and still be correct.",
  ],
  [
    "Linearizable",
    "linearizab(?:le|ility)",
    "Each operation appears to take effect at one instant between its request and its response. Clients therefore cannot tell the service from a single server that runs one operation at a time.",
  ],
  [
    "Quorum",
    "quorums?",
    "A set of processes whose responses suffice for a step, usually any majority. Two majorities always share a member.",
  ],
  [
    "Reduced state",
    "reduced states?",
    "A state of a search with reductions, which stands for many states that no property can tell apart.",
  ],
  [
    "Replicated state machine",
    "replicated state machines?|state machine replication",
    "Several servers apply the same deterministic operations in the same order, so that they go through the same states.",
  ],
  ["Tick", "ticks?", "The unit of time in a model. Delays, timeouts and leases are whole numbers of ticks."],
]

/** The Markdown in which no link can start: code, diagrams, links, headings, summaries, comments and tags. */
const MARKDOWN = /```[^]*?```|`[^`]*`|\[[^\]]*\]\([^)]*\)|^#.*|<summary>.*?<\/summary>|<[^>]*>/

/** The same for HTML. A trace's steps and a form are controls. */
const HTML = /<(a|code|pre|svg|h\d|summary|figure|form|ol|script)\b[^]*?<\/\1>|<[^>]*>/

/** Links the first use of each term, unless the page defines the term there in italics. */
const withLinks = (page: string, skipped: RegExp, link: (words: string) => string) => {
  const patternOf = (forms: string): string => `\\b(?:${forms})\\b`
  const used = TERMS.filter(([, forms]) => new RegExp(patternOf(forms), "i").test(page))
  const text = used.reduce((text, [, forms]) => {
    const first = text.matchAll(new RegExp(`${skipped.source}|(?<use>${patternOf(forms)})`, "gim"))
      .find(({ groups }) => groups?.["use"] !== undefined)
    if (first === undefined) return text
    const [before, after] = [text.slice(0, first.index), text.slice(first.index + first[0].length)]
    return /([^*]\*|<em>)$/.test(before.slice(-4)) ? text : before + link(first[0]) + after
  }, page)
  return { text, used }
}

/** A Markdown page with links to its terms, and the section that defines them. */
export const markdownTerms = (page: string): readonly [page: string, terms: string] => {
  const { text, used } = withLinks(page, MARKDOWN, (words) => `[${words}](#terms)`)
  return [text, headed("## Terms", list(used.map(([term, , definition]) => labelled(term, definition))))]
}

/** The body of a page of the site with links to its terms, and the section that defines them. */
export const siteTerms = (body: string): readonly [body: string, terms: Section | undefined] => {
  const { text, used } = withLinks(body, HTML, (words) => `<a href="#terms">${words}</a>`)
  const entries = used.map(([term, , definition]) => `<div><dt><b>${term}</b></dt><dd>${inline(definition)}</dd></div>`)
  return [
    text,
    used.length === 0 ? undefined : section("terms", "Terms", `<dl class="fields terms">${entries.join("\n")}</dl>`),
  ]
}
