/**
 * A fast path for resolving and loading Touchstone's own modules and those of `effect`.
 *
 * For each import, Node checks that the file exists, resolves symbolic links and reads the package type. With hundreds
 * of modules, that takes longer than running them.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import type { LoadHookSync, RegisterHooksOptions, ResolveFnOutput, ResolveHookSync } from "node:module"
import { fileURLToPath } from "node:url"
import { fullIndexUrl, partFor, partOf } from "./partial-index.ts"

/** The root of our compiled modules or sources. A source checkout also has other files there, such as tests. */
const ROOT = new URL("../../../", import.meta.url).href
const OURS = /^(?:src|spec|model-check)\/.*\.[jt]s$/
const EFFECT = /^.*\/node_modules\/effect\/dist\/(?!.*\/node_modules\/).*\.js$/

/** Whether a module is one of Touchstone's. */
export const isOurs = (url: string): boolean => url.startsWith(ROOT) && OURS.test(fullIndexUrl(url).slice(ROOT.length))
const isKnown = (url: string): boolean => isOurs(url) || EFFECT.test(fullIndexUrl(url))
const formatOf = (url: string): string => fullIndexUrl(url).endsWith(".ts") ? "module-typescript" : "module"
const textOf = (url: string): string => readFileSync(fileURLToPath(url), "utf8")

/** Caches the resolution of the packages that our modules import. */
const packages = new Map<string, ResolveFnOutput>()

const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = "" } = context
  if (!isKnown(parentURL)) return next(specifier, context)
  if (/^\.\.?\/.*\.[jt]s$/.test(specifier)) {
    return { url: new URL(specifier, parentURL).href, format: formatOf(specifier), shortCircuit: true }
  }
  if (!isOurs(parentURL)) return next(specifier, context)
  const found = packages.get(specifier) ?? { ...next(specifier, context), shortCircuit: true }
  packages.set(specifier, found)
  return { ...found, url: partFor(specifier, found.url, () => textOf(parentURL)) }
}

const load: LoadHookSync = (url, context, next) =>
  isKnown(url)
    ? {
      format: formatOf(url),
      source: url === fullIndexUrl(url) ? textOf(url) : partOf(textOf(url), url),
      shortCircuit: true,
    }
    : next(url, context)

/** The module hooks that resolve and load these modules directly. */
export const hooks: RegisterHooksOptions = { resolve, load }
