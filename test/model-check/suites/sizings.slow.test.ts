import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { optionsFor } from "../../../model-check/check/configured-search.ts"
import { differences } from "../../../model-check/report/outcome/judgement.ts"
import { isFuzzed } from "../../../model-check/suite-definition/expected.ts"
import { configurationsAt, type SizedConfiguration } from "../../../model-check/suite-definition/sizing.ts"
import type { Configuration } from "../../../model-check/suite-definition/suite.ts"
import { CORE_PROTOCOLS } from "../../../model-check/suites/core-protocols.ts"
import { suites } from "../../../model-check/suites/index.ts"
import { cheapestFirst, sizePlan } from "../../../model-check/suites/size-plan.ts"
import { long } from "../../support/slow.ts"

const sized = suites.filter(({ size }) => size !== undefined)

const differencesOf = (rows: ReadonlyArray<Configuration>) =>
  rows.flatMap(({ constants, expected, model, name }) => {
    const report = Effect.runSync(check(model(constants), { ...optionsFor(expected), showsTraces: () => false }))
    return differences(report, expected).map((one) => `${name}: ${one}`)
  })

it("keeps the lemmas of the walks, unless --set may have broken their assumptions", () => {
  const raft = sized.find(({ name }) => name === "replication/raft-cluster")!
  const hasLemma = (hasSettings: boolean): boolean => {
    const { constants, model } = sizePlan(raft, raft.size!, 3, hasSettings).configurations.at(-1)!
    return "commitsInOwnTerm" in model(constants).properties
  }
  expect([hasLemma(false), hasLemma(true)]).toEqual([true, false])
})

it("permutes the followers of Raft, unless --set may have told them apart", () => {
  const raft = sized.find(({ name }) => name === "replication/raft-cluster")!
  const modelsOf = (hasSettings: boolean) =>
    sizePlan(raft, raft.size!, 4, hasSettings).configurations.map(({ constants, model }) => model(constants))
  const [safety, progress] = modelsOf(false)
  expect(Effect.runSync(check(safety, { symmetry: true, maxStates: 1000 })).symmetric).toEqual([["s3", "s4"]])
  expect(progress.alike).toEqual([["s2", "s3", "s4"]])
  expect(modelsOf(true).flatMap(({ alike = [] }) => alike)).toEqual([])
})

describe.each(sized.map((suite) => [suite.name, suite]))("%s at a given size", (name, suite) => {
  const at = (size: number) => configurationsAt(suite, suite.size!, size)
  /** The checks that depend on the size. The others are configurations of the suite. */
  const plannedAt = (size: number): ReadonlyArray<Configuration> => {
    const { configurations, preliminary } = sizePlan(suite, suite.size!, size)
    return [...preliminary.filter((one) => one.name === "rounds"), ...configurations]
  }

  it("gives each check a name of its own", () => {
    const names = cheapestFirst(sizePlan(suite, suite.size!, 32)).map((one) => one.name)
    expect(names).toEqual([...new Set(names)])
  })

  it("checks a main property, and searches for every invariant that it fuzzes", () => {
    const propertiesOf = (rows: ReadonlyArray<SizedConfiguration>) =>
      rows.flatMap(({ constants, model }) =>
        Object.entries(model(constants).properties).flatMap(([name, { kind }]) => kind === "reachable" ? [] : [name])
      )
    const searched = propertiesOf(at(5).filter(({ expected }) => !isFuzzed(expected)))
    const fuzzed = propertiesOf(at(5).filter(({ expected }) => isFuzzed(expected)))
    expect(fuzzed).not.toEqual([])
    expect(searched).toEqual(expect.arrayContaining(fuzzed))
    expect(searched).toContain(CORE_PROTOCOLS[name]?.properties[0] ?? "exclusive")
  })

  it("passes its searches and walks at its smallest size, and reaches their witnesses", () => {
    expect(differencesOf(plannedAt(suite.size!.smallest ?? 1))).toEqual([])
  })

  long("passes at sizes 3 and 5", () => {
    expect([3, 5].flatMap((size) => differencesOf(plannedAt(size)))).toEqual([])
  }, 900_000)
})
