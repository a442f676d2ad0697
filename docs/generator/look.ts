/**
 * Looks at the site in a browser, as its readers do: no page of a specification is longer than they read, none scrolls sideways on a phone, and of each
 * kind of page one is put to axe, which finds what keeps people from reading it.
 *
 * @module
 */
import { globSync, readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { inBrowser } from "../../test/browser.ts"

process.chdir(new URL("../site", import.meta.url).pathname)

/** The most pixels of a page on a large screen, before anything is unfolded. */
const LONGEST = 8_000
const [LARGE, PHONE] = [1_440, 320]

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

const specifications = globSync("specifications/*.html").toSorted()
/** One page of each kind. */
const kinds = [
  "index.html",
  "explore.html",
  "modules.html",
  "documents/Tutorial.html",
  "modules/touchstone_vitest.html",
  "functions/touchstone.check.html",
  "interfaces/touchstone.CheckOptions.html",
  "classes/touchstone.CheckFailed.html",
  "specifications/index.html",
  "specifications/commit-two-phase-commit.html",
]

const problems: Array<string> = []
await inBrowser(async ({ open, resize, showAs, value }) => {
  const width = async (page: string): Promise<void> => {
    await resize(PHONE, 600)
    const taken = await value("document.documentElement.scrollWidth")
    if (taken > PHONE) problems.push(`${page} is ${taken} pixels wide on a phone that has ${PHONE}`)
  }
  for (const page of specifications) {
    await resize(LARGE, 900)
    await open(pathToFileURL(resolve(page)).href)
    const height = await value("document.documentElement.scrollHeight")
    if (height > LONGEST) problems.push(`${page} is ${height} pixels high; readers get ${LONGEST}`)
    await width(page)
  }
  for (const page of kinds) {
    for (const scheme of ["light", "dark"] as const) {
      await showAs(scheme)
      await resize(LARGE, 900)
      await open(pathToFileURL(resolve(page)).href)
      // Typedoc shows its pages when its script has run.
      await value(`new Promise((shown) => setTimeout(shown, 600)).then(() => { ${axe} })`)
      const { violations } = await value("axe.run()")
      for (const { help, nodes } of violations) problems.push(`${page}, ${scheme}: ${help}: ${nodes[0].html}`)
    }
    await width(page)
  }
})
for (const problem of problems) console.error(problem)
process.exitCode = problems.length === 0 ? 0 : 1
