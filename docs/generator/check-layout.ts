/**
 * Tests the built site in a browser. On a phone, no guide or specification page scrolls sideways, and neither do its
 * tables, pictures and code. No specification page is too long, no outline is cut off, and one page of each kind passes axe's accessibility rules.
 * A page takes half a second, so without `TOUCHSTONE_ALL=true` only the largest guides and specifications are measured.
 *
 * @module
 */
import { readFileSync, statSync } from "node:fs"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { inBrowser } from "../../test/support/browser.ts"
import { matchingFiles } from "./matching-files.ts"

process.chdir(fileURLToPath(new URL("../site", import.meta.url)))

/**
 * The greatest height of a specification page on a large screen, besides its algorithm, its collapsed parts, and its
 * argument, which has a limit in words.
 */
const MAX_HEIGHT = 8_000
const [LARGE, LAPTOP, PHONE] = [1_440, 1_152, 320]

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

/** One page of each kind. */
const KINDS = [
  "index.html",
  "explore.html",
  "guides/models.html",
  "api/touchstone-vitest.html",
  "api/touchstone.checking.html",
  "specifications/index.html",
  "specifications/commit-two-phase-commit.html",
  "specifications/balance-round-robin.html",
  "specifications/balance-round-robin-source.html",
]

/** Between them, these use every colour. */
const DARK_TOO = new Set(["index.html", "explore.html", "specifications/balance-round-robin.html"])

const SAMPLE = process.env["TOUCHSTONE_ALL"] === "true" ? Infinity : 5

const largest = (folder: string): ReadonlyArray<string> =>
  matchingFiles(`${folder}/*.html`).filter((page) => !page.endsWith("-source.html"))
    .toSorted((one, other) => statSync(other).size - statSync(one).size).slice(0, SAMPLE)

const problems: Array<string> = []
await inBrowser(async ({ open, resize, showAs, until, value }) => {
  /** Reports the elements whose content is wider than they are. */
  const checkFits = async (page: string, selector: string): Promise<void> => {
    const cut: ReadonlyArray<string> = await value(
      `[...document.querySelectorAll("${selector}")].filter((part) => part.scrollWidth > part.clientWidth + 1)
        .map((part) => part.ariaLabel ?? part.textContent.slice(0, 40))`,
    )
    if (cut.length > 0) problems.push(`${page} cuts off, at ${await value("innerWidth")} pixels: ${cut.join("; ")}`)
  }
  for (const page of new Set([...KINDS, ...largest("guides"), ...largest("specifications")])) {
    await resize(LARGE, 900)
    await open(pathToFileURL(resolve(page)).href)
    if (page === "explore.html") await until(`document.title.includes("step")`)
    const height = await value(
      `[...document.querySelectorAll(".algorithm, .argument")]
        .reduce((height, { offsetHeight }) => height - offsetHeight, document.documentElement.scrollHeight)`,
    )
    if (/^specifications\/(?!index|.*-source)/.test(page) && height > MAX_HEIGHT) {
      problems.push(`${page} is ${height} pixels high; the limit is ${MAX_HEIGHT}`)
    }
    if (KINDS.includes(page)) {
      await value(`${axe}; 0`)
      for (const scheme of DARK_TOO.has(page) ? ["dark", "light"] as const : ["light"] as const) {
        // Only the contrast depends on the colour scheme.
        const options = scheme === "dark" ? `{ runOnly: ["color-contrast"] }` : "{}"
        await showAs(scheme)
        const { violations } = await value(`axe.run({ resultTypes: ["violations"], ...${options} })`)
        for (const { help, nodes } of violations) problems.push(`${page}, ${scheme}: ${help}: ${nodes[0].html}`)
      }
    }
    if (page.startsWith("specifications/")) {
      await resize(LAPTOP, 800)
      await checkFits(page, ".bar, .picture")
    }
    await resize(PHONE, 600)
    if (page !== "explore.html") {
      await value(`document.querySelectorAll("main details").forEach((part) => part.open = true)`)
      await checkFits(page, ".wide:not(.references *), pre:not(.mermaid)")
    }
    const width = await value("document.documentElement.scrollWidth")
    if (width > PHONE) problems.push(`${page} is ${width} pixels wide on a phone of ${PHONE}`)
  }
})
for (const problem of problems) console.error(problem)
process.exitCode = problems.length === 0 ? 0 : 1
