/**
 * Builds the site into `docs/site`, and fails on a dead link or an unexpected verdict.
 *
 * `node docs/generator/build.ts commit/two-phase-commit …` rewrites only these specification pages, the guides and the
 * assets. `--quick` does not check configurations of more than 10,000 states.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { parseArgs } from "node:util"
import { isAsExpected } from "../../model-check/index.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { readApi } from "./api-model.ts"
import { apiReference } from "./api-pages.ts"
import { assets } from "./assets.ts"
import { comparisonPage } from "./balancer-comparison.ts"
import { deadLinks } from "./dead-links.ts"
import { tryPage } from "./explorer-page.ts"
import { guidePages, MEASURED } from "./guides.ts"
import { homePage } from "./home-page.ts"
import { guidePath, navigation } from "./navigation.ts"
import { sitePage } from "./site-page.ts"
import { sourcePage } from "./source-page.ts"
import { specificationIndex, specificationLinks } from "./specification-index.ts"
import { specificationPage } from "./specification-page.ts"
import type { Subject } from "./subject.ts"
import { checkedOf, linksOf, readSubjects } from "./subjects.ts"

process.chdir(new URL("../..", import.meta.url).pathname)
const SITE = "docs/site"
const QUICK_STATES = 10_000

/** A specification page is complete without further requests, so its size is its loading time. */
const MAX_PAGE_BYTES = 150_000

const { positionals: wanted, values: { quick } } = parseArgs({
  options: { quick: { type: "boolean" } },
  allowPositionals: true,
})
const isFullBuild = wanted.length === 0

const isChecked = ({ expected, long = false }: Configuration): boolean =>
  !long && !(quick && expected.verdict === "holds" && (expected.distinct ?? Infinity) > QUICK_STATES)

const all = readSubjects()
const unknown = wanted.filter((name) => !all.some((subject) => subject.name === name))
if (unknown.length > 0) throw new Error(`unknown suite ${unknown.join(", ")}; give full names such as ${all[0]?.name}`)

const subjects: Array<Subject> = []
for (const subject of all.filter(({ name }) => isFullBuild || wanted.includes(name))) {
  const { name, suite } = subject
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[Kchecking ${name}`)
  subjects.push({ ...subject, checked: suite ? await checkedOf(suite, suite.configurations.filter(isChecked)) : [] })
}
if (process.stderr.isTTY) process.stderr.write("\r\x1b[K")

const problems: Array<string> = []
const api = apiReference(isFullBuild ? await readApi((problem) => problems.push(problem)) : [])
const links = linksOf(all, api.urls)
const specifications = subjects.map((subject) => specificationPage(subject, links))
const pages = [
  ...guidePages(all),
  ...specifications,
  ...subjects.filter(({ files }) => files.length > 0).map((subject) => sourcePage(subject, links)),
  comparisonPage(),
  ...isFullBuild
    ? [homePage(subjects, readFileSync("README.md", "utf8")), specificationIndex(subjects), ...api.pages]
    : [],
]
const measured = pages.filter(({ path }) => path === guidePath(MEASURED.file)).map(({ path, title }) => ({
  path,
  title,
}))
const sidebar = navigation({ Protocols: specificationLinks(all), Reference: [api.link], Contributing: measured })
const files = new Map([
  ...pages.map((page) => [page.path, sitePage(page, sidebar)] as const),
  ...Object.entries(await assets(pages.flatMap(({ search = [] }) => search))),
])
if (isFullBuild) files.set("explore.html", await tryPage())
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
for (const problem of problems) console.error(problem)
console.log(`${pages.length} pages in ${SITE}; ${outcomes.length} configurations checked`)
process.exitCode = problems.length === 0 ? 0 : 1
