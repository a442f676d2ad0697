import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { suites } from "../../model-check/suites/index.ts"
import { replay } from "../../model-check/testing/replay.ts"
import type { Model, Property, Trace } from "../../src/index.ts"
import { naiveTwin } from "../naive-twin.ts"
import { all, replay as replaying } from "../replay.ts"

/** The states within which the engine finds what is left to the twin, which is slow. */
const MOST = all ? Infinity : 150

const isFoundSoon = (model: Model<any>): boolean => {
  const search = new ExplicitSearch(model, { maxStates: MOST })
  while (!search.run(1_000));
  return search.report().verdict === "violated"
}

const sabotaged = suites
  .flatMap(({ configurations, name }) =>
    configurations.flatMap(({ constants, expected, model, name: variant }) =>
      expected.verdict === "violated" ? [{ name: `${name}/${variant}`, model: model(constants), expected }] : []
    )
  )
/** Each takes its time, so the seed chooses every third, where not all are tried. What must happen in the end is decided by definition elsewhere, on small graphs. */
const tried = sabotaged.filter(({ expected: { property }, model }, index) =>
  model.properties[property]?.about !== "cycles" && (all || index % 3 === replaying.seed % 3)
)
const soon = tried.filter(({ model }) => isFoundSoon(model))
const endless = sabotaged.filter(({ expected: { property }, model }) => model.properties[property]?.about === "cycles")

describe("each counterexample that goes on for ever is a fair behaviour that never does what it must", () => {
  it.each(endless)("$name", ({ expected: { property }, model }) => {
    const found = Effect.runSync(check(model, { keepGoing: true })).properties.find(({ name }) => name === property)
    const { difference, violation } = replay({
      ...model,
      properties: { [property]: model.properties[property] as Property },
    }, found?.trace as Trace)
    expect([difference, violation?.property]).toEqual([undefined, property])
  })
})

describe("each sabotaged variant has a shortest counterexample of the length given, as the naive twin finds", () => {
  it("many of them are left to the twin", () => {
    expect(soon.length).toBeGreaterThan(tried.length / 3)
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
