import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../model-check/engine/report.ts"
import { type AnyModel, names, type Properties, range, record, variables } from "../../../src/index.ts"
import { modelDescription, randomModel } from "../../support/random-model.ts"
import {
  largeModel,
  largeModelDescription,
  randomValueModel,
  valueModelDescription,
} from "../../support/random-value-model.ts"
import { models, replay } from "../../support/replay.ts"
import { slow, slowRows } from "../../support/slow.ts"

/** Erases time and memory, which depends on the tables that existed when it was measured. */
const withoutCosts = (report: Report) => ({ ...report, seconds: 0, memoryBytes: 0, peakMemoryBytes: 0 })

/** The report of a search, or its error. */
const outcome = (model: AnyModel, options: SearchOptions, milliseconds: number) => {
  try {
    const search = new ExplicitSearch(model, options)
    try {
      // Requesting a report between slices must have no effect.
      for (let slice = 0; !search.run(milliseconds); slice++) if (slice % 7 === 0) search.report()
    } catch (error) {
      return { report: withoutCosts(search.report()), error: String(error) }
    }
    return { report: withoutCosts(search.report()) }
  } catch (error) {
    return { error: String(error) }
  }
}

/** The result of a search in zero-length slices, each of which makes one call, and its result in a single slice. */
const outcomes = (model: AnyModel, options: SearchOptions) => ({
  sliced: outcome(model, options, 0),
  whole: outcome(model, options, Infinity),
})

const options: fc.Arbitrary<SearchOptions> = fc.record({
  search: fc.constantFrom("bfs", "dfs"),
  exact: fc.boolean(),
  keepGoing: fc.boolean(),
  maxStates: fc.constantFrom(Infinity, 20, 300),
  maxDepth: fc.constantFrom(Infinity, 4),
}).map(({ maxDepth, maxStates, ...rest }) => ({
  ...rest,
  maxStates: Math.min(maxStates, 2_000),
  ...(maxDepth < Infinity && { maxDepth }),
}))

it.each(slowRows([
  { name: "models", makes: modelDescription.map((description) => () => randomModel(description)), runs: models(50) },
  {
    name: "rich models",
    makes: valueModelDescription.map((description) => () => randomValueModel(description)),
    runs: models(50),
  },
  {
    name: "large models",
    makes: largeModelDescription.map((description) => () => largeModel(description)),
    runs: models(1),
  },
]))("does not depend on slices: $runs random $name", async ({ makes, runs }) => {
  await fc.assert(
    fc.property(makes, options, (make, how) => {
      const { sliced, whole } = outcomes(make(), how)
      expect(sliced).toEqual(whole)
    }),
    { numRuns: runs, ...replay },
  )
}, 600_000)

slow("does not depend on slices where functions read too much for their trees", () => {
  const place = Schema.Literals(range(0, 79))
  const { action, always, model, refines, step } = variables({ x: place, y: place, moves: Schema.Int })
  const grid = (properties: Properties) =>
    model({
      name: "grid",
      initial: { x: 0, y: 0, moves: 0 },
      actions: {
        right: action((s) => s.x < 79 && { x: s.x + 1, moves: s.x + s.y + 1 }),
        up: action((s) => s.y < 79 && { y: s.y + 1, moves: s.x + s.y + 1 }),
        turn: action((s) => s.x > 90 && s.y > s.moves && { x: s.y, y: s.x }),
        far: action({ by: [2, 3] }, (s, { by }) => s.x * s.y + s.moves === by * 1e6 && { x: 0 }),
      },
      properties,
    })
  const abstract = grid({})
  const refining = grid({
    counted: always((s) => s.moves === s.x + s.y),
    grows: step((before, after) => after.moves === before.moves + 1),
    refined: refines(abstract, { x: (s) => s.x, y: (s) => s.y, moves: (s) => Math.max(s.x + s.y, s.moves) }),
  })
  const { sliced, whole } = outcomes(refining, {})
  expect(sliced).toEqual(whole)
}, 600_000)

it("does not depend on when a counterexample is requested, though its steps may be re-evaluated", () => {
  const keys = names("k", 80)
  const { action, always, model } = variables({ n: Schema.Int, all: record(keys, Schema.Int) })
  // Its tree is abandoned after a few states.
  const go = action((s) => keys.every((key) => s.all[key] === 0) && s.n < 50 && { n: s.n + 1 })
  const reading = model({
    name: "reads much",
    initial: { n: 0, all: () => 0 },
    actions: { go },
    properties: { near: always((s) => s.n !== 3) },
  })
  const { sliced, whole } = outcomes(reading, { keepGoing: true })
  expect(sliced).toEqual(whole)
})
