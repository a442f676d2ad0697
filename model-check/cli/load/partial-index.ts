/**
 * Loads only the imported part of a package's index module.
 *
 * `import { Schema } from "effect"` loads every module that the index re-exports, a third of which is never used here.
 * The re-exported modules keep their URLs, so each is still loaded only once.
 *
 * @module
 */

/** Patterns for any mention of a package, and for named imports from it. */
const spellingsOf = (name: string) => ({
  mention: new RegExp(String.raw`["']${name}["']|\(\s*\x60${name}\x60`, "g"),
  named: new RegExp(String.raw`\{([^}]*)\}\s*from\s*["']${name}["']`, "g"),
})

/** The packages that every model file imports. */
const PACKAGES = new Map(["effect", "touchstone"].map((name) => [name, spellingsOf(name)]))

/** An index line that exports a single name. */
const SINGLE = /^export (?:\* as (\w+)|\{ (\w+) \}) from .*$/gm

/** Removes the `?only=` query from the URL of a partial index. */
export const fullIndexUrl = (url: string): string => url.replace(/\?only=.*/, "")

/**
 * The URL of the part of a package's index that a module needs: the whole index, unless the module uses only named
 * imports.
 *
 * @param url - the resolved specifier.
 * @param text - returns the importing module's source. An apparent import in a comment or string can only enlarge the
 *   part.
 */
export const partFor = (specifier: string, url: string, text: () => string): string => {
  const spellings = PACKAGES.get(specifier)
  if (spellings === undefined) return url
  const source = text()
  const named = Array.from(source.matchAll(spellings.named), ([, names]) => names)
  if (named.length !== source.match(spellings.mention)?.length) return fullIndexUrl(url)
  return `${fullIndexUrl(url)}?only=${[...new Set(named.join().match(/\w+/g))].toSorted().join()}`
}

/** The source of the partial index with this URL. */
export const partOf = (index: string, url: string): string => {
  const names = new Set(new URL(url).searchParams.get("only")?.split(","))
  return index.replace(SINGLE, (line, ...[one, other]: Array<string>) => names.has(one ?? other ?? "") ? line : "")
}
