/**
 * The lock, optimistic lock and idempotency kits on real servers, through unmodified clients.
 *
 * @module
 */
import { Redis } from "ioredis"
import { Pool, type PoolClient } from "pg"
import { createClient } from "redis5"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { checkIdempotency, checkLock, checkOptimisticLock } from "../../../model-check/conformance/index.ts"
import { type Family, family } from "../../model-check/conformance/subjects/family.ts"
import { all } from "../../support/replay.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"

const used = new AsyncDisposableStack()
let servers: Array<Redis>
let nodeRedis: ReturnType<typeof createClient>
let pool: Pool
beforeAll(async () => {
  const ports = await Array.fromAsync([0, 1, 2], async () => used.use(await redisServer()).port)
  servers = ports.map((port) => used.adopt(new Redis(port, "127.0.0.1"), (client) => client.disconnect()))
  nodeRedis = used.adopt(createClient({ url: `redis://127.0.0.1:${ports[0]}` }), (client) => client.destroy())
  await nodeRedis.connect()
  const { port } = used.use(await postgresServer())
  pool = used.adopt(new Pool({ host: "127.0.0.1", port, user: "postgres" }), (open) => open.end())
  await pool.query(`
    create table lease (id int primary key, owner text, until timestamptz, token int);
    create table account (id int primary key, balance bigint, version int);
    create table request (key text primary key, receipt text);
    create table payment (key text, receipt text)`)
}, 120_000)
afterAll(() => used.disposeAsync())

const flushed = async (redis = servers[0]!): Promise<Redis> => {
  await redis.flushdb()
  return redis
}

const reset = (statements: string) => async (): Promise<Pool> => {
  await pool.query(statements)
  return pool
}

const transaction = async <A>(db: Pool, body: (client: PoolClient) => Promise<A>): Promise<A> => {
  const client = await db.connect()
  try {
    await client.query("begin")
    const result = await body(client)
    await client.query("commit")
    client.release()
    return result
  } catch (error) {
    client.release(true)
    throw error
  }
}

