import { Window } from "happy-dom-aliased"
import { describe, expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

const fixture = (name: string): string => `test/model-check/fixtures/${name}.ts`

describe.concurrent("CI reporters", () => {
  it("write JUnit XML with one test case per configuration, and traces for unexpected results", async () => {
    const run = await touchstone("check", "consensus", fixture("suites"), fixture("throws"), "--reporter", "junit")
    expect(run.status).toBe(2)
    expect(run.stdout.startsWith("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites ")).toBe(true)
    const xml = new new Window().DOMParser().parseFromString(run.stdout, "application/xml")
    const [all] = xml.getElementsByTagName("testsuites")
    expect(["tests", "failures", "errors"].map((name) => all?.getAttribute(name))).toEqual(["7", "3", "1"])
    const cases = [...xml.getElementsByTagName("testcase")]
    expect(cases.map((one) => `${one.getAttribute("classname")}/${one.getAttribute("name")}`).slice(0, 3)).toEqual([
      "tla/consensus/3-values",
      "tla/consensus/sabotage-choose-again",
      "wrong/count",
    ])
    const failures = [...xml.getElementsByTagName("failure")]
    expect(failures.map((one) => one.getAttribute("message"))).toEqual([
      "10 distinct states, expected 11",
      "small violated in 3 steps, expected 4",
      "violated: small, expected large",
    ])
    expect(failures[1]?.textContent).toContain("    1 increment(by: 2)\n        n: 0 → 2\n")
    expect(xml.getElementsByTagName("error")[0]?.getAttribute("message")).toContain("increment threw: two is too many")
  })

  it("write GitHub annotations after the text", async () => {
    const { stdout } = await touchstone("check", fixture("small"), fixture("throws"), "--reporter", "github")
    expect(stdout).toContain("2 configurations: 0 as expected, 2 not\n")
    const [small, throws, ...others] = stdout.split("\n").filter((line) => line.startsWith("::"))
    expect(small).toMatch(
      /^::error file=\/.*\/test\/model-check\/fixtures\/small.ts,title=[^:]*verdict violated \(small\)%2C expected holds::/,
    )
    expect(small).toContain("%0A    1 increment(by: 2)%0A")
    expect(throws).toMatch(/^::error file=\/.*\/test\/model-check\/fixtures\/throws.ts,line=10,col=28,title=/)
    expect(others).toEqual([])
  })

  it("cannot be combined with --json", async () => {
    const { status, stderr, stdout } = await touchstone("check", "consensus", "--json", "--reporter", "junit")
    expect([status, stdout]).toEqual([2, ""])
    expect(stderr).toBe("touchstone: --json and --reporter junit both write to standard output; choose one\n")
  })
})
