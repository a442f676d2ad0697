import { setTimeout as sleep } from "node:timers/promises"
import { expect, it } from "vitest"
import { increment, useServers } from "./servers.ts"
import type * as WriteBehind from "./write-behind.ts"

const { count, explore, newPool, newRedis } = useServers()
const PROGRAM = new URL("./write-behind.ts", import.meta.url)
const CRASH = { faults: { crash: 1 } }

it("crashes the processes of a loaded program together", async () => {
  const { report } = await explore(async (world) => {
    const { add } = await world.load<typeof WriteBehind>(PROGRAM)
    for (const name of "ab") world.process(name, () => add(1))
  }, CRASH)
  expect(report).toMatch(/^holds.*crash: 1[^]*crash together/)
})

it.each([[0, "holds"], [1, "violated"]])(
  "ends a module's timer with its program (%d crashes)",
  async (crash, verdict) => {
    const result = await explore(async (world) => {
      const { addLater } = await world.load<typeof WriteBehind>(PROGRAM)
      world.process("a", () => (addLater(1), sleep(10)))
      return async () => await count() === 1
    }, { faults: { crash } })
    expect(result.verdict).toBe(verdict)
  },
)

it("crashes the processes that share a connection together", async () => {
  const { report } = await explore((world) => {
    const redis = newRedis()
    for (const name of "ab") world.process(name, () => redis.incr("n"))
  }, CRASH)
  expect(report).toMatch(/^holds.*crash: 1[^]*crash together/)
})

it.each([0, 500])("does not blame a wait for a crashed process's connection (timeout %d)", async (timeout) => {
  const { report } = await explore((world) => {
    const pool = newPool({ max: 1, connectionTimeoutMillis: timeout })
    world.teardown(() => increment(newPool()).then(() => pool.end()))
    for (const name of "ab") world.process(name, () => increment(pool))
  }, CRASH)
  expect(report).toMatch(/^incomplete.*b may wait for a connection that a held.*world\.load/)
})

it.each([[false, /^incomplete.*restart of world\.fetch/], [true, /^holds.*crash: 1/]])(
  "does not blame a handler whose pool survives its crash (restart: %s)",
  async (restarts, expected) => {
    const open = () => newPool({ max: 1, connectionTimeoutMillis: 2_000 })
    const { report } = await explore((world) => {
      let pool = open()
      const options = restarts ? { restart: () => void (pool = open()) } : {}
      const fetch = world.fetch(async () => Response.json(await increment(pool)), options)
      const call = () => fetch("http://shop.test/")
      world.process("a", async () => expect((await call().catch(call)).ok).toBe(true), { reliable: true })
    }, CRASH)
    expect(report).toMatch(expected)
  },
)

it("asks a process that restarts to load its own program", async () => {
  await expect(explore(async (world) => {
    const { add } = await world.load<typeof WriteBehind>(PROGRAM)
    world.process("a", () => add(1), { restart: true })
  }, CRASH)).rejects.toThrow("call world.load inside the process")
})
