import { describe, expect, it } from "vitest"
import { obstacleToDirectWalks } from "../../model-check/engine/walk/direct-walker.ts"
import { suites } from "../../model-check/suites/index.ts"
import { models, replay } from "../support/replay.ts"
import { search } from "./fuzz.ts"
import { fuzzedModel, fuzzedProperties, fuzzedSize, PLANS, RUNS } from "./references.ts"

/** A search continues until it has reached its witnesses or its bug, so that any seed passes. */
const MAX_RUNS = 20_000

describe.each(Object.entries(PLANS))("fuzzing %s with fast-check", (name, { depth }) => {
  const suite = suites.find((suite) => suite.name === name)!
  const effort = { walks: MAX_RUNS, depth, seed: replay.seed }

  it(`${fuzzedSize(suite)} satisfy ${fuzzedProperties(suite).join(", ")}, and reach every witness`, async () => {
    const { counterexample, unreached, walks } = await search(fuzzedModel(suite), {
      ...effort,
      enough: models(RUNS),
      shrinks: true,
    })
    expect(counterexample?.toString()).toBeUndefined()
    expect(unreached).toEqual([])
    expect(walks).toBeGreaterThanOrEqual(models(RUNS))
  })

  it("finds the shallowest bug that violates one of the fuzzed invariants", async () => {
    const { properties } = fuzzedModel(suite)
    const [{ constants, model, property }] = suite.configurations.flatMap(({ expected, ...configuration }) =>
      expected.verdict === "violated" && properties[expected.property]?.about === "states"
        ? [{ ...configuration, property: expected.property, steps: expected.steps ?? Infinity }]
        : []
    ).toSorted((one, other) => one.steps - other.steps)
    const broken = model(constants)
    const { counterexample } = await search(
      { ...broken, properties: { [property]: broken.properties[property] } },
      effort,
    )
    expect(counterexample?.violation?.property).toBe(property)
  })
})

const systems = suites.filter((suite) => suite.name in PLANS && obstacleToDirectWalks(fuzzedModel(suite)) === undefined)

it.each(systems.map((suite) => [suite.name, suite] as const))(
  "fuzzing %s in rounds finds no violation",
  async (name, suite) => {
    const effort = { walks: models(RUNS), depth: PLANS[name].depth, seed: replay.seed, shrinks: true }
    const { counterexample } = await search(fuzzedModel(suite), { ...effort, scheduler: "rounds" })
    expect(counterexample?.toString()).toBeUndefined()
  },
)
