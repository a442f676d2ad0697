import { Window } from "happy-dom-aliased"
import { mkdtempSync, readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

const fixture = (name: string): string => `test/model-check/fixtures/${name}.ts`

describe.concurrent("a page of results", () => {
  it("has verdicts, coverage, and traces to step through", async () => {
    const file = join(mkdtempSync(join(tmpdir(), "touchstone-")), "results.html")
    const { status } = await touchstone("check", "paxos-register/1-client", fixture("small"), "--html", file)
    expect(status).toBe(1)
    const html = readFileSync(file, "utf8")
    expect(html).not.toMatch(/(src|href)=|url\((?!#)|@import/)

    const window = new Window({
      settings: { enableJavaScriptEvaluation: true, suppressInsecureJavaScriptEnvironmentWarning: true },
    })
    const { document } = window
    document.write(html)
    expect(document.title).toBe("2 configurations: 1 as expected, 1 not")
    const [wrong, right] = [...document.querySelectorAll("details")]
    expect([wrong?.hasAttribute("open"), right?.hasAttribute("open")]).toEqual([true, false])
    expect(wrong?.querySelector("summary")?.textContent).toContain("small verdict violated (small), expected holds")
    expect(wrong?.textContent).toContain("small is false, since n = ")
    expect(wrong?.textContent).not.toContain("no reachable state satisfies it")
    expect(right?.querySelector("table.coverage")?.textContent).toContain("deliver")

    const trace = right?.querySelector(".trace")
    const steps = [...trace?.querySelectorAll("li") ?? []]
    expect(steps.length).toBeGreaterThan(5)
    expect(trace?.querySelectorAll("li svg")).toHaveLength(steps.length)
    expect(trace?.querySelector("svg")?.textContent).toContain("c1")
    const classes = () => steps.map((step) => step.className)
    steps[3]?.click()
    expect(classes().slice(2, 5)).toEqual(["", "now", "later"])
    steps[3]?.dispatchEvent(new window.KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }))
    expect(classes().slice(2, 6)).toEqual(["", "", "now", "later"])
  })

  it("explains a liveness violation before its fair actions, its trace and the statistics", async () => {
    const file = join(mkdtempSync(join(tmpdir(), "touchstone-")), "results.html")
    await touchstone("check", "two-phase-commit/sabotage-asked-once", "--html", file)
    expect(readFileSync(file, "utf8")).toMatch(
      /Seeded bug: [^]*Expected: .*\nthe goal of terminates[^]*<details><summary>Why this run is fair[^]*"player"[^]*distinct states/,
    )
  })

  it("says that a crash ends the guarantee of a delivery, which may still happen", async () => {
    const file = join(mkdtempSync(join(tmpdir(), "touchstone-")), "results.html")
    await touchstone("check", "two-phase-commit/blocked-forever-2", "--html", file)
    const html = readFileSync(file, "utf8")
    expect(html).toMatch(/must still arrive: - coordinator → p1: Prepare[^]*state\.p1\.asked: false → true/)
    expect(html).not.toContain("yet to arrive")
  })

  it("is rejected before any check if the file is not writable or --json is set", async () => {
    const nowhere = await touchstone("check", "consensus", "--html", "nowhere/at/all.html")
    expect(nowhere).toMatchObject({ status: 2, stdout: "" })
    expect(nowhere.stderr).toBe(
      "touchstone: nowhere/at/all.html cannot be written: its folder nowhere/at does not exist\n",
    )
    const wordless = await touchstone("check", "consensus", "--html", "page.html", "--json")
    expect(wordless).toMatchObject({ status: 2, stdout: "" })
  })
})
