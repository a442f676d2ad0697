/**
 * Loads modules with the sources of some files replaced in memory.
 *
 * Modules that may depend on a changed file (protocols, specifications, suites) are reloaded for each change, under a
 * URL whose query identifies the change. The languages and the checker do not depend on protocols, and are loaded once.
 *
 * @module
 */
import { registerHooks } from "node:module"
import { fileURLToPath, pathToFileURL } from "node:url"
import type { Change } from "./checker-protocol.ts"
import { ROOT } from "./root.ts"

const RELOADED = /^(src\/(?!model\/|history\/|system\/|oracle\/)[^/]+\/|spec\/|model-check\/suites\/)/
const QUERY = "?change="

/** The changes so far, by number. */
const known: Array<ReadonlyArray<Change>> = []

/** The path of a module from the root, if it is reloaded for each change. */
const dependent = (url: string): string | undefined => {
  if (!url.startsWith("file:")) return undefined
  const path = fileURLToPath(url)
  const file = path.startsWith(ROOT) ? path.slice(ROOT.length) : ""
  return RELOADED.test(file) ? file : undefined
}

registerHooks({
  resolve: (specifier, context, next) => {
    const resolved = next(specifier, context)
    const [, change] = context.parentURL?.split(QUERY) ?? []
    const isOurs = change !== undefined && !resolved.url.includes(QUERY) && dependent(resolved.url) !== undefined
    return isOurs ? { ...resolved, url: `${resolved.url}${QUERY}${change}` } : resolved
  },
  load: (url, context, next) => {
    const [address = "", change] = url.split(QUERY)
    const changed = known[Number(change)]?.find(({ file }) => file === dependent(address))
    return changed !== undefined
      ? { format: "module-typescript", source: changed.text, shortCircuit: true }
      : next(url, context)
  },
})

const areSame = (some: ReadonlyArray<Change>, others: ReadonlyArray<Change>): boolean =>
  some.length === others.length &&
  some.every(({ file, text }, index) => file === others[index]?.file && text === others[index].text)

/** Loads a module as it would be with some changes. */
export const load = async (file: string, changes: ReadonlyArray<Change>): Promise<object> => {
  const before = known.findIndex((one) => areSame(one, changes))
  const number = before < 0 ? known.push(changes) - 1 : before
  return await import(`${pathToFileURL(ROOT + file).href}${QUERY}${number}`) as object
}
