/**
 * Connections that end without a reset: orderly closes, and a primary that has become a replica. Clients must see the same
 * as on a real server.
 *
 * @module
 */
import { Redis, type RedisOptions } from "ioredis"
import assert from "node:assert"
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { Client, DatabaseError, type Pool } from "pg"
import { describe, expect, it, onTestFinished } from "vitest"
import { type Scenario, type ServerOptions, simulate } from "../../../../model-check/simulation/index.ts"
import { LIMITS } from "../../postgres/database.ts"
import { redisServer } from "../../servers/redis.ts"
import { ignore, increment, useServers } from "./servers.ts"

const { count, explore, newPool, newRedis, real, reset } = useServers()

const LOST = { faults: { lost: 1, late: 0 }, maxDeviations: 1 }
const FAILOVER = { faults: { failover: 1, late: 0 }, maxDeviations: 1 }

const codeOf = (error: unknown): string => Object(error).code ?? Object(error).message

describe("an orderly close", () => {
  /** The events of a client, as they happen. */
  const eventsOf = (client: Redis | Client, names: ReadonlyArray<string>): Array<string> => {
    const events: Array<string> = []
    for (const name of names) {
      ;(client as Redis).on(name, (error) => events.push(name === "error" ? codeOf(error) : name))
    }
    return events
  }

  it("has the events of CLIENT KILL", async () => {
    const [names, seen] = [["error", "close", "reconnecting"], new Set<string>()]
    await explore((world) =>
      world.process("a", async () => {
        const redis = newRedis()
        const events = eventsOf(redis, names)
        await redis.get("key")
        seen.add(events.join())
      }), LOST)
    const redis = newRedis()
    onTestFinished(() => redis.disconnect())
    const events = eventsOf(redis, names)
    await real.keys.client("KILL", "ID", await redis.client("ID"))
    await redis.get("key")
    expect(seen).toEqual(new Set(["", "ECONNRESET,close,reconnecting", events.join()]))
    expect(events).toEqual(["close", "reconnecting"])
  })

  it("has the events of pg_terminate_backend", async () => {
    const [names, seen] = [["error", "end"], new Set<string>()]
    await explore((world) =>
      world.process("a", async () => {
        const client = new Client(real.postgresUrl)
        const events = eventsOf(client, names)
        await client.connect().catch(ignore)
        await sleep(10)
        seen.add(events.join())
        await client.end()
      }), LOST)
    const client = new Client(real.postgresUrl)
    const events = eventsOf(client, names)
    await client.connect()
    const ended = new Promise((resolve) => client.on("end", () => resolve(null)))
    await real.sql.query("select pg_terminate_backend($1)", [Object(client).processID])
    await ended
    expect(events[0]).toBe("57P01")
    expect(seen).toContain(events.join())
  })

  it.each(["server", "postgres"] as const)(
    "reports 57P01 as a DatabaseError, and only if the statement has not run, with world.%s",
    async (way) => {
      const [seen, pool] = [new Set<string>(), newPool()]
      const describeError = (error: Error): string => error instanceof DatabaseError ? error.code! : error.message
      onTestFinished(() => pool.end())
      await simulate(async (world) => {
        await reset()
        if (way === "server") world.server(real.postgresUrl)
        const db: Pool = way === "server" ? newPool() : world.postgres(pool)
        let outcome = ""
        world.process("a", () => increment(db).then(String, describeError).then((text) => outcome = text))
        return async () => void seen.add(`${outcome}: ${await count()}`)
      }, { ...LIMITS, ...LOST })
      expect([...seen].filter((one) => !/a simulated fault|^1:/.test(one)).toSorted())
        .toEqual(["57P01: 0", "Connection terminated unexpectedly: 1"])
    },
  )

  /** A member that must resign when the connection of its subscription ends. */
  const resigning = (event: string): Scenario => (world) =>
    world.process("member", async () => {
      const redis = newRedis()
      await redis.subscribe("members")
      let hasResigned = false
      redis.on(event, () => hasResigned = true).on("ready", () => assert.ok(hasResigned, "still a member"))
      await sleep(500)
    })

  it("is a violation of code that waits for an error, and has a token", async () => {
    const { replay, report, schedule } = await explore(resigning("error"), FAILOVER)
    expect(report).toMatch(/^violated[^]*closed that connection in order[^]*still a member/)
    expect(replay).toMatch(/^13:/)
    expect(await explore(resigning("error"), { replay: replay! })).toMatchObject({ executions: 1, replay, schedule })
    expect((await explore(resigning("close"), FAILOVER)).report).toContain("no violation")
  })

  it("is replayed from a token of 0.21.0", async () => {
    const stored = new URL("../../../compatibility/0.21.0/orderly-tokens.jsonl", import.meta.url)
    const { replay } = JSON.parse(readFileSync(stored, "utf8"))
    expect(await explore(resigning("error"), { replay })).toMatchObject({ verdict: "violated", executions: 1, replay })
  })
})

