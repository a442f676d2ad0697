/**
 * `world.postgres` on a real PostgreSQL, directly and under three query builders.
 *
 * @module
 */
import { eq } from "drizzle-orm"
import { drizzle } from "drizzle-orm/node-postgres"
import { integer, pgTable } from "drizzle-orm/pg-core"
import knex from "knex"
import { Kysely, PostgresDialect, sql } from "kysely"
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import { Client, DatabaseError, Pool, type PoolClient, type PoolConfig, Query } from "pg"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { type Scenario, simulate, type SimulationOptions } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"

const used = new AsyncDisposableStack()
let address: PoolConfig
let pool: Pool
const newPool = (options?: PoolConfig) => used.adopt(new Pool({ ...address, ...options }), (own) => own.end())
beforeAll(async () => {
  address = { host: "127.0.0.1", port: used.use(await postgresServer()).port, user: "postgres" }
  pool = newPool().on("error", () => {}).on("connect", (client) => client.on("error", () => {}))
  await pool.query("create table account (id int primary key, balance int)")
})
afterAll(() => used.disposeAsync())

const RESET = "delete from account; insert into account values (0, 50), (1, 50)"
const LIMITS = { maxSeconds: 500, stallSeconds: 100 }

/** Runs the processes on two accounts of 50, and collects the final balances. */
const explore = async (bodies: Array<() => unknown>, options: SimulationOptions = {}, own = pool) => {
  const outcomes = new Set<string>()
  const result = await simulate(async (world) => {
    await world.postgres(own).query(RESET)
    bodies.forEach((body, index) => world.process("abc"[index]!, body))
    return async () => {
      const { rows } = await own.query("select balance from account order by id")
      outcomes.add(rows.map(({ balance }) => balance).join())
    }
  }, { isolated: true, ...LIMITS, ...options })
  return { ...result, outcomes: [...outcomes].toSorted() }
}

const transaction = async (body: (client: PoolClient) => Promise<unknown>, own = pool) => {
  const client = await own.connect()
  try {
    await client.query("begin")
    await body(client)
    await client.query("commit")
  } catch (error) {
    await client.query("rollback")
    throw error
  } finally {
    client.release()
  }
}

const add = (client: Pool | PoolClient, id: number, amount: number) =>
  client.query("update account set balance = balance + $2 where id = $1", [id, amount])
const transfer = (from: number, amount: number) => () =>
  transaction((client) => add(client, from, -amount).then(() => add(client, 1 - from, amount)))

const account = pgTable("account", { id: integer().primaryKey(), balance: integer().notNull() })

/** Each creates its client once, as a module would. */
const WITHDRAWALS = {
  pg: (locks: boolean) => () =>
    transaction(async (client) => {
      const { rows } = await client.query(`select balance from account where id = 0 ${locks ? "for update" : ""}`)
      await client.query("update account set balance = $1 where id = 0", [rows[0].balance - 10])
    }),
  Drizzle: (locks: boolean) => {
    const db = drizzle(pool)
    return () =>
      db.transaction(async (tx) => {
        const query = tx.select().from(account).where(eq(account.id, 0))
        const [row] = await (locks ? query.for("update") : query)
        await tx.update(account).set({ balance: row!.balance - 10 }).where(eq(account.id, 0))
      })
  },
  Kysely: (locks: boolean) => {
    const db = new Kysely<{ account: { id: number; balance: number } }>({ dialect: new PostgresDialect({ pool }) })
    return () =>
      db.transaction().execute(async (tx) => {
        const query = tx.selectFrom("account").selectAll().where("id", "=", 0)
        const { balance } = await (locks ? query.forUpdate() : query).executeTakeFirstOrThrow()
        await tx.updateTable("account").set({ balance: balance - 10 }).where("id", "=", 0).execute()
      })
  },
  Knex: (locks: boolean) => {
    const db = knex({ client: "pg", connectionPool: pool })
    return () =>
      db.transaction(async (tx) => {
        const query = tx("account").where({ id: 0 }).first()
        const { balance } = await (locks ? query.forUpdate() : query)
        await tx("account").where({ id: 0 }).update({ balance: balance - 10 })
      })
  },
}

