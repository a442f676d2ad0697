/**
 * What all pages of specifications have in common: the frame, folded parts, and prose as HTML.
 *
 * @module
 */
import { marked } from "marked"
import { escaped } from "../../model-check/report/markup.ts"
import { ARROWS } from "../../model-check/report/space-time-drawing.ts"

/** The parts of the site, and where each begins. */
const PARTS = {
  Specifications: "specifications/index.html",
  Guides: "documents/Manual.html",
  Reference: "modules.html",
} as const

/**
 * The links that every page begins with.
 *
 * @param base - the way to the folder of the site.
 * @param part - the part that the page belongs to, where it is no page of a specification.
 */
export const siteLinks = (base: string, part?: keyof typeof PARTS): string =>
  `<nav class="site" aria-label="Site"><a class="home" href="${base}index.html">Touchstone</a>${
    Object.entries(PARTS).map(([name, address]) =>
      ` <a href="${base}${address}"${name === part ? " aria-current=\"true\"" : ""}>${name}</a>`
    ).join("")
  }</nav>`

/** A page of the site, complete without its script. */
export const sitePage = (
  { body, description, title }: { readonly title: string; readonly description: string; readonly body: string },
): string =>
  `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)} · Touchstone</title>
<meta name="description" content="${escaped(description)}">
<link rel="stylesheet" href="pages.css">
<script src="pages.js" defer></script>
</head>
<body>
<a class="skip" href="#main">Skip to the content</a>
<header>${siteLinks("../", title === "Specifications" ? "Specifications" : undefined)}</header>
${ARROWS}
${body}
</body>
</html>
`

/** A part of a page that is folded. */
export const folded = (title: string, about: string, content: string, attributes = ""): string =>
  `<details${attributes}><summary><h3>${title}</h3>${about === "" ? "" : `<span>${about}</span>`}</summary>
${content}
</details>`

/** Source code, its comments apart from it. */
export const codeMarkup = (text: string): string =>
  `<pre tabindex="0"><code>${
    escaped(text.trim()).replaceAll(/\/\*\*?[^]*?\*\/|(?<=^|\s)\/\/ .*$/gm, (comment) => `<i>${comment}</i>`)
  }</code></pre>`

/** A table that scrolls by itself where it is too wide. */
export const tableMarkup = (
  head: ReadonlyArray<string>,
  rows: ReadonlyArray<ReadonlyArray<string>>,
  label: string,
): string =>
  `<div class="wide" role="region" aria-label="${escaped(label)}" tabindex="0"><table>
<thead><tr>${head.map((title) => `<th scope="col">${title}</th>`).join("")}</tr></thead>
<tbody>
${
    rows.map(([first, ...others]) =>
      `<tr><th scope="row">${first}</th>${others.map((cell) => `<td>${cell}</td>`).join("")}</tr>`
    ).join("\n")
  }
</tbody></table></div>`

/** Markdown of doc comments as HTML: tables scroll by themselves, and headings stand below those of the page. */
export const proseMarkup = (markdown: string): string =>
  (marked.parse(markdown, { async: false }) as string)
    .replaceAll(/<(\/?)h[1-4]/g, "<$1h4")
    .replaceAll("<table>", `<div class="wide" role="group" aria-label="Table" tabindex="0"><table>`)
    .replaceAll("</table>", "</table></div>")
    .replaceAll("<pre>", `<pre tabindex="0">`)

/** A sentence, in which there may be links and emphasis. */
export const inline = (sentence: string): string => marked.parseInline(sentence, { async: false }) as string
