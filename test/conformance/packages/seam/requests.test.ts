import { once } from "node:events"
import { setTimeout as sleep } from "node:timers/promises"
import { createClient } from "redis5"
import { describe, expect, it, onTestFinished } from "vitest"
import type { Scenario } from "../../../../model-check/simulation/index.ts"
import { increment, useServers } from "./servers.ts"

const { count, explore, newPool, newRedis, real } = useServers()
const ISOLATED = { isolated: true }

/** Formats stacks as V8 does in a process that has run long enough to inline a client's constructor into its caller. */
const asIfOptimised = (): void => {
  const format = Error.prepareStackTrace
  Error.prepareStackTrace = (error, frames) => format(error, frames).replaceAll("at new ", "at ")
  onTestFinished(() => void (Error.prepareStackTrace = format))
}

it.each([
  { daemon: false, isOptimised: false },
  { daemon: true, isOptimised: false },
  { daemon: false, isOptimised: true },
])("shows each request with the user's line: %o", async ({ daemon, isOptimised }) => {
  if (isOptimised) asIfOptimised()
  const { report } = await explore((world) => {
    world.process("a", async () => {
      await newPool().query("select $1::int as n, true as ok", [7])
      await (await createClient({ url: real.redisUrl }).connect()).set("key", "value")
      await newRedis().lpop("key")
    }, { daemon })
    world.process("b", () => sleep(1))
  })
  const lines = [/select \$1::int.*'7'/, /SET key value/, /LPOP key/]
    .map(({ source }) => Number(new RegExp(`${source}.*requests.test.ts:(\\d+)`).exec(report)?.[1]))
  expect(lines.map((line) => line - lines[0]), `in ${report}`).toEqual([0, 1, 2])
  expect(report).toContain("{ n: 7, ok: true }")
  expect(report).not.toContain("node_modules")
})

const subscribeWith = (RESP: 2 | 3) => async (wake: () => void) =>
  (await createClient({ url: real.redisUrl, RESP }).connect()).pSubscribe("jo*", wake)
const publish = () => newRedis().publish("jobs", "new")

describe.each<[string, (wake: () => void) => Promise<unknown>, () => Promise<unknown>]>([
  [
    "LISTEN",
    async (wake) => (await newPool().connect()).on("notification", wake).query("listen jobs"),
    () => newPool().query("notify jobs"),
  ],
  ["SUBSCRIBE", (wake) => newRedis().on("message", wake).subscribe("other", "jobs"), publish],
  ["PSUBSCRIBE in RESP 2", subscribeWith(2), publish],
  ["PSUBSCRIBE in RESP 3", subscribeWith(3), publish],
])("%s", (_, subscribe, notify) => {
  const worker = (subscribesFirst: boolean): Scenario => (world) => {
    world.process("worker", async () => {
      const { promise, resolve } = Promise.withResolvers<void>()
      if (subscribesFirst) await subscribe(resolve)
      if (await newRedis().exists("job")) return
      if (!subscribesFirst) await subscribe(resolve)
      await promise
    })
    world.process("producer", () => newRedis().set("job", 1).then(notify))
  }

  it("loses a wake-up unless it comes first", async () => {
    expect((await explore(worker(false), ISOLATED)).violation?.kind).toBe("deadlock")
    expect((await explore(worker(true), ISOLATED)).verdict).toBe("holds")
  })
})

it("loses a message with the connection of a subscriber", async () => {
  const { report } = await explore(async (world) => {
    const redis = newRedis()
    await redis.subscribe("jobs")
    world.process("worker", () => once(redis, "message"))
    world.process("producer", () => sleep(1).then(publish), { reliable: true })
  }, { faults: { lost: 1 } })
  expect(report).toMatch(/^violated[^]*FAULT lost: .*message jobs new/)
})

it("runs blocking commands in the setup and the final check", async () => {
  const { report } = await explore(async (world) => {
    const redis = newRedis()
    await redis.rpush("list", "first")
    expect(await redis.blpop("list", 0)).toEqual(["list", "first"])
    world.process("a", () => newRedis().rpush("list", "second"))
    return async () =>
      expect([await redis.blpop("list", 1), await redis.blpop("list", 1)]).toEqual([["list", "second"], null])
  })
  expect(report).toMatch(/^holds/)
})

it("aborts a transaction whose watched key has changed, in the selected database", async () => {
  const seen = new Set<unknown>()
  await explore((world) => {
    for (const name of "ab") {
      world.process(name, async () => {
        const redis = newRedis()
        await redis.select(1)
        await redis.watch("n")
        seen.add((await redis.multi().incr("n").exec())?.[0][1])
      })
    }
    return async () => seen.add(await real.keys.get("n"))
  }, ISOLATED)
  expect(seen).toEqual(new Set([1, 2, undefined, null]))
})

// The timeout also runs on the real server, so it is nearly as long as `deadlock_timeout` allows.
it.each([["0", "40P01"], ["950ms", "55P03"]])(
  "ends a cycle of locks (lock_timeout %s) with %s",
  async (timeout, code) => {
    const { violation } = await explore((world) => {
      for (const order of ["12", "21"]) {
        world.process(order, async () => {
          const client = await newPool().connect()
          await client.query(`begin; set local lock_timeout = '${timeout}'`)
          for (const key of order) await client.query("select pg_advisory_xact_lock($1)", [key])
          await client.query("commit")
        })
      }
    }, ISOLATED)
    expect(violation?.error).toMatchObject({ code })
  },
)

it("gives each use of a prepared statement its own virtual time", async () => {
  const { report } = await explore((world) => {
    world.process("a", async () => {
      const pool = newPool()
      const now = async () => (await pool.query({ name: "now", text: "select now() as now" })).rows[0].now
      const before = await now()
      expect(await sleep(5_000).then(now) - before).toBe(5_000)
      await increment(pool)
    })
    return async () => await count() === 1
  })
  expect(report).toMatch(/^holds/)
})

it.each<[RegExp, () => Promise<unknown>]>([
  [/COPY FROM STDIN of postgres.*use INSERT/, () => newPool().query("copy counter from stdin")],
  [/MONITOR of redis.*turn it off/, () => newRedis().monitor()],
  [/CLIENT TRACKING of redis.*turn it off/, () => newRedis().call("client", "tracking", "on")],
])("rejects %s", (message, send) => expect(explore((world) => world.process("a", send))).rejects.toThrow(message))
