import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import type { World } from "../../../../model-check/simulation/index.ts"
import { ignore, increment, useServers } from "./servers.ts"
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

describe("the crash of a stateless request", () => {
  const SHALLOW = { ...CRASH, isolated: true, maxDeviations: 1 }

  /** Each customer sends one request, after a delay. */
  const serve = (world: World, handler: () => Promise<unknown>, delays: ReadonlyArray<number>): void => {
    world.fetch(async () => (await handler(), new Response()), { stateless: true })
    for (const [index, delay] of delays.entries()) {
      const visit = async () => (delay && await sleep(delay), fetch("http://shop.test").catch(ignore))
      world.process("abc"[index], visit, { reliable: true })
    }
  }

  it("spares a connection that the pool has lent to another request", async () => {
    const { report } = await explore((world) => {
      const pool = newPool()
      serve(world, () => increment(pool).then(() => sleep(100)), [0, 10])
    }, SHALLOW)
    expect(report).toMatch(/^incomplete.*maxDeviations[^]*crash: 1/)
  })

  it("spares a connection that the pool has lent to a poller", async () => {
    const { report } = await explore((world) => {
      const pool = newPool()
      let hasPolled = false
      setTimeout(() => increment(pool).then(() => hasPolled = true), 10)
      serve(world, () => increment(pool).then(() => sleep(100)), [0])
      return () => hasPolled
    }, CRASH)
    expect(report).toMatch(/^holds.*crash: 1/)
  })

  it.each([["holds", 10, 1], ["awaits", 0, 2]])(
    "is no deadlock if it %s the only connection",
    async (_, delay, maxDeviations) => {
      const { report } = await explore((world) => {
        const pool = newPool({ max: 1 })
        const handler = async () => {
          for (const _ of [1, 2]) {
            const client = await pool.connect()
            await increment(client).finally(() => client.release())
          }
        }
        serve(world, handler, [0, delay])
      }, { ...SHALLOW, maxDeviations, maxExecutions: 50 })
      expect(report).toMatch(/^incomplete.*may wait for a connection that http \(.\) held/)
    },
  )

  it("leaves the reduction on while a request awaits a fake", async () => {
    const { report } = await explore((world) => {
      const pool = newPool()
      world.fetch(() => sleep(10, new Response()), { origin: "https://payments.example", reliable: true })
      serve(world, () => pool.query("select 1").then(() => fetch("https://payments.example")), [0, 20])
    }, { ...CRASH, isolated: true })
    expect(report).toMatch(/^holds.*crash: 1[^]*Requests that share connections/)
  })

  it("is tried before the reduction has ordered three requests without it", async () => {
    const { verdict } = await explore((world) => {
      const pool = newPool()
      serve(world, () => increment(pool).then(() => increment(pool)), [0, 0, 0])
      return async () => await count() % 2 === 0
    }, { ...CRASH, isolated: true, maxExecutions: 30 })
    expect(verdict).toBe("violated")
  })

  it("lets the final check read world.faults, without the reduction", async () => {
    const { report } = await explore((world) => {
      const pool = newPool()
      serve(world, () => increment(pool), [0, 10])
      return async () => await count() >= 2 - world.faults.length
    }, SHALLOW)
    expect(report).toMatch(/^incomplete.*maxDeviations[^]*reduction is off, because a fault/)
  })
})
