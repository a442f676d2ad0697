import { expect, it } from "vitest"
import { ExplicitSearch } from "../../model-check/engine/explore/explicit-search.ts"
import { ChangRoberts, CoffeeCan, GameOfLife, ReadersWriters } from "./hard-models.ts"
import { LamportMutex } from "./lamport-mutex.ts"
import { EWD840, EWD998 } from "./termination-detection.ts"

// At full size TLC reports 501,500 / 2,000,002 / 1 for CoffeeCan(1,000), and 65,536 / 131,072 / 1 for GameOfLife(4).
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

// TLC does not count the states outside a constraint.
it.each([
  { model: EWD840(3), states: 302 },
  { model: EWD998(2, 2), states: 2_278 },
  { model: LamportMutex(2, 6), states: 1_043 },
])("$model.name has the distinct states that TLC counts", ({ model, states }) => {
  const search = new ExplicitSearch(model)
  while (!search.run(Infinity));
  const { distinct, outside = 0, verdict } = search.report()
  expect([verdict, distinct - outside]).toEqual(["holds", states])
})
