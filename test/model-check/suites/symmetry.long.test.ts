import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { suites } from "../../../model-check/suites/index.ts"
import { smallSymmetricRows, SYMMETRIC_SUITES } from "./symmetric-rows.ts"

const declaring = suites.filter(({ name }) => SYMMETRIC_SUITES.has(name))
  .map((suite) => ({ name: suite.name, small: smallSymmetricRows(suite) }))

it.each(declaring)("$name gives the same verdicts with symmetry reduction", ({ small }) => {
  for (const { constants, model, name } of small) {
    const explored = (symmetry: boolean) => {
      const { depth, distinct, properties, stopped, symmetric } = Effect.runSync(check(model(constants), { symmetry }))
      const said = properties.map(({ name, trace, verdict }) => [name, verdict, trace?.steps.length])
      // The counts at a violation depend on the order within a level.
      return stopped === undefined
        ? { distinct, isReduced: symmetric !== undefined, said: { depth, said } }
        : { distinct, isReduced: false, said: { said: said.filter(([, verdict]) => verdict === "violated") } }
    }
    const [all, reduced] = [explored(false), explored(true)]
    expect({ name, ...reduced.said }).toEqual({ name, ...all.said })
    expect([name, !reduced.isReduced || reduced.distinct < all.distinct]).toEqual([name, true])
  }
})
