/** Tests the site's pages from disk in a real browser: with a keyboard, on a phone, and for screen readers. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, expect, it } from "vitest"
import { assets } from "../../docs/generator/assets.ts"
import { guidePage } from "../../docs/generator/guide-page.ts"
import { GUIDES, navigation } from "../../docs/generator/navigation.ts"
import { sitePage } from "../../docs/generator/site-page.ts"
import { specificationIndex } from "../../docs/generator/specification-index.ts"
import { specificationPage } from "../../docs/generator/specification-page.ts"
import { judge, operationsOf, timeLinePage } from "../../model-check/oracle/index.ts"
import { traceMarkup } from "../../model-check/report/diagram/space-time-drawing.ts"
import { renderOutcome } from "../../model-check/report/outcome/rendered.ts"
import { textRenderer } from "../../model-check/report/reporters/outcome-text.ts"
import { page, withDiagrams } from "../../model-check/report/reporters/page.ts"
import { register, type RegisterOperation, type RegisterResult } from "../../src/index.ts"
import { inBrowser, type Page } from "../support/browser.ts"
import { links, subjectOf } from "./subjects.ts"

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

/** A history with a stale read. */
const STALE = operationsOf<RegisterOperation, RegisterResult>([
  { process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 1 } },
  { process: "a", _tag: "Ok", result: { _tag: "WriteOk" } },
  { process: "b", _tag: "Invoked", operation: { _tag: "Read" } },
  { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 0 } },
])

const folder = mkdtempSync(join(tmpdir(), "touchstone-pages-"))
afterAll(() => rmSync(folder, { recursive: true }))

const subjects = await Promise.all([
  subjectOf("commit/two-phase-commit", ["nothing-fails-2", "blocked-2", "sabotage-impatient-abort"]),
  subjectOf("balance/round-robin", ["stable", "restarts"]),
])

/** Diagrams with the lanes of failover, the shop and chain replication, and with long names at both ends. */
const lanesPage = {
  path: "lanes.html",
  title: "Lanes",
  description: "",
  body: [
    ["operator", "manager", "s1", "s2", "c1"],
    ["c1", "inventory.views", "inventory.s1", "inventory.s2", "payment.server", "balancer", "o1"],
    ["views", "s1", "s2", "s3", "c1", "c2"],
    ["a", "warehouse.consumer", "b", "c", "the.orchestrator.of.orders"],
  ].map((lanes) => traceMarkup({ lanes, rows: [], messages: [], state: { columns: [], rows: [] } })).join(""),
}

/** A long guide, and one from the end of the menu. */
const guides = [GUIDES["Test your code"][0], GUIDES.Contributing[0]].map((guide) =>
  guidePage(guide, readFileSync(guide.file, "utf8"), () => undefined)
)

const pages = [specificationIndex(subjects), ...subjects.map((subject) => specificationPage(subject, links))]
const files = {
  ...await assets(pages.flatMap(({ search = [] }) => search)),
  ...Object.fromEntries([...pages, ...guides, lanesPage].map((page) => [page.path, sitePage(page, navigation({}))])),
  // The reports that the CLI writes.
  "results.html": [
    ...page([{ outcome: renderOutcome(subjects[0].checked[1].outcome, withDiagrams(textRenderer)) }], []),
  ]
    .join(""),
  "history.html": timeLinePage("A store", STALE, judge(register(0), STALE)),
}
for (const [file, text] of Object.entries(files)) {
  mkdirSync(dirname(join(folder, file)), { recursive: true })
  writeFileSync(join(folder, file), text)
}
const address = (file: string) => pathToFileURL(join(folder, file)).href.replace("%23", "#")

/** Sets a control of the load charts. */
const setting = (name: string, to: string): string => `{
  const input = document.querySelector("[name=${name}]")
  input.value = "${to}"
  input.dispatchEvent(new Event("input", { bubbles: true }))
}`

/** Follows a link, and goes back to a page that the browser has to load anew. */
const leaveAndReturn = async ({ leaveBy, value }: Page, link: string): Promise<void> => {
  const left = await value("location.href")
  // With this listener, the browser does not keep the page in its cache.
  await leaveBy(`onunload = () => {}; globalThis.isOld = true; document.querySelector("${link}").click()`)
  await leaveBy("history.back()")
  await value("new Promise(requestAnimationFrame)")
  expect(await value(`[location.href, "isOld" in globalThis]`)).toEqual([left, false])
}

