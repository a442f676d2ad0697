/**
 * The style sheet and the scripts in the site's `assets` folder.
 *
 * @module
 */
import { build, type BuildOptions } from "esbuild"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { TRACE_SCRIPT, TRACE_STYLE } from "../../model-check/report/diagram/space-time-drawing.ts"
import { type SearchEntry, searchIndex } from "./browser/search.ts"

/** The text of a file of `browser/`. */
export const browserFile = (file: string): string => readFileSync(new URL(`browser/${file}`, import.meta.url), "utf8")

const OPTIONS = {
  bundle: true,
  format: "iife",
  minify: true,
  platform: "browser",
  write: false,
  // Only threads and checkpoints need `import.meta.url`, and a page uses neither.
  logOverride: { "empty-import-meta": "silent" },
} satisfies BuildOptions

/** Bundles a module, whose imports are relative to the repository, into a classic script: those also load from disk. */
export const bundled = async (contents: string): Promise<string> => {
  const resolveDir = fileURLToPath(new URL("../..", import.meta.url))
  return (await build({ ...OPTIONS, stdin: { contents, resolveDir } })).outputFiles[0]?.text ?? ""
}

const script = async (file: string): Promise<string> => {
  const entryPoints = [fileURLToPath(new URL(`browser/${file}`, import.meta.url))]
  return (await build({ ...OPTIONS, entryPoints })).outputFiles[0]?.text ?? ""
}

/** The assets, by their paths in the site. */
export const assets = async (entries: ReadonlyArray<SearchEntry>): Promise<{ readonly [path: string]: string }> => ({
  "assets/site.css": [TRACE_STYLE, browserFile("header.css"), browserFile("site.css"), browserFile("home.css")].join(
    "\n",
  ),
  "assets/site.js": `${TRACE_SCRIPT};\n${await script("site.ts")}`,
  "assets/live-figure.js": await script("live-figure.ts"),
  "assets/load-charts.js": await script("load-charts.ts"),
  "assets/search-index.js": `globalThis.searchIndex = ${JSON.stringify(searchIndex(entries))}\n`,
})
