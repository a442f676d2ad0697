/**
 * A Markdown guide as a page, with GitHub's heading anchors so that its links work in both places.
 *
 * @module
 */
import { posix } from "node:path"
import { escaped } from "../../model-check/report/text/markup.ts"
import type { SearchEntry } from "./browser/search.ts"
import { codeMarkup, markdownRenderer, textOf } from "./markup.ts"
import { type Guide, guidePath, GUIDES } from "./navigation.ts"
import { type Page, rootOf } from "./site-page.ts"

/** The page of a repository file that a guide links to. Undefined if it has none, as a directory does not. */
export type PageOfFile = (file: string) => string | undefined

const FRONT_MATTER = /^---\n[^]*?\n---\n/

/** The sections of these guides rank below those that are written for users. */
const MINOR = new Set(["CHANGELOG.md", ...GUIDES.Contributing.map(({ file }) => file)])

/** The page of a guide. Each section is a search entry of its own. */
export const guidePage = ({ file, keywords, label }: Guide, markdown: string, pageOfFile: PageOfFile): Page => {
  const path = guidePath(file)
  const headings: Array<{ readonly id: string; readonly title: string; readonly depth: number }> = []
  const body = markdownRenderer({
    heading({ depth, tokens }) {
      const html = this.parser.parseInline(tokens)
      const title = textOf(html)
      const slug = title.toLowerCase().replaceAll(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-")
      let id = slug
      for (let copy = 1; headings.some((heading) => heading.id === id); copy++) id = `${slug}-${copy}`
      headings.push({ id, title, depth })
      return `<h${depth} id="${id}">${html}</h${depth}>\n`
    },
    image: ({ href, text }) =>
      `<img src="${rootOf(path)}files/${escaped(posix.join(posix.dirname(file), href))}" alt="${escaped(text)}">`,
    link({ href, tokens }) {
      const text = this.parser.parseInline(tokens)
      if (/^(\w+:|#)/.test(href)) return `<a href="${escaped(href)}">${text}</a>`
      const [target = "", anchor] = href.split("#")
      const page = pageOfFile(posix.join(posix.dirname(file), target))
      if (page === undefined) return text
      return `<a href="${rootOf(path)}${page}${anchor && page.startsWith("guides/") ? `#${anchor}` : ""}">${text}</a>`
    },
  })(markdown.replace(FRONT_MATTER, ""))
  const texts = body.split(/<h\d id=.*?<\/h\d>/s).slice(1).map(textOf)
  const search = headings.map(({ depth, id, title }, index): SearchEntry =>
    depth === 1
      ? {
        kind: "guide",
        title: label,
        context: "Guide",
        url: path,
        keywords: [title, ...keywords],
        text: texts[index],
      }
      : {
        kind: MINOR.has(file) ? "detail" : "section",
        title,
        context: label,
        url: `${path}#${id}`,
        text: texts[index],
      }
  )
  return {
    path,
    title: label,
    description: textOf(/<p>.*?<\/p>/s.exec(body)?.[0] ?? label),
    body: `<div class="prose">${body}</div>`,
    outline: headings.filter(({ depth }) => depth === 2),
    search,
  }
}

/** The page of a source file, a schema or another file that a guide links to. */
export const filePage = (file: string, text: string): Page => ({
  path: `files/${file}.html`,
  title: file,
  description: `The file ${file} of the repository.`,
  body: `<h1 class="path">${escaped(file)}</h1>\n${codeMarkup(text, posix.extname(file).slice(1))}`,
})
