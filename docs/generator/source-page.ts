/**
 * The source of a specification, to be read: doc comments as prose, and the code between them. It has a page of its own, so that nobody waits for it
 * who wants to know what the specification is about.
 *
 * @module
 */
import { escaped } from "../../model-check/report/markup.ts"
import type { DocumentedFile } from "./doc-comment.ts"
import { codeMarkup, proseMarkup, sitePage } from "./site-page.ts"
import { linked, type Links, pageOf, type Subject, titleOf } from "./subject.ts"

/** The text of a doc comment as Markdown: its tags are paragraphs. */
const markdownOf = (comment: string): string =>
  comment.replace(/^\/\*\*\s?|\s*\*\/\s*$/g, "").replaceAll(/^ ?\* ?/gm, "")
    .replaceAll(/^@param (\w+) - /gm, "- `$1`: ").replaceAll(/^@typeParam (\w+) - /gm, "- `$1`: ")
    .replaceAll(/^@throws /gm, "\nThrows ").replaceAll(/^@returns /gm, "\nReturns ")
    .replaceAll(/^@example ?(.*)$/gm, (_, title: string) => `\n**Example.** ${title}\n`)
    .replaceAll(/^@\w+.*$/gm, "")

/** A source file as prose and code, without the doc comment of its module and its imports. */
const literate = ({ text }: Pick<DocumentedFile, "text">, links: Links): string =>
  text.replace(/^\/\*\*[^]*?\*\/\n/, "").replaceAll(/^import [^]*?from ".*"\n/gm, "")
    .split(/^(\/\*\*[^]*?\*\/)\n/m)
    .map((part, index) =>
      part.trim() === ""
        ? ""
        : index % 2 === 1
        ? `<div class="prose">${proseMarkup(linked(markdownOf(part), links))}</div>`
        : codeMarkup(part)
    )
    .join("\n")

/** The file of the page, without its extension. */
export const sourcePageOf = (subject: Pick<Subject, "name">): string => `${pageOf(subject)}-source`

/** The page of a subject's source, as HTML: first what is done, and then what must hold. */
export const sourcePage = (subject: Subject, links: Links): string => {
  const title = titleOf(subject)
  const isSpecification = ({ path }: DocumentedFile): boolean => path.startsWith("spec/")
  const files = subject.files.toSorted((one, other) => Number(isSpecification(one)) - Number(isSpecification(other)))
  return sitePage({
    title: `Source of ${title}`,
    description: `The source of ${title}, with its comments as prose.`,
    body: [
      `<main id="main"><header><h1>Source of ${escaped(title)}</h1>`,
      `<p class="lead">What it is for, and how it breaks, stands on <a href="${
        pageOf(subject)
      }.html">its page</a>.</p></header>`,
      // Of a long protocol, readers see first what there is.
      ...files.map((file, index) =>
        `<details id="${file.path}"${index === 0 ? " open" : ""}><summary><h2>${file.path}</h2></summary>
${literate(file, links)}
</details>`
      ),
      "</main>",
    ].join("\n"),
  })
}
