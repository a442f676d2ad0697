import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { optionsFor } from "../../../model-check/check/configured-search.ts"
import { differences } from "../../../model-check/report/outcome/judgement.ts"
import { isFuzzed } from "../../../model-check/suite-definition/expected.ts"
import { configurationsAt, type SizedConfiguration } from "../../../model-check/suite-definition/sizing.ts"
import { CORE_PROTOCOLS } from "../../../model-check/suites/core-protocols.ts"
import { suites } from "../../../model-check/suites/index.ts"
import { long } from "../../support/slow.ts"

const sized = suites.filter(({ size }) => size !== undefined)

const differencesOf = (rows: ReadonlyArray<SizedConfiguration>) =>
  rows.flatMap(({ constants, expected, model, name }) => {
    const report = Effect.runSync(check(model(constants), { ...optionsFor(expected), showsTraces: () => false }))
    return differences(report, expected).map((one) => `${name}: ${one}`)
  })

it("the core protocols and the token lock have a size", () => {
  expect(sized.map(({ name }) => name).toSorted()).toEqual(
    [...Object.keys(CORE_PROTOCOLS), "lock/token-lock"].toSorted(),
  )
})

describe.each(sized.map((suite) => [suite.name, suite]))("%s at a given size", (name, suite) => {
  const at = (size: number) => configurationsAt(suite, suite.size!, size)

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

  it("passes its searches at its smallest size, and reaches their witnesses", () => {
    expect(differencesOf(at(suite.size!.smallest ?? 1).filter(({ expected }) => !isFuzzed(expected)))).toEqual([])
  })

  long("passes at sizes 3 and 5", () => {
    expect([3, 5].flatMap((size) => differencesOf(at(size)))).toEqual([])
  }, 900_000)
})