describe.each(Object.entries(WITHDRAWALS))("two withdrawals with %s", (_, withdrawal) => {
  it("can lose an update", async () => {
    const withdraw = withdrawal(false)
    expect(await explore([withdraw, withdraw])).toMatchObject({ verdict: "holds", outcomes: ["30,50", "40,50"] })
  })

  it("lose none with a row lock", async () => {
    const withdraw = withdrawal(true)
    expect(await explore([withdraw, withdraw])).toMatchObject({ verdict: "holds", outcomes: ["30,50"] })
  })
})

it("finds a lost update under isolated, and needs few executions for its repair", async () => {
  const withdraw = async (lock: string) => {
    const client = await pool.connect()
    await client.query("begin")
    const { rows } = await client.query(`select balance from wallet ${lock}`)
    await client.query("update wallet set balance = $1", [rows[0].balance - 10])
    await client.query("commit")
    client.release()
  }
  const withdrawals = (lock = ""): Scenario => async (world) => {
    world.postgres(pool)
    await pool.query("delete from wallet; insert into wallet values (100)")
    for (const name of ["a", "b"]) world.process(name, () => withdraw(lock))
    return async () => (await pool.query("select balance from wallet")).rows[0].balance === 80
  }
  await pool.query("create table wallet (balance int)")
  const options = { isolated: true, ...LIMITS }
  expect((await simulate(withdrawals(), options)).violation?.kind).toBe("check")
  const { executions, verdict } = await simulate(withdrawals("for update"), options)
  expect(verdict).toBe("holds")
  expect(executions).toBeLessThanOrEqual(30)
})

it("queues three transactions on one row", async () => {
  const withdraw = WITHDRAWALS.pg(true)
  const { outcomes, violation } = await explore([withdraw, withdraw, withdraw], { maxExecutions: 300 })
  expect({ outcomes, violation }).toEqual({ outcomes: ["20,50"], violation: undefined })
})

it("rolls back the transaction of a crashed process, and frees its locks", async () => {
  expect(await explore([transfer(0, 10), () => add(pool, 0, 1)], { faults: { crash: 1 } }))
    .toMatchObject({ verdict: "holds", outcomes: ["40,60", "41,60", "51,50"] })
})

it("frees the advisory locks of a crashed process", async () => {
  const locked = async () => {
    const client = await pool.connect()
    await client.query("select pg_advisory_lock(1)")
    await add(client, 0, 1)
    await client.query("select pg_advisory_unlock(1)")
    client.release()
  }
  expect(await explore([locked, locked], { faults: { crash: 1 } }))
    .toMatchObject({ verdict: "holds", outcomes: ["51,50", "52,50"] })
})

it("breaks the connection of a lost message, so a retry transfers twice only if the commit's reply is lost", async () => {
  expect(await explore([() => transfer(0, 10)().catch(transfer(0, 10))], { faults: { lost: 1 } }))
    .toMatchObject({ verdict: "holds", outcomes: ["30,70", "40,60"] })
})

// Each expectation was observed in plain Node, by resetting the socket during the statement.
it.each<[string, (own: Pool) => Promise<unknown>, boolean]>([
  ["pool.query", (own) => own.query("select 1"), false],
  ["a query of Drizzle", (own) => drizzle(own).execute("select 1"), false],
  ["a transaction of Drizzle", (own) => drizzle(own).transaction((tx) => tx.execute("select 1")), true],
  ["Kysely", (own) => sql`select 1`.execute(new Kysely({ dialect: new PostgresDialect({ pool: own }) })), true],
  ["Knex", (own) => knex({ client: "pg", connectionPool: own }).raw("select 1"), true],
])("needs an error listener on the client only where pg does: %s", async (_, query, needsListener) => {
  const violationOf = async (own: Pool) =>
    (await explore([() => query(own).catch(() => {})], { faults: { lost: 1 } }, own)).violation?.message
  const unhandled = await violationOf(newPool().on("error", () => {}))
  expect(unhandled?.includes("checked-out client")).toBe(needsListener || undefined)
  expect(await violationOf(pool)).toBeUndefined()
})

