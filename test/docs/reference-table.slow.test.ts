import { Effect } from "effect"
import { existsSync, readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { largeEnough } from "../../docs/generator/evidence.ts"
import { referenceTable, type Urls } from "../../docs/generator/reference-table.ts"
import { markdownPathOf } from "../../docs/generator/subject.ts"
import { flagConflict } from "../../model-check/cli/check/flag-options.ts"
import { plainCheck } from "../../model-check/cli/check/plain-check.ts"
import { plan } from "../../model-check/cli/load/selection.ts"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { companionsOf, CORE_SUITES, isCore } from "../../model-check/suites/core-selection.ts"
import { suites } from "../../model-check/suites/index.ts"
import { proofsOfSuite } from "../../model-check/suites/proofs.ts"

const readme = readFileSync("README.md", "utf8")

/** On the site, a link to a protocol's Markdown page leads to its specification page. */
const IN_REPOSITORY: Urls = { ofSuite: markdownPathOf, ofGuide: (file) => file }

/** The cells after the name, in the row of a suite with these main properties. */
const cellsOf = (name: string, ...properties: ReadonlyArray<string>): ReadonlyArray<string> =>
  referenceTable(IN_REPOSITORY, { [name]: { ...CORE_PROTOCOLS[name], properties } })
    .split("\n")[2].slice(2, -2).split(" | ").slice(1)

describe("the README", () => {
  it("has the current table of reference protocols; --update=all rewrites it", async () => {
    const generated = /(?<=reference-table\.ts.*-->\n\n)(?:\|.*\n)+/
    const table = referenceTable(IN_REPOSITORY)
    expect(readme).toMatch(generated)
    expect(Array.from(table.matchAll(/\]\(([^#)]+)/g), ([, file]) => file).filter((file) => !existsSync(file))).toEqual(
      [],
    )
    await expect(readme.replace(generated, () => `${table}\n`)).toMatchFileSnapshot("../../README.md")
  })

  it("counts the suites that have proofs", () => {
    const proved = suites.filter(({ name }) => proofsOfSuite(name).length > 0)
    expect([/Only (\w+) suites have safety proofs/.exec(readme)?.[1], proved.length]).toEqual(["20", 20])
  })
})

describe("--core", () => {
  const selected = Effect.runSync(plan(suites, CORE_SUITES.flatMap((name) => [name, ...companionsOf(name)]), {}, false))
    .planned.filter(isCore)

  it.each(CORE_SUITES)("fuzzes %s, and searches each listed property where it could fail", (name) => {
    const { properties } = CORE_PROTOCOLS[name]
    const suite = suites.find((suite) => suite.name === name)!
    const own = selected.filter(({ suite }) => suite === name)
    const searched = own.filter(({ expected }) => !isFuzzed(expected)).map(({ configuration }) => configuration)
    const isSearched = (property: string) => largeEnough(suite, property).some(({ name }) => searched.includes(name))
    expect(own.length).toBeGreaterThan(searched.length)
    expect(properties.filter(isSearched)).toEqual(properties)
  })

  it.each([{ quick: true }, { all: true }])("is rejected with %j", (other) => {
    expect(flagConflict({ ...plainCheck([]), core: true, ...other })).toContain("--core is a selection of its own")
  })
})

describe("the table of reference protocols", () => {
  it("ticks proofs and kits only where they exist", () => {
    expect(cellsOf("commit/two-phase-commit", "agreement", "terminates"))
      .toEqual(["✓", "[✓](docs/conformance-clusters.md#atomic-commit)"])
    expect(cellsOf("service/retry-budget", "bounded"))
      .toEqual(["[at each hop](docs/proofs.md#shipped-proofs)", "–"])
    expect(cellsOf("service/saga", "whole")[0]).toBe("[one step per service](docs/proofs.md#shipped-proofs)")
  })

  it("counts only the configurations that check a property and are large enough for it to fail", () => {
    const suite = suites.find(({ name }) => name === "commit/two-phase-commit")!
    const explored = suite.configurations.filter(({ constants, expected, model }) =>
      expected.verdict === "holds" && expected.fuzz === undefined && "agreement" in model(constants).properties
    )
    const { length } = explored.filter(({ constants }) => constants["participants"] !== 1)
    expect(length).toBeLessThan(explored.length)
    expect(largeEnough(suite, "agreement").filter(({ expected }) => !isFuzzed(expected))).toHaveLength(length)
  })

  it.each([
    ["commit/one-phase-commit", [], "commit/one-phase-commit, which is not a suite"],
    ["commit/two-phase-commit", ["fast"], "fast, but commit/two-phase-commit has no exhaustive"],
    ["commit/two-phase-commit", ["mayCommit"], "mayCommit, but commit/two-phase-commit has no"],
    ["service/circuit-breaker", ["closes"], "fast-check fuzzes none of its main properties"],
    ["lock/redlock", [], "name a configuration of lock/redlock in core-protocols.ts"],
  ])("rejects the row of %s with %j", (name, properties, message) => {
    expect(() => cellsOf(name, ...properties)).toThrow(message)
  })
})
