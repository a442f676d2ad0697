/**
 * What typedoc makes, as pages of this site: with the header that all have, and with the landmarks and levels of headings by which those find their way
 * who do not see the page.
 *
 * @module
 */
import { siteLinks } from "./site-page.ts"

/** What typedoc's header begins with. Its search stays, and the menu of small screens. */
const BEGINNING = /<a href="[^"]*" class="title">.*?<\/a>\s*<div id="tsd-toolbar-links"><\/div>/

/** Whatever unfolds something has no link in it: nobody could say which of the two a key means. */
const LINK_THAT_UNFOLDS = /(<summary(?:(?!<\/summary>)[^])*?)<a [^>]*class="tsd-anchor-icon">(?:(?!<\/a>)[^])*<\/a>/g

/** Says of each heading which level it has below those before it, where typedoc leaves some out. */
const withLevels = (text: string): string => {
  const above: Array<string> = []
  return text.replaceAll(/<h([1-6])(?=[ >])/g, (heading, size: string) => {
    while ((above.at(-1) ?? "") >= size) above.pop()
    above.push(size)
    return above.length === Number(size) ? heading : `${heading} aria-level="${above.length}"`
  })
}

/**
 * A page of typedoc's as one of this site.
 *
 * @param base - the way to the folder of the site.
 * @param part - the part that the page belongs to, if it is not the first page.
 */
export const asSitePage = (text: string, base: string, part?: "Guides" | "Reference"): string => {
  const changed = withLevels(text.replace(BEGINNING, siteLinks(base, part)))
    .replace("<div class=\"col-content\">", "<div class=\"col-content\" role=\"main\">")
    .replace("<div class=\"page-menu\">", "<div class=\"page-menu\" role=\"navigation\" aria-label=\"This page\">")
    .replaceAll(LINK_THAT_UNFOLDS, "$1")
  if (!changed.includes("<nav class=\"site\"") || !changed.includes("role=\"main\"")) {
    throw new Error("typedoc makes its pages otherwise than it did")
  }
  return changed
}
