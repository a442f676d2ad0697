/**
 * Bundles the package's sources for browsers.
 *
 * @module
 */
import { build } from "esbuild"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { entryPointSources } from "./entry-points.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))

/** Bundles a module for browsers, as a user's bundler would. Importing a Node module is an error. */
export const bundle = async (contents: string): Promise<string> => {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: root },
    alias: Object.fromEntries(Array.from(entryPointSources, ([name, file]) => [name, join(root, file)])),
    bundle: true,
    format: "iife",
    globalName: "bundled",
    logLevel: "silent",
    minify: true,
    platform: "browser",
    write: false,
  })
  return outputFiles[0]?.text ?? ""
}
