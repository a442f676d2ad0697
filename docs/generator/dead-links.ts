/**
 * Checks the links between the pages of the site, and their anchors.
 *
 * @module
 */
import { posix } from "node:path"

const withoutScripts = (html: string): string => html.replaceAll(/(<script[^>]*>)[^]*?<\/script>/g, "$1")

const idsIn = (html: string): ReadonlyArray<string> =>
  Array.from(html.matchAll(/<\w[^<>]* id="([^"]+)"/g), ([, id]) => id)

/** A message for each id that a page uses twice. The second element would get the links or the style of the first. */
export const duplicateIds = (files: ReadonlyMap<string, string>): ReadonlyArray<string> =>
  [...files].filter(([path]) => path.endsWith(".html")).flatMap(([path, html]) =>
    [...Map.groupBy(idsIn(withoutScripts(html)), (id) => id)].filter(([, uses]) => uses.length > 1)
      .map(([id]) => `${path} has several elements with the id ${id}; rename one`)
  )

/** A message for each link to a missing file or anchor, given the site's text files by path, and its other paths. */
export const deadLinks = (
  files: ReadonlyMap<string, string>,
  others: ReadonlySet<string> = new Set(),
): ReadonlyArray<string> => {
  const pages = [...files].filter(([path]) => path.endsWith(".html"))
    .map(([path, html]) => [path, withoutScripts(html)] as const)
  const anchors = new Map(pages.map(([path, html]) => [path, new Set(idsIn(html))]))
  return pages.flatMap(([path, html]) =>
    [...new Set(Array.from(html.matchAll(/<\w+ [^>]*?(?:href|src)="(?!\w+:)([^"]*)"/g), ([, url = ""]) => url))]
      .flatMap(
        (url) => {
          const [file = "", anchor = ""] = url.replace(/\?[^#]*/, "").split("#")
          const target = file === "" ? path : posix.join(posix.dirname(path), decodeURIComponent(file))
          if (!files.has(target) && !others.has(target)) return [`${path} links to ${url}, which does not exist`]
          // A fragment that starts with a slash is a path of the explorer.
          const isFound = anchor === "" || anchor.startsWith("/") ||
            anchors.get(target)?.has(decodeURIComponent(anchor))
          return isFound ? [] : [`${path} links to ${url}, but that page has no such anchor`]
        },
      )
  )
}
