import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import * as kits from "../../model-check/conformance/index.ts"
import { simulate } from "../../model-check/simulation/index.ts"

const { checksOf } = await import(new URL("0.7.0/nodes.mjs", import.meta.url).href)
const stored = ["0.7.0", "0.18.0"].flatMap((release) =>
  readFileSync(new URL(`${release}/node-tokens.jsonl`, import.meta.url), "utf8").trim().split("\n")
    .map((line): { check: string; replay: string; property: string } => ({ release, ...JSON.parse(line) }))
)

// A token ends with a checksum of its execution, so a replay that took another schedule would print a new one.
it.each(stored)("a token of $release for nodes replays: $check %#", async ({ check, property, replay }) => {
  const result = await checksOf({ ...kits, simulate })[check]({ replay })
  expect([result.verdict, result.property ?? result.violation.property]).toEqual(["violated", property])
  expect(result.replay).toBe(replay)
})

const { node } = await import(new URL("0.11.0/backlogs.mjs", import.meta.url).href)
const backlogs = readFileSync(new URL("0.11.0/backlog-tokens.jsonl", import.meta.url), "utf8").trim().split("\n")
  .map((line): { replay: string; property: string } => JSON.parse(line))

// With these seeds, the turns of a new search could truncate a backlog.
it.each(backlogs)("a token of 0.11.0 replays without truncations: %#", async ({ property, replay }) => {
  expect(await kits.checkReplicatedStore({ node }, { replay })).toMatchObject({ property, replay })
})
