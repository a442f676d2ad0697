/**
 * A pass of `--core` or `--size 5` means that the suite's seeded bugs would have been found. A bug's own configuration
 * does not show that, so this test plants each bug in the configurations that are expected to hold.
 */
import { Effect } from "effect"
import { describe, expect, it, vi } from "vitest"
import { citedFor } from "../../docs/generator/evidence.ts"
import { check } from "../../model-check/check/check.ts"
import { companionSuites, suitesFor } from "../../model-check/cli/load/loaded-suites.ts"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import { kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { CORE_SUITES } from "../../model-check/suites/core-selection.ts"
import { type PreliminaryCheck, sizePlan } from "../../model-check/suites/size-plan.ts"
import { all } from "../support/replay.ts"
import { long } from "../support/slow.ts"
import { checksOf } from "./core-checks.ts"
import { hasCounterexample, likeliestFirst, reports } from "./detection.ts"
import { FITS, MISSED, MISSED_BY_CORE, NOT_IN_RULES } from "./exceptions.ts"
import { FURTHER_BUGS } from "./further-bugs.ts"
import { OPTION_BUGS } from "./option-bugs.ts"
import { bugOf, inProcesses, type NamedBug, planted } from "./planted-bug.ts"

vi.mock("../../model-check/suites/sabotage.ts", { spy: true })
vi.mock("../../src/model/validation/options.ts", { spy: true })
vi.mock("../../src/system/system.ts", { spy: true })

/** Without `TOUCHSTONE_ALL`, only these classic bugs are planted, and the first one of each suite. */
const SAMPLE = new Set([
  "lower-vote-taken",
  "promise-missing",
  "vote-forgotten",
  "figure-8",
  "changes-early",
  "commits-unmatched",
  "old-grant",
  "extension-from-answer",
])

const suites = (await Effect.runPromise(suitesFor(CORE_SUITES))).filter(({ name }) => CORE_SUITES.includes(name))

const bugsOf = ({ configurations, name: suite, page }: Suite): ReadonlyArray<NamedBug> => [
  ...configurations.flatMap((row) => {
    if (row.expected.verdict === "holds" || kindOf(page, row.name) !== "seeded") return []
    const name = row.name.replace("sabotage-", "")
    return [{ name, violates: row.expected.property, bug: OPTION_BUGS[suite]?.[name] ?? bugOf(row) }]
  }),
  ...FURTHER_BUGS[suite] ?? [],
]

const subjects = await Promise.all(suites.map(async (suite) => ({
  suite,
  bugs: bugsOf(suite),
  companions: await Effect.runPromise(companionSuites(suite.name)),
})))

it("can plant every bug of the rules", () => {
  const unreadable = subjects.flatMap(({ bugs, suite }) =>
    bugs.filter(({ bug }) => bug === undefined).map(({ name }) => `${suite.name}/${name}`)
  )
  expect(unreadable, "say in option-bugs.ts how to plant each, or add a reason to NOT_IN_RULES in exceptions.ts")
    .toEqual(Object.keys(NOT_IN_RULES))
})

describe.each(subjects)("$suite.name", ({ bugs, companions, suite }) => {
  const { core, onlySized, shared } = checksOf(suite, companions)

  it("has every passing configuration of --core among the checks of --size", () => {
    expect(shared.map(({ name }) => name).toSorted()).toEqual(core.toSorted())
  })

  long("reports nothing if the planted change is none", () => {
    // `reports` would take an error for a pass.
    const failing = [...shared, ...onlySized.filter(({ expected }) => isFuzzed(expected))]
      .filter((row) => hasCounterexample(planted(row, inProcesses({})), row))
    expect(failing.map(({ name }) => name)).toEqual([])
  })

  const chosen = bugs.filter(({ bug, name }, index) => bug !== undefined && (all || index === 0 || SAMPLE.has(name)))
  it.each(chosen)("reports $name, unless it is an exception", ({ bug, name, violates }) => {
    const key = `${suite.name}/${name}`
    const isReportedBy = (rows: ReadonlyArray<PreliminaryCheck>): boolean =>
      likeliestFirst(rows.filter(FITS[key] ?? (() => true)), violates).some((row) => reports(row, bug!))
    const byCore = isReportedBy(shared)
    const remedy = "add a row that finds it to model-check/suites/core-protocols.ts, or update exceptions.ts"
    expect({ byCore, bySize: byCore || isReportedBy(onlySized) }, `${key}: ${remedy}`)
      .toEqual({ byCore: !(key in MISSED || key in MISSED_BY_CORE), bySize: !(key in MISSED) })
  })
})

/** A suite and one of its bugs, by their names. */
const named = (suiteName: string, bugName: string) => {
  const { bugs, suite } = subjects.find((one) => one.suite.name === suiteName)!
  return { suite, bug: bugs.find(({ name }) => name === bugName)!.bug! }
}

it.each([
  ["replication/raft-cluster", "electionSafety", "vote-forgotten"],
  ["lock/pessimistic-lock", "exclusive", "server-forgets"],
  ["lock/pessimistic-lock", "exclusive", "released-by-name"],
])("a configuration that the page of %s cites for %s exposes %s", (suiteName, property, bugName) => {
  const { bug, suite } = named(suiteName, bugName)
  const verdicts = citedFor(suite, property).map(({ configuration }) => {
    const model = planted(configuration, bug)
    return Effect.runSync(check({ ...model, properties: { [property]: model.properties[property] } })).verdict
  })
  expect(verdicts).toContain("violated")
})

describe("the search of Paxos with three ballots", () => {
  const { bug, suite } = named("consensus/single-decree-paxos", "lower-vote-taken")
  const row = suite.configurations.find(({ name }) => name === "three-ballots-5")!
  const reportsWith = (constants: object): boolean =>
    hasCounterexample(planted({ ...row, constants: { ...row.constants, ...constants } }, bug), row)

  it("reports a proposer that adopts the lower vote, which two ballots miss", () => {
    expect([reportsWith({ acceptors: 3 }), reportsWith({ acceptors: 3, retries: 0 })]).toEqual([true, false])
  })

  long("reports that proposer with five acceptors", () => {
    expect(reportsWith({})).toBe(true)
  }, 600_000)
})

it.each([
  ["safety", "votes-ignored", "prefixAgreement", ["s3", "s4"]],
  ["deadlock", "all-awaited", "answers", ["s2", "s3", "s4"]],
])("the %s check of Multi-Paxos reports %s with symmetric followers", (search, bugName, property, followers) => {
  const { bug, suite } = named("consensus/multi-paxos", bugName)
  const row = sizePlan(suite, suite.size!, 4).configurations.find(({ name }) => name === search)!
  const { properties, symmetric } = Effect.runSync(check(planted(row, bug), { reduceAll: true }))
  expect(symmetric).toEqual([followers])
  expect(properties).toContainEqual(expect.objectContaining({ name: property, verdict: "violated" }))
})
