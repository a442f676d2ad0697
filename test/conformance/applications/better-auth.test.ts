/**
 * A race in a released library, and its authors' fix.
 *
 * @module
 */
import { Client } from "pg"
import { afterAll, expect, it } from "vitest"
import { simulate, type SimulationResult } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { postgresServer } from "../servers/postgres.ts"
import { magicLinkScenario } from "./magic-link.ts"

const globals = new Set(Reflect.ownKeys(globalThis))

// The library and Zod define global names.
afterAll(() => {
  for (const name of Reflect.ownKeys(globalThis)) if (!globals.has(name)) Reflect.deleteProperty(globalThis, name)
})

const explore = async (name: string): Promise<SimulationResult> => {
  await using used = new AsyncDisposableStack()
  const url = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
  const admin = used.adopt(new Client(url), (client) => client.end())
  await admin.connect()
  return await simulate(await magicLinkScenario(name, url, admin), { ...LIMITS, isolated: true, maxExecutions: 500 })
}

it("1.6.10 opens two sessions with one magic link", async () => {
  const { report } = await explore("better-auth-faulty")
  expect(report).toMatch(/^violated[^]*2 == 1/)
  for (const client of ["ann", "eve"]) expect(report).toContain(`(${client}) → postgres: update "verification"`)
  expect(report.split("\n").length).toBeLessThan(40)
})

it("1.7.33 opens one", async () => {
  const { report } = await explore("better-auth")
  expect(report).toMatch(/^holds/)
})
