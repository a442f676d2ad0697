/**
 * The index of a package, with no more than a module imports of it.
 *
 * `import { Schema } from "effect"` loads all that the index names, and a third of that is never used here. The modules behind an index keep their
 * addresses, so each is still loaded once, whatever part of the index leads to it.
 *
 * @module
 */

/** How a text mentions a package, and how it takes from it by names. */
const spellingsOf = (name: string) => ({
  mention: new RegExp(String.raw`["']${name}["']|\(\s*\x60${name}\x60`, "g"),
  named: new RegExp(String.raw`\{([^}]*)\}\s*from\s*["']${name}["']`, "g"),
})

/** The packages that every file of models imports. */
const PACKAGES = new Map(["effect", "touchstone"].map((name) => [name, spellingsOf(name)]))

/** A line of an index that is there for one name. */
const SINGLE = /^export (?:\* as (\w+)|\{ (\w+) \}) from .*$/gm

/** The address of a module, or of the index of which it is a part. */
export const whole = (url: string): string => url.replace(/\?only=.*/, "")

/**
 * The address of as much of a package as a module needs: all of it, unless the module takes from it by names alone.
 *
 * @param url - what the specifier stands for.
 * @param text - gives the module. What only looks like an import, in a comment or a string, leads to more than is needed, and never to less.
 */
export const partFor = (specifier: string, url: string, text: () => string): string => {
  const spellings = PACKAGES.get(specifier)
  if (spellings === undefined) return url
  const source = text()
  const named = Array.from(source.matchAll(spellings.named), ([, names]) => names)
  if (named.length !== source.match(spellings.mention)?.length) return whole(url)
  return `${whole(url)}?only=${[...new Set(named.join().match(/\w+/g))].toSorted().join()}`
}

/** The text of the part of an index that has such an address. */
export const partOf = (index: string, url: string): string => {
  const names = new Set(new URL(url).searchParams.get("only")?.split(","))
  return index.replace(SINGLE, (line, ...[one, other]: Array<string>) => names.has(one ?? other ?? "") ? line : "")
}
