import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { suites } from "../../model-check/suites/index.ts"
import { replay } from "../../model-check/testing/replay.ts"
import type { AnyModel, Trace } from "../../src/index.ts"
import { naiveTwin } from "../support/naive-twin.ts"

/** The twin is slow, so it gets only the bugs that the engine finds within this many states. */
const MAX_STATES = 5_000

const isFoundSoon = (model: AnyModel): boolean => {
  const search = new ExplicitSearch(model, { maxStates: MAX_STATES })
  while (!search.run(1_000));
  return search.report().verdict === "violated"
}

const sabotaged = suites
  .flatMap(({ configurations, name }) =>
    configurations.flatMap(({ constants, expected, model, name: variant }) =>
      expected.verdict === "violated" ? [{ name: `${name}/${variant}`, model: model(constants), expected }] : []
    )
  )
/** Liveness is compared with its definition elsewhere, on small graphs. */
const tried = sabotaged.filter(({ expected: { property }, model }) => model.properties[property]?.about !== "cycles")
const soon = tried.filter(({ model }) => isFoundSoon(model))
const livenessBugs = sabotaged.filter(({ expected: { property }, model }) =>
  model.properties[property]?.about === "cycles"
)

describe("each liveness counterexample replays as a fair lasso that violates its property", () => {
  it.each(livenessBugs)("$name", ({ expected: { property, reduceAll }, model }) => {
    const { properties } = Effect.runSync(check(model, reduceAll ? { reduceAll } : { keepGoing: true }))
    const found = properties.find(({ name }) => name === property)
    const { difference, violation } = replay({
      ...model,
      properties: { [property]: model.properties[property] },
    }, found?.trace as Trace)
    expect([difference, violation?.property]).toEqual([undefined, property])
  })
})

describe("the naive twin confirms the pinned counterexample length of each seeded bug", () => {
  it("over two thirds of the bugs are small enough for the twin", () => {
    expect(soon.length).toBeGreaterThan(tried.length * 2 / 3)
  })

  it.each(soon)("$name", ({ expected: { property, steps = 0 }, model }) => {
    // The end of a counterexample is expanded only to see that it has no successor.
    const levels = model.properties[property]?.kind === "deadlockFree" ? steps + 2 : steps + 1
    const { properties } = naiveTwin(model, { maxDepth: levels })
    expect(properties[property]).toEqual({ verdict: "violated", steps })
    // A property that is violated earlier would end the search before this one is found.
    const earlier = Object.keys(properties).filter((name) => (properties[name]?.steps ?? steps) < steps)
    expect(earlier.filter((name) => properties[name]?.verdict === "violated")).toEqual([])
  })
})
