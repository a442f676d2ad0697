/**
 * Built checkouts of Touchstone, for benchmarks that run side by side with another version.
 *
 * @module
 */
import { existsSync } from "node:fs"
import { registerHooks } from "node:module"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"

/** The command of a built checkout. */
export const commandOf = (folder: string): string => resolve(folder, "dist/model-check/main.js")

/** This checkout, followed by the one of `--release` if that is given. */
export const checkouts = (release: string | undefined): ReadonlyArray<string> => {
  if (release !== undefined && !existsSync(commandOf(release))) throw new Error(`${release} is not a built checkout`)
  return [join(import.meta.dirname, "../.."), ...release === undefined ? [] : [resolve(release)]]
}

/** Redirects the later imports of the benchmarks to the build of a checkout, so that every version runs the same work. */
export const importFrom = (folder: string): void => {
  const [here, there] = [new URL("../../", import.meta.url).href, pathToFileURL(resolve(folder) + "/").href]
  registerHooks({
    resolve: (specifier, context, next) => {
      if (!context.parentURL?.startsWith(`${here}test/`)) return next(specifier, context)
      const [, source] = /^\.\.\/\.\.\/(.*)\.ts$/.exec(specifier) ?? []
      if (source !== undefined) return next(`${there}dist/${source}.js`, context)
      return next(
        specifier,
        /^effect(?:$|\/)/.test(specifier) ? { ...context, parentURL: `${there}package.json` } : context,
      )
    },
  })
}
