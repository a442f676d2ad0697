/**
 * Checks the links between the pages of the site.
 *
 * @module
 */
import { posix } from "node:path"

/** A message for each link to a missing file or anchor, given the site's text files by path, and its other paths. */
export const deadLinks = (
  files: ReadonlyMap<string, string>,
  others: ReadonlySet<string> = new Set(),
): ReadonlyArray<string> => {
  const pages = [...files].filter(([path]) => path.endsWith(".html"))
    .map(([path, html]) => [path, html.replaceAll(/(<script[^>]*>)[^]*?<\/script>/g, "$1")] as const)
  const anchors = new Map(
    pages.map(([path, html]) => [path, new Set(Array.from(html.matchAll(/ id="([^"]+)"/g), ([, id]) => id))]),
  )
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
