/**
 * Reads the guides, and makes a page of each one and of each other file that they link to.
 *
 * @module
 */
import { existsSync, readFileSync, statSync } from "node:fs"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { filePage, guidePage } from "./guide-page.ts"
import { matchingFiles } from "./matching-files.ts"
import { type Guide, guidePath, GUIDES } from "./navigation.ts"
import type { Page } from "./site-page.ts"
import { markdownPathOf, pathOf, type Subject } from "./subject.ts"

/** The results of `npm run mutate` and `npm run fuzz-report`. They take hours, so the page exists only if they do. */
export const MEASURED: Guide = { file: "measured.md", label: "Mutation and fuzzing results", keywords: [] }

/**
 * The pages of the guides. A link to a protocol's source or Markdown page leads to its specification page.
 *
 * @throws if a guide is missing from the sidebar.
 */
export const guidePages = (subjects: ReadonlyArray<Subject>): ReadonlyArray<Page> => {
  const guides = Object.values(GUIDES).flat()
  const unlisted = matchingFiles("docs/{,internals/}*.md").filter((path) => !guides.some(({ file }) => file === path))
  if (unlisted.length > 0) throw new Error(`add ${unlisted.join(", ")} to docs/generator/navigation.ts`)
  const known = new Map([
    ...subjects.flatMap((subject) => subject.files.map(({ path }) => [path, pathOf(subject)] as const)),
    ...Object.keys(CORE_PROTOCOLS).map((name) => [markdownPathOf(name), pathOf({ name })] as const),
    ...guides.map(({ file }) => [file, guidePath(file)] as const),
  ])
  const files = new Map<string, Page>()
  const pageOf = (guide: Guide, markdown: string): Page =>
    guidePage(guide, markdown, (file) => {
      if (known.has(file)) return known.get(file)
      // Left as it is, for the check of dead links to report.
      if (!existsSync(file)) return file
      if (statSync(file).isDirectory()) return undefined
      if (!files.has(file)) files.set(file, filePage(file, readFileSync(file, "utf8")))
      return files.get(file)?.path
    })
  const measured = matchingFiles("measured/*.md").map((path) => readFileSync(path, "utf8").replaceAll(/^#/gm, "##"))
  return [
    // A listed guide that does not exist is reported as a dead link of the sidebar.
    ...guides.filter(({ file }) => existsSync(file)).map((guide) => pageOf(guide, readFileSync(guide.file, "utf8"))),
    ...measured.length === 0 ? [] : [pageOf(MEASURED, [`# ${MEASURED.label}`, ...measured].join("\n\n"))],
    ...files.values(),
  ]
}
