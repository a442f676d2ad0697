import { expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

it("only warns of a witness that other walks miss in a shipped suite, but fails a user's suite", async () => {
  const targets = ["balance/round-robin", "test/model-check/fixtures/missed-witness.ts"]
  // One step is too short for the shipped witness, whatever the seed.
  const { stdout } = await touchstone("check", ...targets, "--search", "walk", "--walks", "1", "--depth", "1")
  expect(stdout).toMatch(/\nbalance\/round-robin\/anything-10\n {2}warning: no walk reached .*unhealthy \+ removed/)
  expect(stdout.match(/NOT AS EXPECTED: no walk reached .*/g)).toEqual(["NOT AS EXPECTED: no walk reached arrives"])
})

it("searches again after a replayed walk without a violation, and says so", async () => {
  const target = "two-phase/sabotage-one-missing-3-rms"
  const { status, stdout } = await touchstone("check", target, "--search", "walk", "--replay", "0,0")
  expect(stdout).toMatch(/violated +consistent[^]*the walk has changed/)
  expect(status).toBe(0)
})
