/**
 * Runs `world.redis`, and a plain remote, on a real server.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, expect, it } from "vitest"
import { type Scenario, simulate } from "../../model-check/simulation/index.ts"
import { redisServer } from "./servers/redis.ts"

const connect = (port: number) => createClient({ socket: { host: "127.0.0.1", port } }).connect()

const used = new AsyncDisposableStack()
let client: Awaited<ReturnType<typeof connect>>
beforeAll(async () => {
  client = await connect(used.use(await redisServer()).port)
  used.defer(() => client.close())
})
afterAll(() => used.disposeAsync())

const outcomeOf = async (scenario: Scenario): Promise<string> => {
  const { verdict, violation } = await simulate(scenario, { maxSeconds: 500, stallSeconds: 100 })
  return violation?.message ?? verdict
}

it("finds the release of another owner's lock, and none in its repair", async () => {
  const handover = (release: () => Promise<unknown>): Scenario => async (world) => {
    world.redis(client)
    await client.del("lock")
    world.process("slow", async () => {
      await client.set("lock", "slow", { NX: true, PX: 30_000 })
      await sleep(45_000)
      await release()
    })
    world.process("next", async () => {
      await sleep(40_000)
      await client.set("lock", "next", { NX: true, PX: 30_000 })
    })
    return async () => await client.get("lock") === "next"
  }
  const script = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`
  expect(await outcomeOf(handover(() => client.del("lock")))).toBe("the final check returns false")
  expect(await outcomeOf(handover(() => client.eval(script, { keys: ["lock"], arguments: ["slow"] })))).toBe("holds")
})

it("finds a lost update of a client behind world.remote, and none in its repairs", async () => {
  const visits = (visit: (redis: typeof client) => unknown): Scenario => async (world) => {
    const redis = world.remote("redis", client)
    await redis.set("visits", 0)
    for (const name of ["a", "b"]) world.process(name, () => visit(redis))
    return async () => await redis.get("visits") === "2"
  }
  expect(await outcomeOf(visits(async (redis) => redis.set("visits", Number(await redis.get("visits")) + 1))))
    .toBe("the final check returns false")
  expect(await outcomeOf(visits((redis) => redis.incr("visits")))).toBe("holds")
  expect(await outcomeOf(visits((redis) => redis.multi().incrBy("visits", 2).decr("visits").exec()))).toBe("holds")
})

it("lets a sweeper behind world.remote find a fresh session fresh", async () => {
  await client.zAdd("sessions", { score: Date.now(), value: "ann" })
  await outcomeOf((world) => {
    const redis = world.remote("redis", client)
    world.process("sweeper", () => redis.zRemRangeByScore("sessions", 0, Date.now() - 86_400_000))
  })
  expect(await client.zCard("sessions")).toBe(1)
})

it("lets the client of a marked database, and a wrapper of it, write at a later date", async () => {
  const visiting = (store: { set: (key: string, date: number) => Promise<unknown> }): Scenario => (world) => {
    const redis = world.remote("redis", store)
    const visit = (): Promise<unknown> => redis.set("visit", Date.now())
    world.process("ann", () => visit().then(() => sleep(3_600_000)).then(visit))
  }
  expect(await outcomeOf(visiting(client))).toBe("holds")
  const wrapper = { set: (key: string, date: number) => client.set(key, date) }
  expect(await outcomeOf(visiting(wrapper))).toBe("holds")
})
