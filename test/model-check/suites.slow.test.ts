import { afterAll, describe, expect, it } from "vitest"
import { checked } from "../../docs/generator/suite-results.ts"
import type { Report } from "../../model-check/engine/report.ts"
import { untested } from "../../model-check/report/outcome/coverage-gaps.ts"
import { suites } from "../../model-check/suites/index.ts"
import { measuredCounts } from "../../model-check/suites/measured-counts.ts"
import { all } from "../support/replay.ts"
import { isLarge, outcome } from "./suite-tiers.ts"

/** The witnesses that fewer than 5 % of the walks reach. */
const RARE_WITNESSES: { readonly [configuration: string]: ReadonlyArray<string> } = {
  "lock/redlock/all-faults-5": ["crashStop + crashRecovery"],
}

/** The handlers that only a long-running configuration exercises. */
const LONG_ONLY: { readonly [suite: string]: ReadonlyArray<string> } = {
  // A head that restarts rejoins as the tail.
  "replication/chain-replication": ["s1 receives VersionQuery"],
}

describe.each(suites)("the suite $name", (suite) => {
  const reports = new Map<string, Promise<Report>>()
  const reportOf = (configuration: typeof suite.configurations[number]): Promise<Report> => {
    if (!reports.has(configuration.name)) reports.set(configuration.name, checked(suite, configuration))
    return reports.get(configuration.name) as Promise<Report>
  }
  afterAll(() => reports.clear())

  it.each(suite.configurations.filter(({ long = false }) => all || !long))("$name", async (configuration) => {
    const { constants, expected } = configuration
    expect(Object.keys(constants).toSorted()).toEqual(Object.keys(suite.constants).toSorted())
    const report = await reportOf(configuration)
    // Fields that the expectation omits are not compared.
    expect(outcome(report, expected)).toMatchObject(expected)
    const counts = [report.distinct, report.generated]
    const recorded = measuredCounts[suite.name]?.[configuration.name] ?? counts
    expect(isLarge(recorded), "its tier has changed: run npm run counts").toBe(isLarge(counts))
    const rare = report.properties.filter(({ reachedBy = Infinity }) => reachedBy < (report.walks ?? 0) / 20)
    expect(rare.map(({ name }) => name)).toEqual(RARE_WITNESSES[`${suite.name}/${configuration.name}`] ?? [])
  })

  it("has no coverage gaps across the configurations that hold", async () => {
    const hold = suite.configurations.filter(({ expected }) => expected.verdict === "holds")
    const holding = hold.filter(({ long = false }) => all || !long)
    const found: Array<Report> = []
    for (const configuration of holding) found.push(await reportOf(configuration))
    // Some `unreachable` entries refer to long-running configurations that were skipped.
    const isNamedElsewhere = (gap: string): boolean => holding.length < hold.length && gap.endsWith("does not exist")
    const skipped = all ? [] : LONG_ONLY[suite.name] ?? []
    expect(untested(suite, found).filter((gap) => !isNamedElsewhere(gap)))
      .toEqual(skipped.map((name) => expect.stringContaining(`${name} is not exercised`)))
  })
})
