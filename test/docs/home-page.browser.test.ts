import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { assets } from "../../docs/generator/assets.ts"
import { homePage, quotedGuides, SHOWN } from "../../docs/generator/home-page.ts"
import { navigation } from "../../docs/generator/navigation.ts"
import { sitePage } from "../../docs/generator/site-page.ts"
import { inBrowser } from "../support/browser.ts"
import { subjectOf } from "./subjects.ts"

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

const find = (selector: string): string => `document.querySelector("#live ${selector}")`
const STATUS = `${find(".status")}.textContent`

it("the home page runs a protocol that a reader can crash and partition, by keyboard and on a phone", async () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-home-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const page = homePage([await subjectOf(SHOWN.suite, [SHOWN.configuration])], quotedGuides())
  mkdirSync(join(folder, "assets"))
  for (const [path, text] of Object.entries({ ...await assets([]), [page.path]: sitePage(page, navigation({})) })) {
    writeFileSync(join(folder, path), text)
  }
  const address = pathToFileURL(join(folder, page.path)).href

  await inBrowser(async ({ open, press, reduceMotion, resize, until, value }) => {
    const activate = async (selector: string, times = 1): Promise<void> => {
      await value(`${find(selector)}.focus()`)
      for (let time = 0; time < times; time++) await press("Enter")
    }
    const motion = `[${find(".play")}.textContent, document.getAnimations().length > 0]`
    await resize(320, 600)
    await open(address)
    await until(`document.getAnimations().length > 0 && ${STATUS}.includes("votes")`)
    await activate(".play")
    expect(await value(motion)).toEqual(["Play", false])

    await reduceMotion()
    await open(address)
    expect(await value(motion)).toEqual(["Play", false])
    await activate("[data-node=coordinator] .crash")
    await activate("[data-node=p2] .partition")
    await activate(".step", 4)
    expect(await value(STATUS)).toMatch(/^Blocked: p1 voted yes/)
    expect(await value(`${find(".status")}.ariaLive`)).toBe("polite")
    expect(await value(`[...document.querySelectorAll("#live .phase")].map(({ textContent }) => textContent)`))
      .toEqual(["crashed", "uncertain", "aborted"])
    await value(`${axe}; 0`)
    expect((await value(`axe.run("#live")`)).violations).toEqual([])
    expect(await value("document.documentElement.scrollWidth")).toBe(320)

    await activate("[data-node=coordinator] .crash")
    await activate(".step")
    expect(await value(STATUS)).toBe("All processes have aborted.")

    // Playing on request moves nothing.
    await activate(".step")
    expect(await value(`${find(".play")}.click(), [...${motion}, ${find(".messages")}.childElementCount]`))
      .toEqual(["Pause", false, 2])
  })
})
