import { Effect, Schema } from "effect"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { spaceTimeOf } from "../../../../model-check/report/diagram/space-time.ts"
import { tracePage } from "../../../../model-check/report/reporters/page.ts"
import { variables } from "../../../../src/index.ts"
import { inBrowser } from "../../../support/browser.ts"

it("a report numbers its steps, marks the violation, and scrolls to the current step", async () => {
  const { action, always, model } = variables({ n: Schema.Int })
  const counter = model({
    name: "counter",
    initial: { n: 0 },
    actions: { rise: action((s) => ({ n: s.n + 1 })) },
    properties: { low: always((s) => s.n < 40) },
  })
  const [{ trace }] = Effect.runSync(check(counter)).properties
  const folder = mkdtempSync(join(tmpdir(), "touchstone-player-"))
  const file = join(folder, "report.html")
  writeFileSync(file, tracePage("counter", "", spaceTimeOf(counter, trace!), "low is violated"))
  try {
    await inBrowser(async (page) => {
      await page.resize(1366, 768)
      await page.open(pathToFileURL(file).href)
      const rows = `[...document.querySelectorAll(".trace li")]`
      const numbers = await page.value(
        `${rows}.map((row) => getComputedStyle(row.querySelector(".says"), "::before").content)`,
      )
      expect(numbers).toEqual(["none", ...Array(40).fill("counter(step)")])
      const isInView = `(({ bottom, top }) => top >= 0 && bottom <= innerHeight)(
        document.querySelector(".now").getBoundingClientRect())`
      for (const button of ["first-of-type", "last-of-type", "last-of-type"]) {
        await page.value(`document.querySelector(".steps button:${button}").click()`)
        expect(await page.value(isInView)).toBe(true)
        expect(await page.value(`${rows}.findIndex((row) => getComputedStyle(row).boxShadow !== "none")`)).toBe(40)
      }
    })
  } finally {
    rmSync(folder, { recursive: true })
  }
})
