import { expect, it } from "vitest"
import { apply, cases, exists, type Formula, truth } from "../../../model-check/proof/logic/formula.ts"
import { INT } from "../../../model-check/proof/logic/vocabulary.ts"
import { branch, explore, merge } from "../../../model-check/proof/symbolic/paths.ts"

it("reusing costly merges saves runs, and gives the same formula", () => {
  const [reused, repeated] = [true, false].map((isReusable) => {
    let runs = 0
    /** A search with 16 paths, whose formula depends on the decision before it. */
    const search = (earlier: boolean, name: string): boolean => {
      const [variables, holds] = merge([INT], ([x]) => {
        runs++
        return truth([1, 2, 3, 4].filter((n) => branch(apply(name + n, x))).length === (earlier ? 1 : 2))
      }, isReusable)
      return branch(exists(variables, holds))
    }
    const { text } = explore<Formula>(() => truth(["p", "q", "r"].reduce(search, branch(apply("b")))), cases)
    return { runs, text }
  })
  expect(reused.text).toBe(repeated.text)
  expect([reused.runs, repeated.runs]).toEqual([16 * (2 + 4 + 8), 16 * 3 * 16])
})
