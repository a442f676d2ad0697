import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { tryPage } from "../../docs/generator/explorer-page.ts"
import { inBrowser } from "../support/browser.ts"

it("a page from disk steps through a story, and checks it with other constants", async () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-try-"))
  const file = join(folder, "explore.html")
  writeFileSync(file, await tryPage())
  try {
    await inBrowser(async (page) => {
      const verdict = `document.querySelector("#verdict").textContent`
      await page.open(`file://${file}?tla/two-phase/3-rms`)
      await page.until(`document.title.endsWith("step 0")`)
      await page.press("1")
      await page.until(`document.title.endsWith("step 1")`)

      await page.value(`document.querySelector("#constants input").value = "4"`)
      await page.value(`document.querySelector("#chosen").requestSubmit()`)
      await page.until(`location.search.endsWith("&rms%3D4") && document.title.endsWith("step 1")`)
      await page.value(`document.querySelector("#check").click()`)
      await page.until(`${verdict}.includes("distinct states")`)
      expect(await page.value(verdict)).toMatch(/holds +consistent[^]*1,568 distinct states(?![^]*NOT AS EXPECTED)/)

      await page.open(`file://${file}?tla/two-phase/3-rms&rms=many`)
      await page.until(`document.title.includes("step")`)
      expect(await page.value(verdict)).toMatch(/^rms=many: an integer from 1 is expected$/)
    })
  } finally {
    rmSync(folder, { recursive: true })
  }
})
