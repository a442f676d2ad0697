import * as fc from "fast-check"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { checkConsensus } from "../../model-check/conformance/index.ts"
import { simulate } from "../../model-check/simulation/index.ts"
import * as arbitraries from "../../model-check/testing/fast-check/index.ts"
import { twoPhaseCommit } from "../../src/commit/index.ts"
import { range, unordered, variables } from "../../src/index.ts"
import { runDetails } from "../support/run-details.ts"

const touchstone = { ...arbitraries, checkConsensus, range, simulate, twoPhaseCommit, unordered, variables }
const { properties, searches } = await import(new URL("0.19.0/generated.mjs", import.meta.url).href)
const stored = readFileSync(new URL("0.19.0/generated.jsonl", import.meta.url), "utf8").trim().split("\n")
  .map((line) => JSON.parse(line))

it.each(stored.filter(({ path }) => path !== undefined))(
  "a seed of fast-check 4 gives the same counterexample, with or without its path: $property",
  async ({ counterexample, path, property, seed }) => {
    for (const parameters of [{ seed, endOnFailure: false }, { seed, path, endOnFailure: true }]) {
      const details = await runDetails(properties[property](touchstone), parameters)
      expect([fc.stringify(details.counterexample), details.counterexamplePath]).toEqual([counterexample, path])
    }
  },
)

it.each(stored.filter(({ search }) => search !== undefined && search !== "recursive"))(
  "a search under fast-check 4 is repeated by its seed, and by its token: $search",
  async ({ replay, search, seed }) => {
    const found = await searches[search](touchstone, { seed })
    const replayed = await searches[search](touchstone, { replay })
    expect(replayed).toMatchObject({ verdict: "violated", replay })
    // Only the format of the token is newer.
    expect(found.replay).toBe(replay!.replace(/\b11(::\w+:)/, "12$1:"))
    expect(replayed.report).not.toContain("a new search")
  },
)

it("a token whose arbitrary now generates another value starts a search for its violation", async () => {
  const { property, replay } = stored.find(({ search }) => search === "recursive")
  expect(await searches.recursive(touchstone, { replay }))
    .toMatchObject({ verdict: "violated", violation: { property }, warnings: [{ kind: "staleToken" }] })
})
