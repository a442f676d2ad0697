/**
 * Pages of specifications in a real browser, from disk: by keyboard, on a phone, and as those hear them who do not see them.
 */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it } from "vitest"
import { readDocumented } from "../../docs/generator/doc-comment.ts"
import { sourcePage, sourcePageOf } from "../../docs/generator/source-page.ts"
import { specificationIndex } from "../../docs/generator/specification-index.ts"
import { specificationPage } from "../../docs/generator/specification-page.ts"
import { beside } from "../../docs/generator/style-and-script.ts"
import { pageOf } from "../../docs/generator/subject.ts"
import { judge, operationsOf, timeLinePage } from "../../model-check/oracle/index.ts"
import { inWords } from "../../model-check/report/outcome-text.ts"
import { page, withDiagrams } from "../../model-check/report/page.ts"
import { renderOutcome } from "../../model-check/report/rendered.ts"
import { register, type RegisterOperation, type RegisterResult } from "../../src/index.ts"
import { inBrowser } from "../browser.ts"
import { links, subjectOf } from "./subjects.ts"

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

/** A read that misses what was written before it. */
const STALE = operationsOf<RegisterOperation, RegisterResult>([
  { process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 1 } },
  { process: "a", _tag: "Ok", result: { _tag: "WriteOk" } },
  { process: "b", _tag: "Invoked", operation: { _tag: "Read" } },
  { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 0 } },
])

it("can be read and stepped through by everybody", { timeout: 120_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-pages-"))
  const subjects = await Promise.all([
    subjectOf("commit/two-phase-commit", ["nothing-fails-2", "blocked-2", "sabotage-impatient-abort"]),
    subjectOf("balance/round-robin", ["stable", "restarts"]),
    subjectOf("tla/peterson", ["2-processes", "sabotage-turn-first"]),
  ])
  const [{ name }] = subjects
  const source = { ...subjects[0], files: [readDocumented(`src/${name}.ts`)] }
  const files = {
    ...beside(),
    [`${sourcePageOf(source)}.html`]: sourcePage(source, links),
    "index.html": specificationIndex(subjects),
    // What the command writes.
    "results.html": [...page([{ outcome: renderOutcome(subjects[0]!.checked[1]!.outcome, withDiagrams(inWords)) }], [])]
      .join(""),
    "history.html": timeLinePage("A store", STALE, judge(register(0), STALE)),
    ...Object.fromEntries(subjects.map((subject) => [`${pageOf(subject)}.html`, specificationPage(subject, links)])),
  }
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text)
  const address = (file: string) => pathToFileURL(join(folder, file)).href.replace("%23", "#")

  await inBrowser(async ({ open, press, resize, showAs, value }) => {
    const names = Object.keys(files).filter((name) => name.endsWith(".html"))
    const seen: Array<object> = []
    for (const file of names) {
      await resize(1440, 900)
      await open(address(file))
      const height = await value("document.documentElement.scrollHeight")
      await value(`${axe}; 0`)
      const { passes, violations } = await value("axe.run()")
      await resize(320, 600)
      await value("document.querySelectorAll('details').forEach((part) => part.open = true)")
      const width = await value("document.documentElement.scrollWidth")
      seen.push({
        file,
        isShort: height <= 8_000,
        isTried: passes.length > 10,
        hinders: violations.map(({ id, nodes }: any) => [id, nodes.map(({ html }: any) => html)]),
        scrollsSideways: width > 320,
      })
    }
    expect(seen).toEqual(
      names.map((file) => ({ file, isShort: true, isTried: true, hinders: [], scrollsSideways: false })),
    )

    await open(`${address("commit-two-phase-commit.html")}#one-aborts-one-commits`)
    const story = "document.querySelector('#one-aborts-one-commits')"
    expect(await value(`${story}.open`)).toBe(true)
    const said = () => value(`${story}.querySelector('.end').textContent`)
    expect(await said()).toBe("One has committed, and the other has aborted.")
    await value(`${story}.querySelector('.steps button:last-of-type').focus()`)
    await press("Enter")
    expect(await said()).toBe("The coordinator asks all to vote.")
    await press("ArrowRight")
    expect(await said()).toBe("p1 is asked.")
    await press("ArrowLeft")
    expect(await said()).toBe("The coordinator asks all to vote.")

    await showAs("print")
    await resize(720, 1_000)
    await value(`dispatchEvent(new Event("beforeprint"))`)
    const printed = await value(`({
      folded: document.querySelectorAll(".story:not([open])").length,
      controls: [...document.querySelectorAll("nav, .steps")].filter((part) => part.checkVisibility()).length,
      scrolls: document.documentElement.scrollWidth > document.documentElement.clientWidth,
    })`)
    expect(printed).toEqual({ folded: 0, controls: 0, scrolls: false })
    await showAs("light")

    await open(address("index.html"))
    await value("document.querySelector('#find').focus()")
    for (const key of "waits") await press(key)
    expect(await value("document.querySelector('.troubles li:not([hidden]) a').hash")).toBe("#everybody-waits")
  })
})
