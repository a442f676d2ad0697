import { expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

it("only warns of a witness that other walks miss in a shipped suite, but fails a user's suite", async () => {
  const targets = ["balance/round-robin", "test/model-check/fixtures/missed-witness.ts"]
  // One step is too short for the shipped witness, whatever the seed.
  const { stdout } = await touchstone("check", ...targets, "--search", "walk", "--walks", "1", "--depth", "1")
  expect(stdout).toMatch(/\nbalance\/round-robin\/anything-10\n {2}warning: no walk reached .*unhealthy \+ removed/)
  expect(stdout.match(/NOT AS EXPECTED: no walk reached .*/g)).toEqual(["NOT AS EXPECTED: no walk reached arrives"])
})

it("does not fail a user's suite because one replayed walk misses a witness", async () => {
  const target = "test/model-check/fixtures/missed-witness.ts"
  const { status, stdout } = await touchstone("check", target, "--search", "walk", "--replay", "0,0")
  expect(stdout).toContain("passed: no violation in 1 walk")
  expect(status).toBe(0)
})
