import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { homePage, SHOWN, shownDiagram } from "../../docs/generator/home-page.ts"
import { traceSvg } from "../../model-check/report/diagram/space-time-drawing.ts"
import { subjectOf } from "./subjects.ts"

const readme = readFileSync("README.md", "utf8")

describe("the home page", async () => {
  const subject = await subjectOf(SHOWN.suite, [SHOWN.configuration])

  it("has the README's installation and first model, and a counterexample", () => {
    const { body } = homePage([subject], readme)
    expect(body).toMatch(/npm ci[^]*variables\([^]*\$ npx touchstone check/)
    expect(body).toMatch(/class="says">c1 [^]*class="says">c2 /)
  })

  it("shares its diagram with the README; -u redraws that picture", async () => {
    expect(readme).toContain("](docs/counterexample.svg)")
    await expect(traceSvg(shownDiagram([subject]))).toMatchFileSnapshot("../../docs/counterexample.svg")
  })

  it("fails to build without its diagram or its code", () => {
    expect(() => homePage([{ ...subject, checked: [] }], readme)).toThrow(`needs the counterexample of ${SHOWN.suite}/`)
    expect(() => homePage([subject], "# Nothing")).toThrow("quotes a sh block of README.md, but there is none")
  })
})
