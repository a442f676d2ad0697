/**
 * A document of the repository as a page of the site.
 *
 * @module
 */
import { posix } from "node:path"

/** A link that leads to a file: not into the page itself, and not out of the repository. */
const LINK = /\]\((?!\w+:|#)([^)#\s]+)/g

/**
 * A document whose links lead to what they meant before it was moved into another folder: a file that has a page there, such as the
 * source of a protocol, is found on that page.
 *
 * @param path - where the document is.
 * @param folder - where it is to be.
 * @param pages - by the path of a file, the name of its page in that folder.
 */
export const movedDocument = (
  text: string,
  path: string,
  folder: string,
  pages: ReadonlyMap<string, string>,
): string =>
  text.replaceAll(LINK, (_, link: string) => {
    const meant = posix.join(posix.dirname(path), link)
    const page = pages.get(meant)
    return `](${page === undefined ? posix.relative(folder, meant) : `./${page}`}`
  })
