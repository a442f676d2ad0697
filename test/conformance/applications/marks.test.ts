/**
 * A connection of any client writes only once the mark was seen on it, in every phase of a simulation or a kit.
 *
 * @module
 */
import { drizzle } from "drizzle-orm/node-postgres"
import { Redis } from "ioredis"
import knex from "knex"
import { execFileSync } from "node:child_process"
import { once } from "node:events"
import { chmodSync, mkdtempDisposableSync } from "node:fs"
import { type AddressInfo, connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { buffer } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { Client, Pool } from "pg"
import postgres from "postgres"
import { createClient } from "redis"
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest"
import { checkLock } from "../../../model-check/conformance/index.ts"
import { type Scenario, simulate, type World } from "../../../model-check/simulation/index.ts"
import { LIMITS, listening } from "../postgres/database.ts"
import { poolerOf, postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"

type Work = () => PromiseLike<unknown>

const used = new AsyncDisposableStack()
const ports = { postgres: 0, pooler: 0, redis: 0 }
/** The test's own connections. The database `dev` of PostgreSQL, and database 0 of Redis, have no mark. */
const admins: Record<string, Client> = {}
let keys: Redis

const urlOf = (database: string, port = ports.postgres): string => `postgres://postgres@127.0.0.1:${port}/${database}`

const closing = <A>(client: A, close: (client: A) => unknown): A => {
  onTestFinished(async () => void await close(client))
  return client
}

const poolOf = (database: string, port?: number, options: object = {}): Pool =>
  closing(
    listening(new Pool({ connectionString: urlOf(database, port), idleTimeoutMillis: 0, ...options })),
    (pool) => pool.end(),
  )

const sqlOf = (database: string, port?: number, options: object = {}): postgres.Sql =>
  closing(postgres(urlOf(database, port), { max: 1, ...options }), (sql) => sql.end())

const ioredisOf = (db: number, options: object = {}): Redis =>
  closing(new Redis({ port: ports.redis, host: "127.0.0.1", db, ...options }), (redis) => redis.disconnect())

const nodeRedisOf = (database: number, RESP: 2 | 3 = 3) =>
  closing(createClient({ url: `redis://127.0.0.1:${ports.redis}/${database}`, RESP }), (redis) => redis.destroy())
    .connect()

beforeAll(async () => {
  const server = used.use(await postgresServer())
  const { path: cwd } = used.use(mkdtempDisposableSync(join(tmpdir(), "certificate-")))
  const request =
    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test -keyout key -out cert"
  execFileSync("openssl", request.split(" "), { cwd, stdio: "ignore" })
  for (const path of [cwd, join(cwd, "key")]) chmodSync(path, 0o755)
  const tls = ["client_tls_sslmode = require", `client_tls_key_file = ${cwd}/key`, `client_tls_cert_file = ${cwd}/cert`]
  ports.postgres = server.port
  ports.pooler = used.use(await poolerOf(server, "pool_mode = transaction", ...tls)).port
  ports.redis = used.use(await redisServer({ marks: [1, 2] })).port
  keys = used.adopt(new Redis(ports.redis, "127.0.0.1"), (redis) => redis.disconnect())
  for (const database of ["postgres", "dev"]) {
    const client = admins[database] = used.adopt(new Client(urlOf(database)), (own) => own.end())
    await client.connect()
    await client.query(
      "create table item (id int); create function purge() returns void as 'delete from item' language sql",
    )
    if (database === "postgres") await client.query("create database dev")
  }
})
afterAll(() => used.disposeAsync())

const seed = async (): Promise<void> => {
  for (const client of Object.values(admins)) await client.query("delete from item; insert into item values (1)")
  await keys.flushall()
  await keys.pipeline().select(1).set("item", 1).select(0).set("item", 1).exec()
}
beforeEach(seed)

const rowsIn = async (database: string): Promise<number | null> => (await admins[database].query("table item")).rowCount

const keysIn = async (database: number): Promise<unknown> =>
  (await keys.pipeline().select(database).dbsize().select(0).exec())![1][1]

const idle = (world: World): void => world.process("a", () => {})

const inSetup = (work: Work): Scenario => async (world) => (await work(), idle(world))

const behindRemote = (work: Work): Scenario => (world) => {
  const store = world.remote("store", async () => void await work())
  world.process("a", () => store())
}

const assertRefused = async (
  result: Promise<unknown>,
  message = "which is not marked as disposable",
): Promise<void> => {
  await expect(result).rejects.toMatchObject({ reason: "invalid", message: expect.stringContaining(message) })
  expect([await rowsIn("dev"), await keysIn(0)]).toEqual([1, 1])
}

const assertPasses = async (scenario: Scenario): Promise<void> =>
  expect((await simulate(scenario, LIMITS)).report).toMatch(/^holds/)

const CLEAR = "delete from item"
const TLS = { ssl: { rejectUnauthorized: false } }

/** Each creates a client, and returns a function that empties the table through it. */
const SQL_CLIENTS: Record<string, (database: string) => Work | Promise<Work>> = {
  "a pool of pg": (database) => Pool.prototype.query.bind(poolOf(database), CLEAR) as Work,
  "a statement that pg has prepared earlier": async (database) => {
    const pool = poolOf(database)
    const clear = (id: number) => pool.query({ name: "clear", text: `${CLEAR} where id = $1`, values: [id] })
    await clear(0)
    return () => clear(1)
  },
  "the queue of a client that is still connecting": (database) => {
    const client = closing(new Client(urlOf(database)), (own) => own.end())
    void client.connect()
    return () => Promise.all(["select 1", CLEAR, CLEAR].map((text) => client.query(text)))
  },
  Knex: async (database) => {
    const db = closing(knex({ client: "pg", connection: urlOf(database) }), (own) => own.destroy())
    await db.raw("select 1")
    return () => db.transaction((tx) => tx("item").where({ id: 1 }).delete(), { isolationLevel: "serializable" })
  },
  Drizzle: (database) => {
    const db = drizzle(poolOf(database))
    return () => db.transaction((tx) => tx.execute(CLEAR))
  },
  "a pipeline of postgres.js": async (database) => {
    const sql = sqlOf(database)
    await sql`select 1`
    return async () => {
      const [[{ text }]] = await Promise.all([
        sql`select repeat('x', 200000) as text`.catch(() => []),
        sql`delete from item where id = ${1}`,
      ])
      expect(text).toHaveLength(200_000)
    }
  },
  "pg with TLS, through a pooler": (database) =>
    Pool.prototype.query.bind(poolOf(database, ports.pooler, TLS), CLEAR) as Work,
  "postgres.js with TLS, through a pooler": (database) => {
    const sql = sqlOf(database, ports.pooler, { ...TLS, prepare: false })
    return () => sql.begin((tx) => tx`delete from item where id = ${1}`)
  },
}

/** Each returns a function that removes the key. */
const REDIS_CLIENTS: Record<string, (database: number) => Work | Promise<Work>> = {
  "the queue of ioredis, while it is connecting": (database) => {
    const redis = ioredisOf(database)
    return () => redis.flushdb()
  },
  "a pipeline of ioredis": async (database) => {
    const redis = ioredisOf(database)
    await redis.ping()
    return async () => {
      const text = "x".repeat(200_000)
      const [echo, replies] = await Promise.all([
        redis.echo(text),
        redis.pipeline().echo("a").del("item").echo("b").exec(),
      ])
      expect([echo === text, replies![0][1], replies![2][1]]).toEqual([true, "a", "b"])
    }
  },
  "a script of node-redis": async (database) => {
    const redis = await nodeRedisOf(database, 2)
    return () => redis.eval("redis.call('del', KEYS[1])", { keys: ["item"] })
  },
  "a transaction of node-redis": async (database) => {
    const redis = await nodeRedisOf(database)
    return () => redis.multi().del(Buffer.from("item")).exec()
  },
  "SELECT after a write to a marked database": async (database) => {
    const redis = ioredisOf(2)
    return () => redis.pipeline().select(2).set("other", 1).select(database).del("item").exec()
  },
  "SELECT in a transaction": async (database) => {
    const redis = ioredisOf(2)
    return () => redis.multi().select(database).del("item").select(2).exec()
  },
}

describe("a setup writes only to a marked database", () => {
  it.each(Object.entries(SQL_CLIENTS))("with %s", async (_, create) => {
    await assertRefused(simulate(inSetup(await create("dev")), LIMITS), "in the database dev, which is not marked")
    await assertPasses(inSetup(await create("postgres")))
    expect(await rowsIn("postgres")).toBe(0)
  })

  it.each(Object.entries(REDIS_CLIENTS))("with %s", async (_, create) => {
    await assertRefused(simulate(inSetup(await create(0)), LIMITS), "database 0 of Redis, which is not marked")
    await assertPasses(inSetup(await create(1)))
    expect(await keysIn(1)).toBe(0)
  })
})

it.each(["a pool of pg", "Knex", "Drizzle"])("a remote writes only to a marked database, with %s", async (name) => {
  await assertRefused(simulate(behindRemote(await SQL_CLIENTS[name]("dev")), LIMITS))
  await assertPasses(behindRemote(await SQL_CLIENTS[name]("postgres")))
  expect(await rowsIn("postgres")).toBe(0)
})

describe("a write is refused", () => {
  it("in a teardown, even if that ignores the error", () => {
    const pool = poolOf("dev")
    return assertRefused(simulate((world) => (world.teardown(() => pool.query(CLEAR).catch(() => {})), idle(world))))
  })

  it("in a teardown whose client has logged in to a declared server", () =>
    assertRefused(simulate(async (world) => {
      world.server(urlOf("postgres"))
      const client = new Client(urlOf("dev"))
      await client.connect()
      world.teardown(() => client.query(CLEAR).finally(() => client.end()))
      idle(world)
    }, LIMITS)))

  it("in the store of a kit", () => {
    const redis = ioredisOf(0)
    const client = () => ({ tryAcquire: async () => true, release: async () => {} })
    return assertRefused(checkLock<any, unknown>({ store: () => redis.del("item").then(() => redis), client }))
  })

  it("in a setup that tries again after the simulation has ended, but not in the test", async () => {
    const [pool, ended, retried] = [poolOf("dev"), Promise.withResolvers<void>(), Promise.withResolvers<unknown>()]
    const retry = () => ended.promise.then(() => pool.query(CLEAR)).catch((error) => error).then(retried.resolve)
    await assertRefused(simulate(inSetup(() => pool.query(CLEAR).catch(retry)), LIMITS))
    ended.resolve()
    expect(String(await retried.promise)).toContain("not marked as disposable")
    expect((await pool.query(CLEAR)).rowCount).toBe(1)
  })

  it.each([
    "select purge()",
    `select count(*), "purge"() from item`,
    "with gone as (delete from item returning id) table gone",
    "select 1; truncate item",
    "explain analyze delete from item",
    "do 'begin delete from item; end'",
    "select * into copied from item",
  ])("if it is %s", (text) => {
    const pool = poolOf("dev")
    return assertRefused(simulate(inSetup(() => pool.query(text)), LIMITS))
  })

  it("if it drops an unmarked database from a marked one", () => {
    const pool = poolOf("postgres")
    const drop = () => pool.query(CLEAR).then(() => pool.query("drop database dev with (force)"))
    return assertRefused(simulate(inSetup(drop), LIMITS), "drop database would reach the database dev")
  })

  it.each([["FLUSHALL"], ["SWAPDB", "1", "0"], ["COPY", "item", "new", "DB", "0"], ["FUNCTION", "FLUSH"]])(
    "if %s would leave a marked database",
    async (name, ...args) => {
      const redis = ioredisOf(1)
      await redis.ping()
      return assertRefused(simulate(behindRemote(() => redis.call(name, ...args)), LIMITS), "can reach database 0")
    },
  )
})

describe("a simulation may", () => {
  it("read an unmarked database, also with a prepared statement", async () => {
    const [sql, pool, redis] = [sqlOf("dev"), poolOf("dev"), await nodeRedisOf(0)]
    const count = async (): Promise<number> =>
      (await sql`select count(*)::int from item where id in (${1})`)[0]["count"]
    await count()
    await assertPasses(inSetup(async () => {
      const { rowCount } = await drizzle(pool).transaction((tx) => tx.execute("table item"))
      expect([await count(), rowCount, await redis.get("item")]).toEqual([1, 1, "1"])
    }))
  })

  it("create, mark and drop a database from an unmarked one", async () => {
    const pool = poolOf("dev")
    const texts = ["drop database if exists own", "create database own", "comment on database own is 'disposable'"]
    await assertPasses(inSetup(async () => {
      for (const text of [...texts, texts[0]]) await pool.query(text)
    }))
    expect((await pool.query("select from pg_database where datname = 'own'")).rowCount).toBe(0)
  })

  it("flush a server whose unmarked databases are empty", async () => {
    const redis = ioredisOf(1)
    await keys.flushdb()
    await assertPasses(inSetup(() => redis.flushall()))
    expect(await keysIn(1)).toBe(0)
  })

  it("put a client behind a remote while it is connecting", async () => {
    const client = closing(new Client(urlOf("postgres")), (own) => own.end())
    void client.connect()
    await assertPasses((world) => {
      const db = world.remote<Pick<Client, "query">>("db", client, { methods: ["query"], volatile: true })
      world.process("a", () => db.query(CLEAR))
    })
    const redis = ioredisOf(1)
    await assertPasses((world) => {
      const cache = world.remote("cache", redis)
      world.process("a", () => cache.set("item", 2))
    })
    expect([await rowsIn("postgres"), await redis.get("item")]).toEqual([0, "2"])
  })

  it("connect a pool before it declares another", async () => {
    const [other, pool] = [poolOf("dev", ports.postgres, { idleTimeoutMillis: 10_000 }), poolOf("postgres")]
    await assertPasses(async (world) => {
      await other.query("table item")
      world.postgres(pool)
      world.process("a", () => pool.query(CLEAR))
    })
    expect(await rowsIn("postgres")).toBe(0)
  })

  it("connect at a future date, but write then only with the mark", async () => {
    const sweeping = (pool: Pool): Scenario => (world) => {
      const sweep = world.remote("store", async (now: number) => void await pool.query(`${CLEAR} where id < ${now}`))
      world.process("a", () => sleep(3_600_000).then(() => sweep(Date.now())))
    }
    await assertRefused(simulate(sweeping(poolOf("dev")), LIMITS))
    await assertPasses(sweeping(poolOf("postgres")))
    expect(await rowsIn("postgres")).toBe(0)
  })

  it.each([
    ["a message of MongoDB that starts like a query", [Buffer.concat([Buffer.of(81, 0, 0, 0, 80), Buffer.alloc(76)])]],
    ["an upload of commands", ["PUT /backup HTTP/1.1\r\n\r\n", "*1\r\n$8\r\nFLUSHALL\r\n"]],
  ])("send %s unchanged, and a server may reply with an array", async (_, chunks) => {
    const reply = "*1\r\n$4\r\nitem\r\n"
    let received: unknown
    await using server = createServer({ allowHalfOpen: true }, (socket) => {
      const parts: Array<Buffer> = []
      socket.write(reply)
      socket.on("data", (part: Buffer) => parts.push(part)).on(
        "end",
        () => (received = Buffer.concat(parts), socket.end()),
      )
    })
    await once(server.listen(0, "127.0.0.1"), "listening")
    await assertPasses(inSetup(async () => {
      const socket = connect((server.address() as AddressInfo).port, "127.0.0.1")
      await once(socket, "connect")
      for (const chunk of chunks) socket.write(chunk)
      expect(String(await buffer(socket.end()))).toBe(reply)
    }))
    expect(received).toEqual(Buffer.concat(chunks.map((chunk) => Buffer.from(chunk))))
  })
})
