/**
 * Finds the TypeScript configuration of a file: the nearest `tsconfig.json`, or a project that it references.
 *
 * @module
 */
import {
  createFilesMatcher,
  createPathsMatcher,
  getTsconfig,
  parseTsconfig,
  type TsConfigResult as Settings,
} from "get-tsconfig"
import { statSync } from "node:fs"
import { dirname, join, resolve } from "node:path"

/** A tsconfig and its transitive references. The root tsconfig of many project templates has only references. */
const withReferences = (settings: Settings, seen = new Set<string>()): ReadonlyArray<Settings> => {
  if (seen.has(settings.path)) return []
  seen.add(settings.path)
  const references = (settings.config.references ?? []).flatMap(({ path }) => {
    const named = resolve(dirname(settings.path), path)
    const found = statSync(named, { throwIfNoEntry: false })
    if (found === undefined) return []
    const file = found.isDirectory() ? join(named, "tsconfig.json") : named
    return withReferences({ path: file, config: parseTsconfig(file) }, seen)
  })
  return [settings, ...references]
}

/** The configuration that includes a file, searching upwards from the nearest `tsconfig.json`. */
export const settingsOf = (file: string): Settings | undefined => {
  let folder = dirname(file)
  for (;;) {
    const nearest = getTsconfig(folder)
    if (nearest === null) return undefined
    const own = withReferences(nearest).find((settings) => createFilesMatcher(settings)(file) !== undefined)
    if (own !== undefined) return own
    const above = dirname(dirname(nearest.path))
    if (above === dirname(nearest.path)) return undefined
    folder = above
  }
}

/** The candidate paths of a non-relative import, from the `paths` of the file's configuration. */
export const pathsOf = (specifier: string, file: string): ReadonlyArray<string> =>
  [getTsconfig(dirname(file)), settingsOf(file)].flatMap((settings) =>
    settings === null || settings === undefined ? [] : createPathsMatcher(settings)?.(specifier) ?? []
  )
