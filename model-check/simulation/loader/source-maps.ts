/**
 * Shows the source's positions in the stacks of compiled files. Node applies no source map to the code of `node:vm`.
 *
 * @module
 */
import type { SourceMap } from "node:module"
import { pathToFileURL } from "node:url"
import { runInThisContext } from "node:vm"
import { inlineSourceMap } from "../../project/inline-source-map.ts"

/** Keeps a test runner that has imported the same file from applying its own source map. */
const QUERY = "?loaded"
const POSITION = /(file:\/\/\S+\?loaded):(\d+):(\d+)/g

const maps = new Map<string, SourceMap>()
let isInstalled = false

const mapped = (stack: string): string =>
  stack.replaceAll(POSITION, (position, name, line, column) => {
    const entry = maps.get(name)?.findEntry(line - 1, column - 1)
    return entry && "originalLine" in entry ? `${name}:${entry.originalLine + 1}:${entry.originalColumn + 1}` : position
  })

/** Stacks are formatted when they are read, which may be after the simulation. So this is never undone. */
const install = (): void => {
  isInstalled = true
  // Under Jest, these differ. The outer formatter, with Jest's source maps, serves a test that has none of its own.
  const outer: ErrorConstructor = runInThisContext("Error")
  for (const holder of new Set([Error.prepareStackTrace === undefined ? outer : Error, outer])) {
    const format = holder.prepareStackTrace ?? ((error, frames) => [error, ...frames].join("\n    at "))
    holder.prepareStackTrace = (error, frames) => {
      const stack: unknown = format(error, frames)
      return typeof stack === "string" ? mapped(stack) : stack
    }
  }
}

/**
 * Returns the name of a file in stacks.
 *
 * @param output - what a compiler has made of the file. Its inline source map, if any, applies from now on.
 */
export const registerScript = (path: string, output: string): string => {
  const name = pathToFileURL(path).href + QUERY
  const map = inlineSourceMap(output)
  if (map === undefined) maps.delete(name)
  else maps.set(name, map)
  if (maps.size > 0 && !isInstalled) install()
  return name
}
