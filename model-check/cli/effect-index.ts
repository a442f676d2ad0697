/**
 * The index of `effect`, with no more than a module imports of it.
 *
 * `import { Schema } from "effect"` loads all that the index names, and a third of that is never used here. The modules themselves keep their
 * addresses, so each is still loaded once, whatever part of the index leads to it.
 *
 * @module
 */

const MENTION = /["'`]effect["'`]/g
const NAMED = /\{([^}]*)\}\s*from\s*["']effect["']/g
const NAMESPACE = /^export \* as (\w+) from .*$/gm

/**
 * The address of as much of the index as a module needs: all of it, unless the module takes from it by names alone.
 *
 * @param text - the module. What only looks like an import, in a comment or a string, leads to more than is needed, and never to less.
 * @param url - the address of the index, or of any part of it.
 */
export const indexFor = (text: string, url: string): string => {
  const index = url.replace(/\?only=.*/, "")
  const named = Array.from(text.matchAll(NAMED), ([, names]) => names)
  if (named.length !== text.match(MENTION)?.length) return index
  return `${index}?only=${[...new Set(named.join().match(/\w+/g))].toSorted().join()}`
}

/** The text of the part of the index that has such an address. */
export const partOf = (index: string, url: string): string => {
  const names = new URL(url).searchParams.get("only")?.split(",")
  return names === undefined
    ? index
    : index.replace(NAMESPACE, (line, name: string) => names.includes(name) ? line : "")
}
