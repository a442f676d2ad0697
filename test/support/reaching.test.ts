import * as fc from "fast-check"
import { expect, it } from "vitest"
import { reaching } from "./reaching.ts"
import { models, replay } from "./replay.ts"
import { runDetails } from "./run-details.ts"

it("makes only the runs of its tier if they reach the case", async () => {
  let runs = 0
  await fc.assert(fc.property(fc.nat(), () => void runs++), reaching(100, { runs: 1 }, () => ({ runs })))
  expect(runs).toBe(models(100))
})

it("continues until the last case is reached, also with an asynchronous property", async () => {
  const late = models(1) + 30
  let runs = 0
  const counts = () => ({ early: runs, late: runs >= late })
  await fc.assert(fc.property(fc.nat(), async () => void runs++), reaching(1, { early: 1, late: 1 }, counts))
  expect(runs).toBe(late)
})

it("does not count a run whose precondition fails", async () => {
  let calls = 0
  await fc.assert(
    fc.property(fc.nat(), () => fc.pre(++calls % 2 === 0)),
    reaching(100, { calls: 1 }, () => ({ calls })),
  )
  expect(calls).toBe(2 * models(100))
})

it("fails at the cap, and names the seed and the missing cases", async () => {
  const parameters = reaching<[number]>(1, { reached: 1, never: 1, misspelt: 1 }, () => ({ reached: 1, never: 0 }))
  // A test may derive its own seed, but only the variable's value replays it.
  await expect(fc.assert(fc.property(fc.nat(), (n) => n >= 0), { ...parameters, seed: replay.seed + 7 }))
    .rejects.toThrow(` runs with TOUCHSTONE_SEED=${replay.seed} did not reach never (0 of 1), misspelt (0 of 1).`)
})

it("shrinks a counterexample in full, although its cases are reached meanwhile", async () => {
  let failures = 0
  const isSmall = fc.property(fc.nat(), (n) => n < 1_000 || ++failures < 0)
  const { counterexample } = await runDetails(isSmall, {
    ...reaching(1, { failures: 1 }, () => ({ failures })),
    endOnFailure: false,
  })
  expect(counterexample).toEqual([1_000])
})

it.each([{}, { reached: 0 }, { reached: 0.5 }])("rejects the bounds %j, which cannot fail", (minimums) => {
  expect(() => reaching(100, minimums as { readonly [name: string]: number }, () => ({}))).toThrow("cannot fail")
})
