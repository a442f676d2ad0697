import { expect, it } from "vitest"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { ChangRoberts, CoffeeCan, GameOfLife, ReadersWriters } from "./hard-models.ts"

// Of the two in the middle TLC reports 501,500 / 2,000,002 / 1 for 1,000 beans, and 65,536 / 131,072 / 1 for a grid of 4 × 4.
it.each([
  { model: ReadersWriters(3), counts: [21_527, 59_674, 13] },
  { model: CoffeeCan(100), counts: [(100 * 103) / 2, 2 * 100 ** 2 + 2, 1] },
  { model: GameOfLife(3), counts: [2 ** 9, 2 ** 10, 1] },
  { model: ChangRoberts(3), counts: [137, 227, 10] },
])("$model.name has the states that TLC counts", ({ counts, model }) => {
  const search = new ExplicitSearch(model)
  while (!search.run(Infinity));
  const { depth, distinct, generated, verdict } = search.report()
  expect([verdict, distinct, generated, depth]).toEqual(["holds", ...counts])
})
