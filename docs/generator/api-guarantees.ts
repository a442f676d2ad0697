/**
 * The opening of a protocol's page in the API reference: its guarantee, and a link to its specification.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { Entry } from "./api-entries.ts"
import { inline } from "./markup.ts"
import { PROBLEMS } from "./problems.ts"
import { pathOf, type Subject, titleOf } from "./subject.ts"

/** The links in a summary are relative to its own page. */
const withoutLinks = (markdown: string): string => markdown.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, "$1")

const guaranteeOf = (subject: Subject): string => {
  const summary = subject.suite?.page?.promises ?? PROBLEMS[subject.name] ?? ""
  const link = `<a href="../${pathOf(subject)}">Read the specification</a>`
  return `<p class="guarantee"><b>${escaped(titleOf(subject))}.</b> ${inline(withoutLinks(summary))} ${link}.</p>`
}

/**
 * The guarantees of the protocols whose main files or constructors export these entries. Shared parts link to their
 * family.
 */
export const guaranteesMarkup = (
  module: string,
  entries: ReadonlyArray<Entry>,
  subjects: ReadonlyArray<Subject>,
): string => {
  const family = module.replace("touchstone/", "")
  const folder = family.startsWith("spec/") ? `${family}/` : `src/${family}/`
  const exportsOf = ({ files }: Subject): ReadonlyArray<string> =>
    files.filter(({ path }) => path.startsWith(folder))
      .filter(({ path, title }) => title !== undefined || path.endsWith("/constructors.ts"))
      .flatMap(({ exported }) => exported)
  const own = subjects.filter((subject) => entries.some(({ name }) => exportsOf(subject).includes(name)))
  if (own.length > 0) return own.map(guaranteeOf).join("\n")
  return subjects.some(({ suite }) => suite?.page?.group === family)
    ? `<p>For the guarantees of the protocols that use these exports, see <a href="../specifications/index.html#${family}">their specifications</a>.</p>`
    : ""
}