it("pages are accessible, and work by keyboard, in print and on a phone", { timeout: 120_000 }, async () => {
  await inBrowser(async ({ open, press, resize, showAs, until, value }) => {
    // `npm run docs:check` runs the same checks on the other kinds of pages.
    const names = ["results.html", "history.html", "specifications/commit-two-phase-commit.html"]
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

    await open(`${address("specifications/commit-two-phase-commit.html")}#one-aborts-one-commits`)
    const story = "document.querySelector('#one-aborts-one-commits')"
    expect(await value(`${story}.open`)).toBe(true)
    const caption = () => value(`${story}.querySelector('.end').textContent`)
    expect(await caption()).toBe("One participant has committed, and the other has aborted.")
    await value(`${story}.querySelector('.steps button:last-of-type').focus()`)
    await press("Enter")
    expect(await caption()).toBe("The coordinator requests all votes.")
    await press("ArrowRight")
    expect(await caption()).toBe("p1 receives the request.")
    await press("ArrowLeft")
    expect(await caption()).toBe("The coordinator requests all votes.")

    expect(await value(`document.querySelector("[aria-label='On this page'] a[href='#checked']").checkVisibility()`))
      .toBe(true)
    const copied = await value(`new Promise((resolve) => {
      navigator.clipboard.writeText = resolve
      document.querySelector("#checked ~ .copyable button").click()
    })`)
    expect(copied).toBe("npx --no-install touchstone check commit/two-phase-commit")

    for (const width of [1_152, 1_280]) {
      await resize(width, 800)
      const gap = await value(`{
        const heading = document.querySelector("#stories")
        heading.scrollIntoView({ behavior: "instant" })
        heading.getBoundingClientRect().top - document.querySelector(".bar").getBoundingClientRect().bottom
      }`)
      expect(gap, `the section bar covers a heading at ${width} pixels`).toBeGreaterThanOrEqual(0)
    }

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

    await resize(375, 700)
    await open(address("specifications/balance-round-robin.html"))
    const lines = () =>
      value(`[...document.querySelectorAll(".charts svg")].map((chart) => chart.querySelectorAll("polyline").length)`)
    expect(await lines()).toEqual([4, 4, 4])
    await value(setting("backends", "6"))
    expect(await lines()).toEqual([6, 6, 6])
    await value(setting("incident", "failed"))
    expect(await value(`document.querySelector(".charts").innerText`)).toMatch(/Failed: [1-9]/)
    await value(setting("weight", "-1"))
    expect(await value(`document.querySelector(".charts").innerText`)).toBe(
      "Each weight must be an integer from 1 to 10.",
    )

    for (const key of ["/", ..."2pc"]) await press(key)
    await until(`document.querySelector("#search-results a")?.checkVisibility() === true`)
    await press("Enter")
    await until(`location.pathname.endsWith("/commit-two-phase-commit.html")`)
  })
})

it(
  "the search says that it loads, recovers from a failure, and closes a phone's menu",
  { timeout: 120_000 },
  async () => {
    const index = join(folder, "assets/search-index.js")
    await inBrowser(async ({ open, press, resize, until, value }) => {
      await resize(390, 700)
      const list = `document.querySelector("[role=listbox]")`
      for (const leave of [() => press("Escape"), () => value("document.activeElement.blur()")]) {
        await open(address("specifications/balance-round-robin.html"))
        // Holds the index back, as a slow network would.
        await value(`document.head.append = (script) => globalThis.held = script`)
        for (const key of ["/", ..."2pc", "Enter"]) await press(key)
        expect.soft(await value(`${list}.checkVisibility() && ${list}.textContent`)).toBe("Loading the search index …")
        await leave()
        await value(`new Promise((resolve) => {
        onclick = (event) => { event.preventDefault(); globalThis.isFollowed = true }
        document.head.appendChild(held).addEventListener("load", () => setTimeout(resolve))
      })`)
        expect.soft(await value(`[${list}.checkVisibility(), "isFollowed" in globalThis]`)).toEqual([false, false])
      }

      await open(address("specifications/commit-two-phase-commit.html"))
      const search = async (query: string): Promise<string> => {
        await value(`document.querySelector("#search").value = "${query}"`)
        await value(`document.querySelector("#search").dispatchEvent(new Event("input"))`)
        await until(`!/^(Loading|$)/.test(${list}.textContent)`)
        return value(`${list}.textContent`)
      }
      renameSync(index, `${index}.away`)
      expect(await search("2pc")).toBe("The search index could not be loaded.")
      renameSync(`${index}.away`, index)
      await value(`document.querySelector("#menu").click()`)
      expect(await search("all participants block")).toMatch(/^The coordinator crashes, and all participants/)
      await value(`document.querySelector("#search").focus()`)
      await press("Enter")
      await until(`location.hash === "#everybody-waits" && document.querySelector(":target").open`)
      const top = await value(`document.querySelector(":target").getClientRects()[0]?.top`)
      expect(top).toBeGreaterThanOrEqual(0)
      expect(top).toBeLessThan(200)
    })
  },
)

