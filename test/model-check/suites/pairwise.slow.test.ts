/** Every pair of a protocol's features and fault kinds is covered by a witness, or excluded for a reason. */
import { describe, expect, it } from "vitest"
import { pairwiseMatrix } from "../../../model-check/suite-definition/pairwise.ts"
import { budgetsOf, FAULT_KINDS, namesIn } from "../../../model-check/suite-definition/witness.ts"
import { suites } from "../../../model-check/suites/index.ts"

/** Ports of public specifications and the code of tutorials are fixed by their sources. */
const protocols = suites.filter(({ name }) => !/^(tla|stateright|tutorials)\//.test(name))

describe.each(protocols)("the suite $name", (suite) => {
  it("covers or excludes each pair, and not both", () => {
    const wrong = pairwiseMatrix(suite)
      .filter(({ coveredBy, excluded }) => (coveredBy.length > 0) === (excluded !== undefined))
      .map(({ excluded, names }) => `${names.join(" + ")} is ${excluded ? "covered but excluded" : "not covered"}`)
    expect(wrong).toEqual([])
  })

  it("shows each limitation in a configuration that has its faults", () => {
    for (const [names, why] of Object.entries(suite.pairwise?.excluded ?? {})) {
      if (typeof why === "string") continue
      const { constants, model } = suite.configurations.find(({ name }) => name === why.violated)!
      const faults = namesIn(names).filter((name) => FAULT_KINDS.includes(name))
      const missing = faults.filter((fault) => !budgetsOf(model(constants)).has(fault))
      expect(missing.map((fault) => `${why.violated} has no budget for ${fault}`)).toEqual([])
    }
  })
})