describe("a demoted primary", () => {
  const onServer = (scenario: Scenario, options: ServerOptions = {}, maxDeviations = 1) =>
    simulate(async (world) => {
      await reset()
      world.server(real.redisUrl, options)
      return scenario(world)
    }, { ...LIMITS, ...FAILOVER, maxDeviations })

  /** What a connection can still do. The errors of scripts name a digest, which the simulation changes. */
  const abilitiesOf = (redis: Redis, digest: unknown): Promise<Array<string>> =>
    Array.fromAsync([
      () => redis.get("key"),
      () => redis.set("key", 1, "EX", 9),
      () => redis.xgroup("CREATE", "stream", "group", 0, "MKSTREAM"),
      () => redis.blpop("list", 1),
      () => redis.multi().get("key").incr("key").exec(),
      () => redis.multi().get("key").exec(),
      () => redis.evalsha(String(digest), 0, "get"),
      () => redis.evalsha(String(digest), 0, "incr"),
      () => redis.eval("return redis.pcall('del', 'key')", 0),
      () => redis.wait(1, 10),
    ], (use) => use().then(String, ({ message }) => message.split(".")[0]))

  const load = (redis: Redis) => redis.script("LOAD", "return redis.call(ARGV[1], 'key')")

  it("replies as a real one does", async () => {
    await using old = await redisServer()
    const redis = new Redis(old.port, "127.0.0.1").on("error", ignore)
    onTestFinished(() => redis.disconnect())
    const digest = await load(redis)
    // As its own replica, it never loads a snapshot, during which it would refuse every command.
    await redis.replicaof("127.0.0.1", old.port)
    const expected = await abilitiesOf(redis, digest)
    redis.disconnect()

    const seen = new Set<string>()
    await onServer((world) =>
      world.process("a", async () => {
        const client = newRedis()
        const loaded = await load(client)
        await sleep(1)
        if (world.faults.length > 0) seen.add(JSON.stringify(await abilitiesOf(client, loaded)))
      }), { demotes: true })
    expect(Array.from(seen, (one) => JSON.parse(one))).toContainEqual(expected)
    expect(expected[1]).toMatch(/^READONLY/)
  })

  const writing = (options: Pick<RedisOptions, "reconnectOnError"> = {}): Scenario => (world) =>
    world.process("a", async () => {
      const redis = new Redis(real.redisUrl, options).on("error", ignore)
      await once(redis, "ready").catch(ignore)
      await redis.set("key", 1).catch(() => redis.set("key", 1))
    })

  it("is a question, which either answer settles", async () => {
    const { reason, report, verdict } = await onServer(writing())
    expect([verdict, reason]).toEqual(["incomplete", expect.stringMatching(/demotes: true.*demotes: false/)])
    expect(report).toMatch(/keeps its connections\n[^]*READONLY/)
    expect((await onServer(writing(), { demotes: false })).report).toContain("no violation")
    const { replay, violation } = await onServer(writing(), { demotes: true })
    expect(violation?.message).toContain("READONLY")
    expect(
      await simulate((world) => (world.server(real.redisUrl, { demotes: true }), writing()(world)), {
        replay: replay!,
      }),
    )
      .toMatchObject({ verdict: "violated", executions: 1 })
  })

  it("does not blame a client that reconnects", async () => {
    const { report } = await onServer(
      writing({ reconnectOnError: ({ message }) => message.startsWith("READONLY") && 2 }),
    )
    expect(report).toContain("no violation")
  })

  it("may still crash, and so close its connections", async () => {
    const { violation } = await onServer(
      (world) =>
        world.process("a", async () => {
          newRedis().on("close", () => assert.fail("closed"))
          await sleep(1)
        }),
      { demotes: true },
      2,
    )
    expect(violation?.message).toContain("closed")
  })
})
