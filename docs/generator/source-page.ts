/**
 * The annotated source of a specification: doc comments as prose, with the code between them. It is a separate page so
 * that the specification's own page stays small.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import type { Role } from "./algorithm/roles.ts"
import type { DocumentedFile } from "./doc-comment.ts"
import { codeMarkup, proseMarkup } from "./markup.ts"
import type { Page } from "./site-page.ts"
import { linked, type Links, pageOf, pathOf, type Subject, titleOf } from "./subject.ts"

/** The text of a doc comment as Markdown: its tags are paragraphs. */
const markdownOf = (comment: string): string =>
  comment.replace(/^\/\*\*\s?|\s*\*\/\s*$/g, "").replaceAll(/^ ?\* ?/gm, "")
    .replaceAll(/^@(?:param|typeParam) (\w+) - /gm, "- `$1`: ")
    .replaceAll(/^@throws /gm, "\nThrows ").replaceAll(/^@returns /gm, "\nReturns ")
    .replaceAll(/^@example ?(.*)$/gm, (_, title: string) => `\n**Example.** ${title}\n`)
    .replaceAll(/^@\w+.*$/gm, "")

const anchorOf = (path: string, constant: string | undefined): string =>
  constant === undefined ? path : `${path}:${constant}`

/** The anchor at which a file's part of a role begins: its first rule there. */
export const sourceAnchorOf = ({ rules }: Role, path: string): string =>
  anchorOf(path, rules.find((rule) => rule.path === path)?.constant)

/** Splits code before each doc comment, and before each top-level constant that has none. */
const DECLARATION = /^(?=\/\*\*)|(?<!\*\/\n)^(?=(?:export )?const \w)/m

/** A source file as prose and code, without the doc comment of its module and its imports. */
const literate = ({ path, text }: DocumentedFile, links: Links): string =>
  text.replace(/^\/\*\*[^]*?\*\/\n/, "").replaceAll(/^import [^]*?from ".*"\n/gm, "")
    .split(DECLARATION).filter((part) => part.trim() !== "")
    .map((part) => {
      const [, comment, code] = /^(\/\*\*[^]*?\*\/\n)?([^]*)/.exec(part)!
      const [, constant] = /^(?:export )?const (\w+)/.exec(code) ?? []
      return [
        `<div${constant === undefined ? "" : ` id="${anchorOf(path, constant)}"`}>`,
        comment === undefined ? "" : `<div class="prose">${proseMarkup(linked(markdownOf(comment), links))}</div>`,
        code.trim() === "" ? "" : codeMarkup(code.replaceAll("* @internal", "* Not part of the public API.")),
        "</div>",
      ].join("")
    })
    .join("\n")

/** The file of the page, without its extension. */
export const sourcePageOf = (subject: Pick<Subject, "name">): string => `${pageOf(subject)}-source`

/** The page of a subject's source: the implementation, then the specification. */
export const sourcePage = (subject: Subject, links: Links): Page => {
  const title = titleOf(subject)
  const isSpecification = ({ path }: DocumentedFile): boolean => path.startsWith("spec/")
  const files = subject.files.toSorted((one, other) => Number(isSpecification(one)) - Number(isSpecification(other)))
  return {
    path: `specifications/${sourcePageOf(subject)}.html`,
    parent: pathOf(subject),
    title: `${title}: source`,
    description: `The annotated source of ${title}.`,
    body: [
      `<h1>${escaped(title)}: source</h1>`,
      `<p>The <a href="${
        pageOf(subject)
      }.html">specification page</a> has the guarantees and the failure scenarios.</p>`,
      ...files.map((
        file,
        index,
      ) => `<details id="${file.path}"${index === 0 ? " open" : ""}><summary><h2>${file.path}</h2></summary>
<div class="prose">${proseMarkup(linked(file.prose, links))}</div>
${literate(file, links)}
</details>`),
    ].join("\n"),
  }
}
