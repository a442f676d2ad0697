/**
 * "Try it yourself": one page that contains the checker and all suites, and needs no server.
 * `explore.html?lock/redlock/paused-3#/…` opens a configuration at a path.
 *
 * @module
 */
import { explorerPage } from "../../model-check/explorer/page.ts"
import { browserFile, bundled } from "./assets.ts"
import { siteHeader } from "./site-page.ts"

/** The configuration shown if the URL names none. */
const FIRST = "commit/two-phase-commit/blocked-2"

const WORKER = `
import { answerPage } from "./model-check/explorer/worker.ts"
import { suites } from "./model-check/suites/index.ts"
answerPage(suites)`

const PAGE = `
import { explore } from "./model-check/explorer/browser.ts"
import { chooseAndExplore } from "./model-check/explorer/chooser.ts"
void chooseAndExplore(explore, ${JSON.stringify(FIRST)})`

const SETUP = `<form id="chosen">
  <select id="suite" aria-label="Suite"></select>
  <select id="configuration" aria-label="Configuration"></select>
  <span id="constants"></span>
  <button>Apply</button>
  <button type="button" id="check">Run the checker</button>
  <a id="specification" href="specifications/index.html">Specification</a>
</form>
<pre id="verdict" role="status"></pre>`

/** The page, as HTML. */
export const tryPage = async (): Promise<string> =>
  explorerPage({
    title: "Try it yourself",
    banner: `${siteHeader("", false)}<script src="assets/site.js" defer></script>`,
    script: await bundled(PAGE),
    setup: SETUP,
    style: browserFile("header.css"),
    worker: await bundled(WORKER),
  })
