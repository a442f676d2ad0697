/**
 * Under Jest, no search outlives its test.
 *
 * @module
 */
import { expect, it } from "vitest"
import { runJest, SIMULATION } from "./jest-project.ts"

const TESTS = `
import { setTimeout as sleep } from "node:timers/promises"
import { simulate } from "${SIMULATION}"

let setups = 0
const counting = (calls) => (world) => {
  setups++
  const db = world.remote("db", { add: async () => {} })
  for (const name of "ab") world.process(name, async () => { for (let i = 0; i < calls; i++) await db.add() })
}
const isQuiet = (name, start) => test(name, async () => {
  const before = setups
  start?.()
  await sleep(200)
  expect(setups).toBe(before)
})

test("times out in its search", () => simulate(counting(30), { isolated: false, maxSeconds: 20 }), 50)
isQuiet("after a timeout")

const next = Promise.withResolvers()
test("times out before its search", () => next.promise.then(() => simulate(counting(1))), 1)
isQuiet("after a late start", next.resolve)

test("searches again", async () => expect((await simulate(counting(1))).verdict).toBe("holds"))
`

it("stops the search of a test that has timed out, and shows its report", async () => {
  const { stderr } = await runJest({ "a.test.js": TESTS })
  expect(new Set(stderr.match(/(?<=● ).+/g))).toEqual(
    new Set(["times out in its search", "times out before its search"]),
  )
  expect(stderr).toContain("2 failed, 3 passed")
  expect(stderr).toContain("The simulation was stopped")
})