it("aborts either transaction of a deadlock with PostgreSQL's error", async () => {
  const givingUp = (body: () => Promise<void>) => () =>
    body().catch((error) => assert(error instanceof DatabaseError && error.code === "40P01"))
  expect(await explore([givingUp(transfer(0, 10)), givingUp(transfer(1, 1))]))
    .toMatchObject({ verdict: "holds", outcomes: ["40,60", "41,59", "51,49"] })
})

it("shows statements with their source lines, and leaves no transaction open after a violation", async () => {
  const { report } = await explore([transfer(0, 10), transfer(1, 1)])
  expect(report).toMatch(/a → postgres: update account .* \[ 0, -10 \] +\S*postgres\.test\.ts:\d+/)
  expect(report).toMatch(/throws.*deadlock detected/)
  const open = "select from pg_stat_activity where state like 'idle in transaction%'"
  expect((await pool.query(open)).rowCount).toBe(0)
})

it("finds the deadlock of a transaction that queries its own exhausted pool", async () => {
  const small = newPool({ max: 1 })
  const { violation } = await explore([() => transaction(() => add(small, 0, 1), small)], {}, small)
  expect(violation?.kind).toBe("deadlock")
})

it("times queries out in virtual time, although they may take effect", async () => {
  const impatient = newPool({ query_timeout: 30_000 })
  const retrying = () => add(impatient, 0, 1).catch(() => add(impatient, 0, 1))
  expect(await explore([retrying], { faults: { late: 1 } }, impatient))
    .toMatchObject({ verdict: "holds", outcomes: ["51,50", "52,50"] })
})

it("mentions statement atomicity in the report only if statements could overlap", async () => {
  const increment = () => add(pool, 0, 1)
  expect((await explore([increment, increment])).report).toContain("A statement of postgres is atomic")
  expect((await explore([() => increment().then(increment)])).report).toMatch(/^holds(?![^]*A statement)/)
})

it("counts connections per process, and across all surviving processes in the final check", async () => {
  const own = newPool({ max: 1 })
  const counts = () => [own.totalCount, own.idleCount, own.waitingCount].join()
  const sums = new Set<string>()
  const { report } = await simulate(async (world) => {
    await world.postgres(own).query(RESET)
    world.process("leaky", async () => {
      await (await own.connect()).query("select 1")
      void own.connect()
      assert.equal(counts(), "1,0,1")
    })
    return () => sums.add(counts())
  }, { ...LIMITS, faults: { crash: 1 } })
  expect(report).toMatch(/^holds/)
  expect([...sums, counts()]).toEqual(["2,1,1", "1,1,0", "0,0,0"])
})

it.each([{ idleTimeoutMillis: 1_000 }, { maxLifetimeSeconds: 1 }])("expires a connection: %j", async (options) => {
  const own = newPool({ ...options, max: 1 })
  const keepsLock = async (delay: number) => {
    await own.query("select pg_advisory_lock($1)", [delay])
    await sleep(delay)
    return (await own.query("select pg_advisory_unlock($1) as held", [delay])).rows[0].held
  }
  const body = async () => assert.deepEqual([await keepsLock(999), await keepsLock(1_001)], [true, false])
  expect((await explore([body], {}, own)).report).toMatch(/^holds/)
})

