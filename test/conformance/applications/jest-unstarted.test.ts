/**
 * Under Jest, an assertion that is never started fails its test.
 *
 * @module
 */
import { expect, it } from "vitest"
import { FORGETFUL, UNSTARTED_TESTS } from "../../model-check/simulation/base/unstarted-tests.ts"
import { runJest, SIMULATION } from "./jest-project.ts"

const ASSERTION = `
import { holdsInSimulation } from "${SIMULATION}"
const assertion = () => holdsInSimulation((world) => {
  const db = world.remote("db", { add: async () => {} })
  for (const name of "ab") world.process(name, () => db.add())
  return () => true
})
`

it("fails only the tests that have made an assertion and left it", async () => {
  const { stderr } = await runJest({ "a.test.js": ASSERTION + UNSTARTED_TESTS })
  expect(new Set(stderr.match(/(?<=● (?:a suite › )?)(?!a suite).+/g))).toEqual(new Set(FORGETFUL))
  expect(stderr).toContain("was never started")
})
