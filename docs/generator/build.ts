/**
 * Builds the site into `docs/site` and prints its address. It fails on a dead link, a handler without a rule, or an
 * unexpected verdict. It checks only the configurations whose traces the pages draw; other results are those that the
 * suites expect.
 *
 * `node docs/generator/build.ts commit/two-phase-commit …` rewrites only these specification pages, the guides and the
 * assets.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { parseArgs } from "node:util"
import { isAsExpected } from "../../model-check/index.ts"
import { missingRules } from "./algorithm/roles.ts"
import { readApi } from "./api-model.ts"
import { apiReference } from "./api-pages.ts"
import { assets } from "./assets.ts"
import { comparisonPage } from "./balancer-comparison.ts"
import { deadLinks } from "./dead-links.ts"
import { tryPage } from "./explorer-page.ts"
import { guidePages, MEASURED } from "./guides.ts"
import { homePage, quotedGuides } from "./home-page.ts"
import { matchingFiles } from "./matching-files.ts"
import { guidePath, navigation } from "./navigation.ts"
import { type Page, sitePage } from "./site-page.ts"
import { sourcePage } from "./source-page.ts"
import { specificationIndex, specificationLinks } from "./specification-index.ts"
import { specificationPage } from "./specification-page.ts"
import { storyConfigurations } from "./story.ts"
import type { Subject } from "./subject.ts"
import { checkedOf, linksOf, readSubjects } from "./subjects.ts"

process.chdir(fileURLToPath(new URL("../..", import.meta.url)))
const SITE = "docs/site"

/** A specification page is complete without further requests, so its size is its loading time. */
const MAX_PAGE_BYTES = 400_000

const { positionals: wanted } = parseArgs({ allowPositionals: true })
const isFullBuild = wanted.length === 0

/** Names the work that starts now. On a terminal, each line replaces the last. */
const progress = (work: string): void => {
  const line = `${process.uptime().toFixed(0).padStart(3)} s  ${work}`
  process.stderr.write(process.stderr.isTTY ? `\x1b[K${line}\r` : `${line}\n`)
}

progress("reading the sources")
const all = readSubjects()
const unknown = wanted.filter((name) => !all.some((subject) => subject.name === name))
if (unknown.length > 0) throw new Error(`unknown suite ${unknown.join(", ")}; give full names such as ${all[0]?.name}`)

const problems = [...missingRules(all.flatMap(({ roles = [] }) => roles))]
if (isFullBuild) progress("reading the API")
const api = apiReference(isFullBuild ? await readApi((problem) => problems.push(problem)) : [], all)
const links = linksOf(all, api.urls)

const selected = all.filter(({ name }) => isFullBuild || wanted.includes(name))
const subjects: Array<Subject> = []
const specifications: Array<Page> = []
for (const [index, unchecked] of selected.entries()) {
  const { name, suite } = unchecked
  progress(`${index + 1}/${selected.length} ${name}`)
  const subject = { ...unchecked, checked: suite ? await checkedOf(suite, storyConfigurations(suite)) : [] }
  subjects.push(subject)
  specifications.push(specificationPage(subject, links))
}

progress("writing the site")
const pages = [
  ...guidePages(all),
  ...specifications,
  ...subjects.filter(({ files }) => files.length > 0).map((subject) => sourcePage(subject, links)),
  comparisonPage(),
  ...isFullBuild
    ? [homePage(subjects, quotedGuides()), specificationIndex(subjects), ...api.pages]
    : [],
]
const measured = pages.filter(({ path }) => path === guidePath(MEASURED.file)).map(({ path, title }) => ({
  path,
  title,
}))
const { advanced, main } = specificationLinks(all)
const sidebar = navigation({
  "Read a protocol": main,
  Reference: [api.link],
  Contributing: measured,
  Advanced: [api.advancedLink, ...advanced],
})
const files = new Map([
  ...pages.map((page) => [page.path, sitePage(page, sidebar)] as const),
  ...matchingFiles("docs/*.svg").map((path) => [`files/${path}`, readFileSync(path, "utf8")] as const),
  ...Object.entries(await assets(pages.flatMap(({ search = [] }) => search))),
])
if (isFullBuild) files.set("explore.html", await tryPage(all))
else if (existsSync(join(SITE, "assets/search-index.js"))) files.delete("assets/search-index.js")
if (pages.some(({ body }) => body.includes(`class="mermaid"`))) {
  files.set("assets/mermaid.min.js", readFileSync("node_modules/mermaid/dist/mermaid.min.js", "utf8"))
}

if (isFullBuild) rmSync(SITE, { recursive: true, force: true })
for (const [path, text] of files) {
  mkdirSync(dirname(join(SITE, path)), { recursive: true })
  writeFileSync(join(SITE, path), text)
}

const outcomes = subjects.flatMap(({ checked }) => checked.map(({ outcome }) => outcome))
problems.push(
  ...outcomes.filter((outcome) => !isAsExpected(outcome)).map((one) =>
    `not as expected: ${one.suite}/${one.configuration}`
  ),
  ...specifications.filter(({ path }) => Buffer.byteLength(files.get(path)!) > MAX_PAGE_BYTES)
    .map(({ path }) => `${path} is larger than ${MAX_PAGE_BYTES} bytes; shorten its stories, or remove one`),
  ...isFullBuild ? deadLinks(files) : [],
)
// Erases the last line of progress.
if (process.stderr.isTTY) process.stderr.write("\x1b[K")
for (const problem of problems) console.error(problem)
console.log(`${pages.length} pages in ${SITE}; ${outcomes.length} configurations checked`)
console.log(`Open ${pathToFileURL(join(SITE, isFullBuild ? "index.html" : specifications[0].path)).href}`)
process.exitCode = problems.length === 0 ? 0 : 1
