import { Redis } from "ioredis"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { LIMITS } from "../../postgres/database.ts"
import { useServers } from "./servers.ts"

const { real } = useServers()

const fileOf = (name: string): URL => new URL(`../../../compatibility/0.11.0/${name}`, import.meta.url)

const stored = readFileSync(fileOf("timer-tokens.jsonl"), "utf8").trim().split("\n")
  .map((line): { scenario: string; replay: string; steps: number } => JSON.parse(line))

it.each(stored)("a token of 0.11.0 replays: $scenario $replay", async ({ replay, scenario, steps }) => {
  const scenarios = await import(fileOf("timer-scenarios.mjs").href)
  const result = await simulate(scenarios[scenario](real.redisUrl, real.keys, Redis), { ...LIMITS, replay })
  expect(result).toMatchObject({ verdict: "violated", replay, steps })
})