const ACQUIRE = `return redis.call("set", KEYS[1], ARGV[1], "NX", "PX", 2000) and redis.call("incr", "token")`
const RELEASE = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`
const CAMPAIGN = `return (redis.call("get", KEYS[1]) or ARGV[1]) == ARGV[1] and
  redis.call("set", KEYS[1], ARGV[1], "PX", 2000)`

const redisLock = (redis: Redis, bug?: string) => ({
  async tryAcquire() {
    const owner = crypto.randomUUID()
    const token = bug === "increments the token after SET NX"
      ? await redis.set("job", owner, "PX", 2_000, "NX") && await redis.incr("token")
      : await redis.eval(bug === "sets a TTL in seconds" ? ACQUIRE.replace("PX", "EX") : ACQUIRE, 1, "job", owner)
    return token !== null && { owner, token: Number(token) }
  },
  release: ({ owner }: { owner: string; token: number }) =>
    bug === "releases any owner's lock" ? redis.del("job") : redis.eval(RELEASE, 1, "job", owner),
})

const leaseRow = (db: Pool, bug?: string, now = "now()") => ({
  async tryAcquire() {
    const owner = crypto.randomUUID()
    const isFree = `until <= ${now}`
    const isSplit = bug === "checks the expiry in a separate statement"
    if (isSplit && (await db.query(`select 1 from lease where ${isFree}`)).rowCount === 0) return null
    const { rows } = await db.query(
      `update lease set owner = $1, until = ${now} + interval '2 s', token = token + 1 where ${
        isSplit || isFree
      } returning *`,
      [owner],
    )
    return rows[0]
  },
  release: ({ owner }: { owner: string }) => db.query("update lease set until = 'epoch' where owner = $1", [owner]),
})
const freeLease = reset("delete from lease; insert into lease values (1, null, 'epoch', 0)")

const families: ReadonlyArray<Family> = [
  family(
    "a fenced lock with ioredis",
    {
      "releases any owner's lock": "mutualExclusion",
      "increments the token after SET NX": "fencing",
      "sets a TTL in seconds": "progress",
    },
    (bug, options) =>
      checkLock(
        { lease: 2_000, store: flushed, client: (redis) => redisLock(redis, bug), token: (h) => h.token },
        options,
      ),
  ),
  family(
    "a lock with node-redis",
    { "compares the owner in the client": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        lease: 2_000,
        store: () => nodeRedis.flushDb().then(() => nodeRedis),
        client: (redis) => ({
          async tryAcquire() {
            const owner = crypto.randomUUID()
            return await redis.set("job", owner, { NX: true, PX: 2_000 }) && owner
          },
          release: async (owner: string) =>
            bug
              ? await redis.get("job") === owner && redis.del("job")
              : redis.eval(RELEASE, { keys: ["job"], arguments: [owner] }),
        }),
      }, options),
  ),
  family(
    "a majority of three Redis servers",
    { "is content with one vote": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        lease: 2_000,
        store: () => Promise.all(servers.map(flushed)),
        client: (nodes) => {
          const release = (owner: string) =>
            Promise.allSettled(nodes.map((node) => node.eval(RELEASE, 1, "job", owner)))
          const tryAcquire = async () => {
            const owner = crypto.randomUUID()
            const votes = await Promise.all(
              nodes.map((node) => node.set("job", owner, "PX", 2_000, "NX").catch(() => null)),
            )
            return votes.filter(Boolean).length >= (bug ? 1 : 2) ? owner : release(owner).then(() => null)
          }
          return { tryAcquire, release }
        },
      }, options),
  ),
  family(
    "an election in Redis",
    { "takes a failed renewal for a success": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        lease: 2_000,
        store: flushed,
        client: (redis, id) => {
          let until = 0
          const campaign = async (start = Date.now()): Promise<void> => {
            if (await redis.eval(CAMPAIGN, 1, "leader", id).catch(() => bug && start < until)) until = start + 2_000
          }
          void campaign()
          setInterval(campaign, 500)
          return { isHeld: () => Date.now() < until }
        },
      }, options),
  ),
  family(
    "a lease row",
    { "checks the expiry in a separate statement": "mutualExclusion" },
    (bug, options) =>
      checkLock(
        { lease: 2_000, store: freeLease, client: (db) => leaseRow(db, bug), token: (row) => row.token },
        options,
      ),
  ),
  family("an advisory lock", { "is taken through pool.query": "mutualExclusion" }, (bug, options) =>
    checkLock({
      store: () => pool,
      client: (db) => ({
        async withLock(section) {
          const client = bug ? undefined : await db.connect()
          await (client ?? db).query("select pg_advisory_lock(1)")
          try {
            await section()
          } finally {
            await (client ?? db).query("select pg_advisory_unlock(1)")
            client?.release()
          }
        },
      }),
    }, options)),
  family("a version column", { "does not compare the version": "noLostUpdate" }, (bug, options) =>
    checkOptimisticLock({
      store: reset("delete from account; insert into account values (1, 0, 0)"),
      client: (db) => ({
        read: async () => Number((await db.query("select * from account")).rows[0].balance),
        async update(change) {
          const { balance, version } = (await db.query("select * from account")).rows[0]
          const update = `update account set balance = $1, version = $2 + 1 where ${bug ? "true" : "version = $2"}`
          return (await db.query(update, [change(Number(balance)), version])).rowCount === 1
        },
      }),
    }, options)),
  family("WATCH", { "shares its connection between callers": "noLostUpdate" }, (bug, options) =>
    checkOptimisticLock({
      store: flushed,
      sharedClient: bug !== undefined,
      client: (redis) => ({
        read: async () => Number(await redis.get("n")),
        async update(change) {
          await redis.watch("n")
          const value = change(Number(await redis.get("n")))
          return await redis.multi().set("n", value).exec() !== null
        },
      }),
    }, options)),
  family("a claim in Redis", {
    "lets the claim expire": "atMostOnce",
    "gives the retention in seconds to PX": "atMostOnce",
  }, (bug, options) =>
    checkIdempotency({
      retention: 86_400_000,
      store: () => flushed(),
      handler: (redis, charge) => async (key) => {
        const ttl = bug === "lets the claim expire" ? 20_000 : 86_400_000
        if (!await redis.set(key, "", "PX", ttl, "NX")) return await redis.get(key) || null
        const receipt = await charge(key)
        await redis.set(key, receipt, "PX", bug === "gives the retention in seconds to PX" ? 86_400 : 86_400_000)
        return receipt
      },
    }, options)),
  family("a key in the payment's transaction", {
    "claims the key before the transaction": "progress",
    "ignores a conflict": "atMostOnce",
  }, (bug, options) =>
    checkIdempotency({
      recovers: true,
      store: reset("delete from request; delete from payment"),
      receipts: async (db, key) =>
        (await db.query("select receipt from payment where key = $1", [key])).rows.map((row) => row.receipt),
      handler: (db) => (key) =>
        transaction(db, async (client) => {
          const claim = "insert into request values ($1) on conflict do nothing"
          const { rowCount } = await (bug === "claims the key before the transaction" ? db : client).query(claim, [key])
          if (rowCount === 1 || bug === "ignores a conflict") {
            await client.query("insert into payment values ($1, $2)", [key, crypto.randomUUID()])
          }
          return (await client.query("select receipt from payment where key = $1", [key])).rows[0]?.receipt
        }),
    }, options)),
]

describe.each(families)("$name", { timeout: 600_000 }, ({ bugs, check }) => {
  it("passes", async () => {
    const { report, warnings } = await check(undefined, { effort: all ? 1 : 0.2 })
    expect(report).toMatch(/^\w+ passed/)
    expect(warnings).toBeUndefined()
  })

  it.each(Object.entries(bugs))("if it %s, violates %s", async (bug, expected) => {
    const { property, replay } = await check(bug)
    expect(property).toBe(expected)
    expect((await check(bug, { replay: replay! })).property).toBe(expected)
  })
})

describe("a mistake without a consequence in the workloads", { timeout: 600_000 }, () => {
  const options = { effort: 0.1 }

  it.each([
    ["after a refusal", {}, "incomplete", ["leakedConnection"]],
    ["after a refusal", { keepsConnections: true }, "passed", undefined],
    ["never, as each client keeps one on purpose", {}, "passed", undefined],
  ])("if a connection leaks %s, with the remote %o, is %s", async (when, remote, expected, kinds) => {
    const { verdict, warnings } = await checkLock({
      remote,
      sharedClient: false,
      store: () => pool,
      client: (db) => {
        let kept: PoolClient | undefined
        return {
          async tryAcquire() {
            const client = when === "after a refusal" ? await db.connect() : kept ??= await db.connect()
            return (await client.query("select pg_try_advisory_lock(1) ok")).rows[0].ok === true && client
          },
          async release(client: PoolClient) {
            await client.query("select pg_advisory_unlock(1)")
            if (client !== kept) client.release()
          },
        }
      },
    }, options)
    expect([verdict, warnings?.map(({ kind }) => kind)]).toEqual([expected, kinds])
  })

  it("violates noLeakedSession if a transaction is sent through pool.query", async () => {
    const { property } = await checkIdempotency({
      store: reset("delete from request"),
      handler: (db, charge) => async (key) => {
        if ((await db.query("insert into request values ($1) on conflict do nothing", [key])).rowCount === 1) {
          await db.query("update request set receipt = $2 where key = $1", [key, await charge(key)])
        }
        const { rows } = await db.query("select receipt from request where key = $1", [key])
        if (key === "new") { for (const statement of ["begin", "commit"]) await db.query(statement) }
        return rows[0].receipt
      },
    }, options)
    expect(property).toBe("noLeakedSession")
  })

  it("is only a warning if an advisory lock is taken through a pool of one connection that callers do not share", async () => {
    const single = used.adopt(new Pool({ ...pool.options, max: 1, idleTimeoutMillis: 0 }), (open) => open.end())
    const client = (db: Pool) => ({
      acquire: () => db.query("select pg_advisory_lock(1)"),
      release: () => db.query("select pg_advisory_unlock(1)"),
    })
    expect((await checkLock({ store: () => single, client }, options)).report)
      .toMatch(/is incomplete[^]*add sharedClient: false[^]*mutualExclusion is violated/)
    expect(await checkLock({ sharedClient: false, store: () => single, client }, options))
      .toMatchObject({ verdict: "passed", warnings: [{ kind: "leakedSession" }] })
  })

  it("violates noUncaughtError if a script or statement is malformed", async () => {
    const inLua = await checkLock({
      lease: 2_000,
      store: flushed,
      client: (redis) => ({
        ...redisLock(redis),
        release: ({ owner }) => redis.eval(`${RELEASE} return null`, 1, "job", owner),
      }),
    }, options)
    expect(inLua.property).toBe("noUncaughtError")
    expect(inLua.warnings).toMatchObject([{ message: expect.stringContaining("nonexistent global variable") }])
    const inSql = await checkLock({
      lease: 2_000,
      store: freeLease,
      client: (db) => ({ ...leaseRow(db), release: (row) => leaseRow(db).release(row).then(() => db.query("selec")) }),
    }, options)
    expect(inSql.property).toBe("noUncaughtError")
    expect(inSql.warnings).toContainEqual(expect.objectContaining({ target: "the implementation" }))
  })
})

describe("a correct lock is not blamed", { timeout: 600_000 }, () => {
  it("for a server that is not reset, in the first run or a later one", async () => {
    await flushed()
    const check = () => checkLock({ lease: 2_000, store: () => servers[0]!, client: (redis) => redisLock(redis) })
    await expect(check()).rejects.toThrow(/State survives between executions[^]*reset the server/)
    await expect(check()).rejects.toThrow(/has data from an earlier execution[^]*reset the server/)
  })

  it("for a clock that stays real", async () => {
    await pool.query("create function real_now() returns timestamptz as 'select clock_timestamp()' language sql")
    const client = (db: Pool) => leaseRow(db, undefined, "real_now()")
    expect(
      await checkLock(
        { lease: 2_000, store: freeLease, client, remote: { virtualTime: false } },
        { without: ["pause"] },
      ),
    )
      .toMatchObject({ verdict: "incomplete", report: expect.stringContaining("real_now") })
  })
})
