/**
 * "Try it yourself": one page that has the checker and all suites in it, and needs no server. `explore.html?lock/redlock/paused-3` begins there.
 *
 * @module
 */
import { build } from "esbuild"
import { mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { pathToFileURL } from "node:url"
import { explorerPage } from "../../model-check/explorer/page.ts"
import { siteLinks } from "./site-page.ts"

/** What is shown where the address says nothing. */
const FIRST = "commit/two-phase-commit/blocked-2"

const WORKER = `
import { answerPage } from "./model-check/explorer/worker.ts"
import { suites } from "./model-check/suites/index.ts"
answerPage(suites)`

const PAGE = `
import { explore } from "./model-check/explorer/browser.ts"
import { chooseAndExplore } from "./model-check/explorer/chooser.ts"
void chooseAndExplore(explore, ${JSON.stringify(FIRST)})`

const SETUP = `${siteLinks("")}
<form id="chosen">
  <select id="suite" aria-label="Suite"></select>
  <select id="configuration" aria-label="Configuration"></select>
  <span id="constants"></span>
  <button>Change</button>
  <button type="button" id="check">Check all states</button>
  <a id="specification" href="specifications/index.html">Specification</a>
</form>
<pre id="verdict" role="status"></pre>`

const bundled = async (contents: string): Promise<string> => {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: new URL("../..", import.meta.url).pathname },
    bundle: true,
    format: "iife",
    minify: true,
    platform: "browser",
    write: false,
    // Where the sources of a model are, nobody asks there.
    logOverride: { "empty-import-meta": "silent" },
  })
  return outputFiles[0]?.text ?? ""
}

/** The page, as HTML. */
export const tryPage = async (): Promise<string> =>
  explorerPage({
    title: "Try it yourself",
    script: await bundled(PAGE),
    setup: SETUP,
    style: readFileSync(new URL("header.css", import.meta.url), "utf8"),
    worker: await bundled(WORKER),
  })

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const [, , file = "docs/site/explore.html"] = process.argv
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, await tryPage())
}
