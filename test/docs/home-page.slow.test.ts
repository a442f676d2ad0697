import { describe, expect, it } from "vitest"
import { homePage, quotedGuides, SHOWN } from "../../docs/generator/home-page.ts"
import { subjectOf } from "./subjects.ts"

describe("the home page", async () => {
  const subject = await subjectOf(SHOWN.suite, [SHOWN.configuration])

  it("offers the three paths, with the table, a counterexample and the guides' examples", () => {
    const [, read, test, check] = homePage([subject], quotedGuides()).body.split("<h2 ")
    expect(read).toMatch(/^id="read"[^]*<td><a href="specifications\/commit-two-phase-commit.html">/)
    expect(read).toMatch(/class="says">c1 [^]*class="says">c2 /)
    expect(test).toMatch(/^id="test"[^]*touchstone init[^]*assertLock\([^]*\$ node my-lock/)
    expect(check).toMatch(/^id="check"[^]*variables\([^]*\$ npx touchstone check/)
  })

  it("fails to build without its diagram or its code", () => {
    expect(() => homePage([{ ...subject, checked: [] }], quotedGuides())).toThrow(
      `needs the counterexample of ${SHOWN.suite}/`,
    )
    expect(() => homePage([subject], "# Nothing")).toThrow(
      `block of README.md or docs/models.md with "touchstone init", but there is none`,
    )
  })
})