it("shows whole names of lanes on a phone, and whole state tables on a laptop", { timeout: 120_000 }, async () => {
  await inBrowser(async ({ open, resize, value }) => {
    await resize(390, 700)
    await open(address("lanes.html"))
    const damaged = await value(`[...document.querySelectorAll(".trace")].flatMap((trace) => {
      const frame = trace.getBoundingClientRect()
      const names = [...trace.querySelectorAll("text")].map((name) => [name.firstChild.data, name.getBoundingClientRect()])
      return names.filter(([name, box], at) =>
        name.endsWith("…") || box.left < frame.left || box.right > frame.right ||
        names.slice(0, at).some(([, other]) => other.top === box.top && other.right > box.left)
      ).map(([name]) => name)
    })`)
    expect.soft(damaged).toEqual([])

    await resize(1_280, 800)
    await open(address("specifications/commit-two-phase-commit.html"))
    const hidden = await value(`[...document.querySelectorAll(".story")].map((story) => {
      story.open = true
      const { clientWidth, scrollWidth } = story.querySelector(".cells")
      return scrollWidth - clientWidth
    })`)
    expect(hidden).toEqual([0, 0])
  })
})

it("Back returns to the reader's scenario, step, charts and place", { timeout: 120_000 }, async () => {
  await inBrowser(async (browser) => {
    const { open, resize, value } = browser
    await resize(1_280, 800)
    // A stray percent sign must not stop the page's script.
    await open(`${address("specifications/commit-two-phase-commit.html")}#100%`)
    const place = `({
      open: [...document.querySelectorAll(".story")].map((story) => story.open),
      step: document.querySelector("#one-aborts-one-commits .now").textContent,
    })`
    await value(`new Promise((resolve) => {
      const story = document.querySelector("#one-aborts-one-commits")
      story.ontoggle = () => resolve(story.querySelector(".steps button").click())
      for (const { firstChild } of document.querySelectorAll(".story")) firstChild.click()
    })`)
    const left = await value(place)
    await leaveAndReturn(browser, ".site nav a")
    expect(await value(place)).toEqual(left)

    await open(address("specifications/balance-round-robin.html"))
    const charts = `({
      controls: [...document.querySelectorAll(".load-charts label")].map((label) => label.checkVisibility() && label.innerText),
      charts: [...document.querySelectorAll(".charts figure")].map((chart) => [chart.innerText, chart.querySelector("svg").ariaLabel]),
    })`
    for (const [name, to] of [["backends", "7"], ["utilisation", "90"], ["incident", "failed"], ["weight", "3"]]) {
      await value(setting(name, to))
    }
    await value(`document.querySelectorAll("[name=reseed], [value=least-connections]").forEach((one) => one.click())`)
    const drawn = await value(charts)
    await leaveAndReturn(browser, ".site nav a")
    expect.soft(await value(charts)).toEqual(drawn)

    // On a phone, the menu takes the place of the content.
    await resize(390, 700)
    await open(address("guides/conformance.html"))
    const link = "#sidebar [href$='contributing.html']"
    await value(`document.querySelector("#menu").click(); document.querySelector("${link}").scrollIntoView()`)
    const view =
      `new Promise(requestAnimationFrame).then(() => [document.querySelector("main").checkVisibility(), scrollY])`
    expect((await value(view))[0]).toBe(false)
    await leaveAndReturn(browser, link)
    expect(await value(view)).toEqual([true, 0])
  })
})

it("a guide's outline stays in view, and the keyboard reaches the menu first", { timeout: 120_000 }, async () => {
  await inBrowser(async ({ open, press, resize, value }) => {
    const focused = `document.activeElement.closest("nav")?.ariaLabel`
    await resize(390, 700)
    await open(address("guides/conformance.html"))
    await value(`document.querySelector("#menu").focus()`)
    for (const key of ["Enter", "Tab"]) await press(key)
    expect.soft(await value(focused)).toBe("Documentation")
    await press("Escape")
    expect.soft(await value(`[document.activeElement.id, document.querySelector("main").checkVisibility()]`))
      .toEqual(["menu", true])

    for (const width of [390, 1_280, 1_440]) {
      await resize(width, 700)
      await open(address("guides/conformance.html"))
      const seen = await value(`{
        const isOnTop = (element) => {
          const { height, left, top } = element.getBoundingClientRect()
          return element.contains(document.elementFromPoint(left + 5, top + height / 2))
        }
        const outline = document.querySelector(".outline")
        const button = outline.querySelector("button")
        scrollTo(0, 5_000)
        if (button && isOnTop(button)) button.click()
        const link = outline.querySelector("li:nth-child(2) a")
        const offersLink = isOnTop(link)
        link.click();
        ({ offersLink, showsHeading: isOnTop(document.querySelector(":target")) })
      }`)
      expect.soft(seen, `at ${width} pixels`).toEqual({ offersLink: true, showsHeading: true })
    }

    // On a large screen the header stays in view, so typing in it must not scroll the page.
    const position = await value("scrollY")
    for (const key of "/ab") await press(key)
    expect.soft(await value("scrollY")).toBe(position)
    for (const key of ["Escape", "Tab"]) await press(key)
    expect(await value(focused)).toBe("Documentation")
  })
})
