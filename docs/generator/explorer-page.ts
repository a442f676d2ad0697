/**
 * "Try it yourself": one page that contains the checker and all suites, and needs no server.
 * `explore.html?lock/redlock/paused-3#/…` opens a configuration at a path.
 *
 * @module
 */
import { explorerPage } from "../../model-check/explorer/page.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import { browserFile, bundled } from "./assets.ts"
import { siteHeader } from "./site-page.ts"
import { grouped } from "./specification-index.ts"
import { type Subject, titleOf } from "./subject.ts"

const WORKER = `
import { answerPage } from "./model-check/explorer/worker.ts"
import { suites } from "./model-check/suites/index.ts"
answerPage(suites)`

const PAGE = `
import { chooseAndExplore } from "./model-check/explorer/chooser.ts"
void chooseAndExplore()`

/** The suites as options, by family. */
const suiteOptions = (subjects: ReadonlyArray<Subject>): string =>
  grouped(subjects.filter(({ suite }) => suite !== undefined)).map(({ members, title }) =>
    `<optgroup label="${escaped(title)}">${
      members.map((subject) => `<option value="${subject.name}">${escaped(titleOf(subject))}</option>`).join("")
    }</optgroup>`
  ).join("")

const setup = (subjects: ReadonlyArray<Subject>): string => `<form id="setup" autocomplete="off">
  <select id="suite" aria-label="Protocol"><option value="" hidden>Loading …</option>${suiteOptions(subjects)}</select>
  <select id="configuration" aria-label="Configuration" disabled><option>Loading …</option></select>
  <span id="constants"></span>
  <button disabled>Apply</button>
  <button type="button" id="check" disabled>Run the checker</button>
  <a id="specification" href="specifications/index.html">Specification</a>
</form>
<pre id="verdict" role="status"></pre>`

/** The page, as HTML. */
export const tryPage = async (subjects: ReadonlyArray<Subject>): Promise<string> =>
  explorerPage({
    title: "Try it yourself",
    banner: `${siteHeader("", false)}<script src="assets/site.js" defer></script>`,
    script: await bundled(PAGE),
    setup: setup(subjects),
    style: browserFile("header.css"),
    worker: await bundled(WORKER),
  })
