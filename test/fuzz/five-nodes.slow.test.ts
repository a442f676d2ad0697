import { describe, expect, it } from "vitest"
import { suites } from "../../model-check/suites/index.ts"
import { all, replay } from "../replay.ts"
import { bugsAtFiveNodes, nodesOf, PROTOCOLS, type SeededBug } from "./five-nodes.ts"
import { search } from "./fuzz.ts"

/** The names of the bugs that are not found. Only the expected property is checked, so no other can take the credit. */
const missed = (bugs: ReadonlyArray<SeededBug>, walks: number): ReadonlyArray<string> =>
  bugs.filter(({ model, property }) => {
    const whole = model()
    const checked = { ...whole, properties: { [property]: whole.properties[property]! } }
    return search(checked, { walks, depth: 150, seed: replay.seed }).counterexample === undefined
  }).map(({ name }) => name)

describe("with five nodes, the fuzzer finds", () => {
  const bugs = bugsAtFiveNodes()

  it("two of three seeded bugs of a sample within 200 walks each", () => {
    const sample = bugs.filter((_, index) => (index + replay.seed) % 20 === 0)
    expect(sample.length).toBeGreaterThan(15)
    const names = missed(sample, 200)
    expect(names.length, names.join(", ")).toBeLessThanOrEqual(sample.length / 3)
  }, 600_000)

  // A bug that cannot occur at this size counts as missed, so the true share is at least as high.
  it.each(all ? [10_000] : [])("90 %% of the seeded bugs within %d walks each", { timeout: 4 * 3_600_000 }, (walks) => {
    const names = missed(bugs, walks)
    expect(names.length, names.join(", ")).toBeLessThanOrEqual(bugs.length / 10)
  })
})

it("every protocol has a fuzzed configuration with witnesses, and with five nodes if it has a number of them", () => {
  const lacking = suites.filter(({ configurations, name }) =>
    PROTOCOLS.test(name) &&
    !configurations.some(({ constants, expected, long, model }) =>
      expected.verdict === "holds" && expected.fuzz !== undefined && long !== true &&
      Math.max(nodesOf(constants) ?? 5, model(constants).processes?.length ?? 0) >= 5 &&
      Object.values(model(constants).properties).some(({ kind }) => kind === "reachable")
    )
  )
  expect(lacking.map(({ name }) => name)).toEqual([])
})
