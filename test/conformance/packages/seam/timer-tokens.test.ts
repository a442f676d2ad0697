import { Redis } from "ioredis"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { LIMITS } from "../../postgres/database.ts"
import { useServers } from "./servers.ts"

const servers = useServers()
const { real } = servers

const fileOf = (path: string): URL => new URL(`../../../compatibility/${path}`, import.meta.url)

const storedBy = (release: string): ReadonlyArray<{ scenario: string; replay: string; count?: number }> =>
  readFileSync(fileOf(`${release}/timer-tokens.jsonl`), "utf8").trim().split("\n").map((line) => JSON.parse(line))

/** The count after each race. An execution that ends before the job fails its check too, but has no count. */
const RACED: Record<string, string> = { debounced: "1", polled: "2", subscribed: "1" }

it.each(storedBy("0.11.0"))("a token of 0.11.0 shows its race: $scenario $replay", async ({ replay, scenario }) => {
  const scenarios = await import(fileOf("0.11.0/timer-scenarios.mjs").href)
  const result = await simulate(scenarios[scenario](real.redisUrl, real.keys, Redis), { ...LIMITS, replay })
  expect(result).toMatchObject({ verdict: "violated", violation: { kind: "check" } })
  expect(await real.keys.get("count")).toBe(RACED[scenario])
})

const guessed = ["0.12.0", "0.18.0"].flatMap((release) => storedBy(release).map((token) => ({ release, ...token })))

it.each(guessed)("a token of $release with a guessed time shows its race: $scenario", async (stored) => {
  const scenarios = await import(fileOf(`${stored.release}/timer-scenarios.mjs`).href)
  let count: number | undefined
  const scenario = scenarios[stored.scenario](servers, (refunds: number) => count = refunds)
  const { verdict, warnings } = await simulate(scenario, { ...LIMITS, replay: stored.replay })
  expect([verdict, count]).toEqual(["violated", stored.count])
  expect(warnings).toContainEqual({ kind: "staleToken", message: expect.stringContaining("world.runFor(") })
})
