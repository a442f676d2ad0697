import { describe, expect, it } from "vitest"
import { hashOf } from "../../model-check/engine/walk/rendezvous.ts"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"
import { all } from "../support/replay.ts"
import { bugsAtFiveNodes, nodesOf, PROTOCOLS, type SeededBug } from "./five-nodes.ts"
import { search } from "./fuzz.ts"
import { MISSED_AT_FIVE_NODES, SEED } from "./known-misses.ts"

/** The names of the bugs that are not found. Only the expected property is checked, so no other can take the credit. */
const missed = (bugs: ReadonlyArray<SeededBug>, walks: number): ReadonlyArray<string> =>
  bugs.filter(({ model, property }) => {
    const whole = model()
    const checked = { ...whole, properties: { [property]: whole.properties[property] } }
    return search(checked, { walks, depth: 150, seed: SEED }).counterexample === undefined
  }).map(({ name }) => name)

describe.each(all ? ["with five nodes, the fuzzer finds"] : [])("%s", () => {
  const bugs = bugsAtFiveNodes()

  // A regression test of the default scheduler; `random-mutants.ts` measures unseen bugs.
  it("the seeded bugs of a sample, but for the known misses, within 200 walks each", { timeout: 1_800_000 }, () => {
    // By name, so that a new configuration does not change the rest of the sample.
    const sample = bugs.filter(({ name }) => hashOf("sample", name) % 4 === 0)
    expect(sample.length).toBeGreaterThan(50)
    expect(missed(sample, 200).toSorted()).toEqual(MISSED_AT_FIVE_NODES)
  })
})

/** Whether a configuration explores five nodes exhaustively, or fuzzes five processes with a witness. */
const coversFive = ({ constants, expected, long = false, model }: Configuration): boolean => {
  if (expected.verdict !== "holds" || long) return false
  const nodes = nodesOf(constants)
  if (!isFuzzed(expected)) return nodes !== undefined && nodes >= 5
  const { processes = [], properties } = model(constants)
  // A suite without a number of nodes has a fixed topology.
  return Math.max(nodes ?? 5, processes.length) >= 5 &&
    Object.values(properties).some(({ kind }) => kind === "reachable")
}

it("every protocol has a configuration with five nodes", () => {
  const lacking = suites.filter(({ configurations, name }) => PROTOCOLS.test(name) && !configurations.some(coversFive))
  expect(lacking.map(({ name }) => name)).toEqual([])
})
