import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import type { AnyModel } from "../../../src/index.ts"
import { agree, choices } from "../../support/agreement.ts"
import { constrained } from "../../support/random-constraint.ts"
import { modelDescription, randomModel, soundDescription } from "../../support/random-model.ts"
import {
  largeModel,
  largeModelDescription,
  randomValueModel,
  valueModelDescription,
} from "../../support/random-value-model.ts"
import { models, replay } from "../../support/replay.ts"
import { slow, slowRows } from "../../support/slow.ts"

/** Generates models from `described`. The naive twin is slow, so it skips those with more than `most` states. */
const generator = <A>(
  described: fc.Arbitrary<A>,
  modelOf: (description: A) => AnyModel,
  runs: number,
  most: number,
) => ({
  runs,
  most,
  compare: () =>
    fc.assert(
      fc.property(described, choices, (description, choices) => {
        const size = agree(modelOf(description), choices, most)
        // A tiny model, or one that both reject, is compared too, but does not count as a run.
        fc.pre(size !== undefined && size > 5)
      }),
      { numRuns: runs, ...replay },
    ),
})

it.each([
  ...slowRows([
    { name: "models", ...generator(modelDescription, randomModel, models(20), 200) },
    { name: "models", ...generator(modelDescription, randomModel, Math.ceil(models(40) / 20), 2_000) },
  ]),
  { name: "models of rich values", ...generator(valueModelDescription, randomValueModel, models(20), 200) },
  ...slowRows([
    {
      name: "models with a constraint",
      ...generator(
        fc.tuple(modelDescription, fc.nat()),
        ([description, choice]) => constrained(randomModel(description), choice),
        models(8),
        200,
      ),
    },
  ]),
  { name: "large models", ...generator(largeModelDescription, largeModel, Math.ceil(models(40) / 100), 4_000) },
])("agrees with the naive twin on $runs random $name of up to $most states", async ({ compare }) => {
  expect.hasAssertions()
  await compare()
}, 7_200_000)

slow("reports the same trace in every run", async () => {
  const traceOf = (model: AnyModel) => {
    const search = new ExplicitSearch(model, { keepGoing: true, maxStates: 500 })
    while (!search.run(60_000));
    return search.report().properties.find(({ trace }) => trace)?.trace ?? { steps: [] }
  }
  await fc.assert(
    fc.property(soundDescription, (description) => {
      const model = randomModel(description)
      expect(traceOf(model).steps).toEqual(traceOf(model).steps)
    }),
    { numRuns: models(100), ...replay },
  )
})