it.each<[Array<string>, PoolConfig, string]>([
  [["set local lock_timeout = '1min'", "lock account"], {}, "55P03 after 60000"],
  [["set local lock_timeout to '70s'; lock account"], {}, "55P03 after 70000"],
  [["lock account"], { statement_timeout: 50_000, lock_timeout: 60_000 }, "57014 after 50000"],
  [["lock account"], { lock_timeout: 200_000 }, "locked after 99999"],
  [["set lock_timeout = 0", "lock account"], { lock_timeout: 60_000 }, "locked after 99999"],
])("ends a lock wait in virtual time: %j, %j", async (statements, options, expected) => {
  const own = newPool(options)
  const holder = () => transaction((client) => client.query("lock account").then(() => sleep(100_000)), own)
  const waiter = async () => {
    await sleep(1)
    const start = Date.now()
    const outcome = await transaction(async (client) => {
      for (const statement of statements) await client.query(statement)
    }, own).then(() => "locked", ({ code }) => code)
    assert.equal(`${outcome} after ${Date.now() - start}`, expected)
  }
  expect((await explore([holder, waiter], { faults: { late: 0 } }, own)).report).toMatch(/^holds/)
})

it("ends a cycle of lock waits by a timeout that is shorter than deadlock_timeout", async () => {
  const crossing = async () => {
    const clients = [await pool.connect(), await pool.connect()]
    for (const [id, client] of clients.entries()) {
      await client.query(`begin; set local lock_timeout = 999; select from account where id = ${id} for update`)
    }
    await Promise.all(clients.map((client, id) => add(client, 1 - id, 1)))
  }
  expect((await explore([crossing])).violation?.error).toMatchObject({ code: "55P03" })
})

it("reports a timeout that expires on the server's real clock", async () => {
  const slow = () => pool.query("set local statement_timeout = 1; select pg_sleep(60)").catch(() => {})
  expect((await explore([slow])).report).toContain("expired on the server's clock")
})

it("gives a single process the results that pg gives", async () => {
  const own = newPool({ onConnect: (client) => client.query("set application_name = 'mine'") })
  const program = async () => {
    const client = await own.connect()
    client.setTypeParser(20, BigInt)
    const results = [
      await client.query("select current_setting('application_name'), 1::int8, '\\x01'::bytea, $1::json", [{ a: 1 }]),
      await client.query({ name: "twice", text: "select 2 * $1::int", values: [1], rowMode: "array" }),
      await client.query({ name: "twice", values: [2] } as never),
      await new Promise((resolve) => own.query("select 1; select 2", (_, result) => resolve(result))),
      await own.query("select 1 / 0").catch(({ code, message }) => ({ rows: [code, message] })),
    ]
    await client.query("select now(), now()::text, gen_random_uuid()")
    client.release()
    return results.flat().map((result) => Object(result).rows)
  }
  const expected = await program()
  const same = async () => assert.deepStrictEqual(await program(), expected)
  expect((await explore([same, () => add(own, 0, 1)], { maxExecutions: 5 }, own)).report)
    .toMatch(/^incomplete: no violation in 5 executions/)
})

it("accepts a scenario that uses the pool before world.postgres, and in its teardown", async () => {
  const own = newPool()
  const { report } = await simulate(async (world) => {
    await own.query(RESET)
    world.postgres(own)
    world.teardown(() => own.query(RESET))
    for (const name of ["a", "b"]) world.process(name, () => add(own, 0, 1))
  }, LIMITS)
  expect(report).toMatch(/^holds/)
})

it("rejects a scenario that does not reset its data", async () => {
  await expect(simulate((world) => {
    world.postgres(pool)
    const increment = () => pool.query("update account set balance = balance + 1 returning balance")
    for (const name of ["a", "b"]) world.process(name, increment)
  }, LIMITS)).rejects.toMatchObject({ reason: "unrepeatable" })
})

it.each<[string, () => Promise<unknown>, RegExp]>([
  ["LISTEN", () => explore([() => pool.query("listen jobs")]), /cannot simulate LISTEN/],
  ["a cursor", () => explore([() => transaction(async (client) => client.query(new Query("select 1")))]), /a cursor/],
  ["a Client", () => explore([], {}, new Client(address) as never), /needs a Pool of the package pg/],
  ["a missing database", () => explore([], {}, newPool({ database: "none" })), /cannot connect.*"none" does not/],
])("rejects %s", async (_, run, message) => {
  await expect(run()).rejects.toThrow(message)
})
