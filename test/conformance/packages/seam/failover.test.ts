/**
 * The fault `failover`, and `WAIT`.
 *
 * @module
 */
import { Redis } from "ioredis"
import assert from "node:assert"
import { readFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { checkIdempotency, checkLock } from "../../../../model-check/conformance/index.ts"
import { type Scenario, simulate, type SimulationOptions } from "../../../../model-check/simulation/index.ts"
import { all } from "../../../support/replay.ts"
import { long, longRows } from "../../../support/slow.ts"
import { LIMITS } from "../../postgres/database.ts"
import { redisServer } from "../../servers/redis.ts"
import { type Library, libraryNamed } from "../redis-libraries.ts"

const ignore = (): void => {}
const FAILOVER = { ...LIMITS, faults: { failover: 1 }, maxDeviations: 1 }

const used = new AsyncDisposableStack()
/** Three servers, each with a real client. */
const servers: Array<{ readonly port: number; readonly url: string; readonly client: Redis }> = []

beforeAll(async () => {
  for (const _ of [0, 1, 2]) {
    const { port } = used.use(await redisServer())
    const client = used.adopt(new Redis(port, "127.0.0.1"), (one) => one.disconnect())
    servers.push({ port, url: `redis://127.0.0.1:${port}`, client })
    await client.ping()
  }
})
afterAll(() => used.disposeAsync())

const connect = (url = servers[0].url): Redis => new Redis(url).on("error", ignore)

const onServer = (scenario: Scenario, options: SimulationOptions = FAILOVER) =>
  simulate((world) => (world.server(servers[0].url, { reset: true }), scenario(world)), options)

/** The keys of two databases, with their TTLs and contents. */
const CONTENTS = `
local rows, read = {}, { string = { "get" }, hash = { "hgetall" }, list = { "lrange", 0, -1 }, set = { "smembers" },
  zset = { "zrange", 0, -1 }, stream = { "xrange", "-", "+" } }
for db = 0, 1 do
  redis.call("select", db)
  for _, key in ipairs(redis.call("keys", "*")) do
    local type = redis.call("type", key).ok
    local value = redis.call(read[type][1], key, unpack(read[type], 2))
    local pending = type == "stream" and redis.pcall("xpending", key, "g")[1]
    rows[#rows + 1] = cjson.encode({ db, #key, key:match("%w*"), redis.call("pttl", key), value, pending })
  end
end
table.sort(rows)
return table.concat(rows)`

type Step = ReadonlyArray<string> | { readonly transaction: ReadonlyArray<ReadonlyArray<string>> } | number

const words = (text: string): ReadonlyArray<string> => text.split(" ")

/** A number is a sleep. */
const PROGRAMS: Record<string, ReadonlyArray<Step>> = {
  "several keys": ["MSET a 1 b 2", "SET a 0 NX", "RENAME a seed", "LMOVE list other LEFT LEFT", "DEL b seed", "FLUSHDB"]
    .map(words),
  "scripts and transactions": [
    ["EVAL", `redis.call("incr", "undeclared") redis.call("select", 1) redis.call("set", "\\255far", 1)`, "0"],
    ["EVAL", `redis.setresp(3) redis.call("hset", "h", "f", 1) return redis.call("lpop", "h")`, "0"],
    { transaction: ["INCR n", "GET n", "PEXPIRE n 9000", "DEL list"].map(words) },
  ],
  TTLs: [words("SET a 1 PX 500"), words("PERSIST a"), words("PEXPIRE seed 100"), 200, words("SET seed new")],
  "blocking pops and streams": [
    "BLPOP none list 1",
    "XADD s 1-1 f v",
    "XGROUP CREATE s g 0",
    "XREADGROUP GROUP g c BLOCK 10 STREAMS s >",
    "XACK s g 1-1",
  ].map(words),
}

describe("the data after a failover", () => {
  /** The contents after the acknowledged steps of a program. */
  const outcomes = async (library: Library, steps: ReadonlyArray<Step>, failover: number) => {
    const [{ client: real, port }, seen] = [servers[0], new Set<string>()]
    const client = await library.connect({ port })
    onTestFinished(() => void (client.destroy ?? client.disconnect).call(client))
    const { report } = await simulate(async (world) => {
      world.redis(real)
      world.redis(client, { resend: false })
      await real.flushall()
      await real.multi().set("seed", "s", "PX", 5_000).rpush("list", "x", "y").exec()
      let isComplete = false
      world.process("a", async () => {
        for (const step of steps) {
          if (typeof step === "number") await sleep(step)
          else {
            const reply = "transaction" in step
              ? library.transaction(client, step.transaction)
              : library.send(client, ...step)
            await reply.catch(ignore)
          }
        }
        isComplete = world.faults.length === 0
        await sleep(1_000 - world.now)
      })
      return async () => void (isComplete && seen.add(String(await real.eval(CONTENTS, 0))))
    }, { ...FAILOVER, faults: { failover, late: 0 }, maxDeviations: failover })
    expect(report).toMatch(/^holds|no violation/)
    return [...seen]
  }

  const rows = ["ioredis 6", "node-redis 6"].map(libraryNamed)
    .flatMap((library) => Object.keys(PROGRAMS).map((name) => [name, library.name, library] as const))

  // CI runs each program with one of the libraries.
  it.each(
    rows.filter(([name, , { isIoredis }]) => all || isIoredis === (Object.keys(PROGRAMS).indexOf(name) % 2 === 0)),
  )(
    "is that after any prefix of the writes: %s, with %s",
    async (name, _, library) => {
      const steps = PROGRAMS[name]
      const prefixes = new Set<string>()
      for (let length = 0; length <= steps.length; length++) {
        prefixes.add((await outcomes(library, steps.slice(0, length), 0))[0])
      }
      expect(prefixes.size).toBeGreaterThan(3)
      expect(new Set(await outcomes(library, steps, 1))).toEqual(prefixes)
    },
  )

  const survives = (write: (redis: Redis) => Promise<unknown>, faults = {}) =>
    onServer((world) => {
      let isSafe = false
      world.process("a", async () => {
        isSafe = Boolean(await write(connect())) && world.faults.length === 0
        await sleep(1)
      })
      return async () => !isSafe || await servers[0].client.exists("key") === 1
    }, { ...FAILOVER, faults: { failover: 1, ...faults }, maxDeviations: 2 })

  it("may lack an acknowledged write, which the trace names", async () => {
    const { report } = await survives((redis) => redis.set("key", 1))
    expect(report).toMatch(/FAULT redis fails over, and loses 1 write\n.* {2}undone: a → redis: SET key 1\n/)
  })

  it("has a write that WAIT has confirmed on its own connection, or that is older than maxDelay", async () => {
    const confirmed = await survives((redis) => redis.set("key", 1).then(() => redis.wait(1, 50)))
    expect([confirmed.violation, confirmed.faults.late]).toEqual([undefined, expect.any(Number)])
    expect((await survives((redis) => redis.set("key", 1).then(() => connect().wait(1, 50)))).verdict).toBe("violated")
    const old = await survives((redis) => redis.set("key", 1).then(() => sleep(11, true)), { maxDelay: 10 })
    expect(old.violation).toBeUndefined()
  })

  it("has a write that WAITAOF has confirmed for a replica, and may lack it after a timeout", async () => {
    const replies = new Set<string>()
    const synced = (redis: Redis) => redis.set("key", 1).then(() => redis.call("WAITAOF", 1, 1, 50)).then(String)
    const { violation } = await survives(async (redis) => {
      const reply = await synced(redis)
      replies.add(reply)
      return reply === "1,1"
    })
    expect([violation, replies]).toEqual([undefined, new Set(["1,1", "1,0"])])
    expect((await survives((redis) => redis.set("key", 1).then(() => redis.call("WAITAOF", 1, 0, 50)))).verdict)
      .toBe("violated")
  })

  it.each([["MOVE key 1"], ["FLUSHALL"], ["COPY key other DB 1"]])("is an error after %s", async (command) => {
    const [name, ...args] = words(command)
    await expect(survives((redis) => redis.set("key", 1).then(() => redis.call(name, args))))
      .rejects.toThrow(`a failover cannot undo ${name}`)
  })
})

describe("a client", () => {
  it("must load its scripts again", async () => {
    const { report } = await onServer((world) =>
      world.process("a", async () => {
        const redis = connect()
        const digest = await redis.script("LOAD", "return 1") as string
        await sleep(10).then(() => redis.evalsha(digest, 0))
      })
    )
    expect(report).toMatch(/^violated[^]*fails over[^]*a → redis: EVALSHA e0e1f9\w+ 0 \(fails with NOSCRIPT\)/)
    expect(report).not.toContain("Warning")
  })

  it("need not load a script that is defined on it", async () => {
    const redis = await libraryNamed("ioredis 4").connect(servers[0])
    onTestFinished(() => redis.disconnect())
    redis.defineCommand("one", { numberOfKeys: 0, lua: "return 1" })
    const { faults, violation } = await simulate((world) => {
      world.redis(redis, { resend: true })
      world.process("a", async () => {
        for (const _ of [0, 1]) assert.deepEqual(await redis.multi().one().exec(), [[null, 1]])
      })
    }, FAILOVER)
    expect([violation, faults.failover]).toEqual([undefined, expect.any(Number)])
  })

  it.each(["crashes", "disconnects"])("leaves no timer if it %s while WAIT times out", async (end) => {
    const { faults, violation } = await onServer((world) =>
      world.process("a", async () => {
        const redis = connect()
        await Promise.race([redis.wait(1, 5_000), ...end === "disconnects" ? [sleep(1)] : []]).catch(ignore)
        redis.disconnect()
      }), { ...FAILOVER, faults: { failover: 1, late: 0, crash: Number(end === "crashes") }, maxDeviations: 2 })
    expect([violation, faults.late]).toEqual([undefined, expect.any(Number)])
  })

  it("blocks and subscribes again, and its owner can use it in the final check", async () => {
    const { faults, violation } = await onServer((world) => {
      const [shared, subscriber] = [connect(), connect()]
      world.process("listener", () => subscriber.subscribe("news"))
      world.process("worker", () => connect().blpop("jobs", 1))
      world.process("producer", () => sleep(10).then(() => shared.rpush("jobs", "one")))
      return async () => await shared.ping() === "PONG"
    })
    expect([violation, faults.failover]).toEqual([undefined, expect.any(Number)])
  })

  it("may run a command twice, if the replica has it and the reply is lost", async () => {
    const { report } = await onServer(
      (world) => world.process("a", async () => assert.equal(await connect().incr("n"), 1)),
      { ...FAILOVER, maxDeviations: 2 },
    )
    expect(report).toMatch(/^violated[^]*loses no write[^]*never sent/)
  })

  it("gets the requested number from WAIT, except in the replay of an earlier token", async () => {
    const scenario: Scenario = (world) => world.process("a", async () => assert.equal(await connect().wait(2, 1), 2))
    expect((await onServer(scenario, LIMITS)).verdict).toBe("holds")
    const replay = "11::2l73:6:1.0.trbts7.q99mk8:1:0.0.0.0.60000+::n1qx5t"
    expect(await onServer(scenario, { replay })).toMatchObject({ verdict: "violated", replay })
  })
})

describe("a token of 0.20.0, in which WAITAOF went to the real server,", async () => {
  const fileOf = (name: string): URL => new URL(`../../../compatibility/0.20.0/${name}`, import.meta.url)
  const scenarios = await import(fileOf("aof-waits.mjs").href)
  const stored = readFileSync(fileOf("aof-wait-tokens.jsonl"), "utf8").trim().split("\n")
    .map((line): { scenario: string; hasWaitAof: boolean; replay: string } => JSON.parse(line))

  /** A token records the server's reply, which is an error before Redis 7.2. */
  const tokenOf = async (name: string): Promise<string> => {
    const [info] = await servers[0].client.call("COMMAND", "INFO", "WAITAOF") as [unknown]
    return stored.find(({ hasWaitAof, scenario }) => scenario === name && hasWaitAof === (info !== null))!.replay
  }

  it.each(["repeatsAfterTimeout", "losesLaterWrite"])("replays its violation: %s", async (name) => {
    const replay = await tokenOf(name)
    const result = await onServer(scenarios[name](connect), { replay })
    expect(result).toMatchObject({ verdict: "violated", executions: 1, replay })
  })

  it("does not blame other code for the missing replica of the test's server", async () => {
    const scenario: Scenario = (world) =>
      world.process("a", async () => {
        const redis = connect()
        await redis.incr("n")
        assert.deepEqual(await redis.call("WAITAOF", 0, 1, 1), [0, 1])
      })
    expect((await onServer(scenario, { replay: await tokenOf("repeatsAfterTimeout") })).verdict).toBe("holds")
  })
})

type Take = (redis: Redis, id: string) => Promise<boolean>

const setNx: Take = async (redis, id) => await redis.set("lock", id, "PX", 60_000, "NX") === "OK"
const waiting: Take = async (redis, id) => await setNx(redis, id) && await redis.wait(1, 30_000) > 0
const rereading: Take = async (redis, id) => await waiting(redis, id) && await redis.get("lock") === id

describe("a lock with WAIT", () => {
  /** The first client takes the lock on a primary whose replica has stopped, and which then fails over. */
  const holdersOnRealServers = async (take: Take): Promise<number> => {
    const settings = { "repl-diskless-sync-delay": 0 }
    await using stack = new AsyncDisposableStack()
    const start = async (source?: number) => {
      const { port } = stack.use(
        await redisServer({ settings: { ...settings, ...source && { replicaof: `127.0.0.1 ${source}` } } }),
      )
      const admin = stack.adopt(connect(`redis://127.0.0.1:${port}`), (client) => client.disconnect())
      if (source) await expect.poll(() => admin.info("replication"), { timeout: 60_000 }).toContain("link_status:up")
      return { admin, port }
    }
    const primary = await start()
    const replica = await start(primary.port)
    // The promoted replica needs one of its own, which acknowledges a later WAIT.
    await start(replica.port)
    await replica.admin.replicaof("NO", "ONE")

    const first = stack.adopt(connect(`redis://127.0.0.1:${primary.port}`), (client) => client.disconnect())
    const isFirstHolder = take(first, "a")
    await expect.poll(() => primary.admin.info("clients"), { timeout: 60_000 }).toContain("blocked_clients:1")
    await expect.poll(() => replica.admin.wait(1, 100), { timeout: 60_000 }).toBe(1)
    // As when the name of an endpoint is given another address.
    first.options.port = replica.port
    await primary.admin.call("CLIENT", "KILL", "TYPE", "normal")
    return Number(await isFirstHolder) + Number(await take(replica.admin, "b"))
  }

  it.each([["is lost, since ioredis resends WAIT", waiting, 2], ["survives if it is read again", rereading, 1]])(
    "%s, both in a simulation and on a real primary and replica",
    async (_, take, holders) => {
      let most = 0
      await onServer((world) => {
        let count = 0
        for (const [id, time] of [["a", 1], ["b", 500]] as const) {
          world.process(id, async () => void (await sleep(time).then(() => take(connect(), id)) && count++))
        }
        return () => void (most = Math.max(most, count))
      })
      expect([most, await holdersOnRealServers(take)]).toEqual([holders, holders])
    },
  )
})

describe("a kit", () => {
  const RELEASE = `return redis.call("get", "lock") == ARGV[1] and redis.call("del", "lock")`
  const lock = (take: Take, count = 1) => ({
    lease: 60_000,
    sharedClient: false,
    failover: true,
    store: () => Promise.all(servers.slice(0, count).map(({ client }) => client.flushall().then(() => client))),
    client: (stores: ReadonlyArray<Redis>, name: string) => ({
      tryAcquire: async () => {
        const id = `${name} ${crypto.randomUUID()}`
        const grants = await Promise.all(stores.map((redis) => take(redis, id).catch(() => false)))
        return 2 * grants.filter(Boolean).length > count && id
      },
      release: (id: string) => Promise.all(stores.map((redis) => redis.eval(RELEASE, 0, id))),
    }),
  })
  const ignoringWait: Take = async (redis, id) => await setNx(redis, id) && (await redis.wait(1, 100), true)

  it.each(
    [
      ["an ignored WAIT", { ...lock(ignoringWait), remote: { resend: false } }],
      ["a resent WAIT", lock(waiting)],
      ...longRows(
        [
          ["no WAIT", lock(setNx)],
          ["a bare majority", lock(setNx, 3)],
        ] as const,
      ),
    ] as const,
  )(
    "finds two holders of a lock with %s early, and replays that",
    async (_, subject) => {
      const { executions, property, replay, report } = await checkLock(subject)
      expect([property, executions < 200]).toEqual(["mutualExclusion", true])
      expect(report).toContain("fails over")
      expect(await checkLock(subject, { replay: replay! })).toMatchObject({ property, executions: 1 })
    },
  )

  const handler = (take: Take) => ({
    store: () => servers[0].client.flushall().then(() => servers[0].client),
    handler: (redis: Redis, pay: (key: string) => Promise<string>) => async (key: string) => {
      if (await redis.set(key, "", "NX") === null) return await redis.get(key) || null
      if (!await take(redis, key)) return null
      const receipt = await pay(key)
      return redis.set(key, receipt).then(() => receipt)
    },
  })

  const SHORT = { effort: 0.1, without: ["crash", "lost", "late"] } as const

  it("finds a repeated payment only on request", async () => {
    const hasty = handler(async () => true)
    expect(await checkIdempotency(hasty, SHORT)).toMatchObject({ verdict: "passed", untried: ["failover"] })
    expect((await checkIdempotency({ ...hasty, failover: true })).property).toBe("atMostOnce")
  })

  long("passes a claim that WAIT confirms only if that is not resent", async () => {
    const patient = { ...handler(async (redis) => await redis.wait(1, 100) > 0), failover: true }
    expect((await checkIdempotency(patient)).property).toBe("atMostOnce")
    expect((await checkIdempotency({ ...patient, remote: { resend: false } }, SHORT)).verdict).toBe("passed")
  })
})
