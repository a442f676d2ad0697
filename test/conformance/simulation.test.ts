/**
 * Simulation of transactions on a real PostgreSQL.
 *
 * @module
 */
import assert from "node:assert"
import { Client } from "pg"
import { afterAll, beforeAll, expect, it } from "vitest"
import { type Scenario, simulate, waitsForLock } from "../../model-check/simulation/index.ts"
import { postgresServer } from "./servers/postgres.ts"

const used = new AsyncDisposableStack()
let monitor: Client
let clients: Array<Client>
beforeAll(async () => {
  // The simulation is to see a deadlock before the server breaks it, however slow the machine is.
  const { port } = used.use(await postgresServer({ settings: { deadlock_timeout: "10min" } }))
  ;[monitor, ...clients] = await Array.fromAsync([0, 1, 2], async () => {
    const client = new Client({ host: "127.0.0.1", port, user: "postgres" })
    await client.connect()
    return used.adopt(client, () => client.end())
  }) as [Client, Client, Client]
  await monitor.query("create table account (id int primary key, balance int)")
})
afterAll(() => used.disposeAsync())

type Transaction = (db: Client, id: number) => Promise<unknown>

/** Two clients each run a transaction, and retry it after a serialization failure. */
const transactions = (level: string, body: Transaction, total: number): Scenario => async (world) => {
  // The previous execution may have ended inside a transaction, or in a deadlock.
  await monitor.query("select pg_cancel_backend(pid) from pg_stat_activity where wait_event_type = 'Lock'")
  await Promise.all(clients.map((client) => client.query("rollback")))
  await monitor.query("delete from account; insert into account values (0, 50), (1, 50)")
  clients.forEach((client, id) => {
    const db = world.remote("db", client, { methods: ["query"], blocked: waitsForLock(client, monitor) })
    world.process("ab"[id], async () => {
      for (;;) {
        try {
          await db.query(`begin isolation level ${level}`)
          await body(db, id)
          return await db.query("commit")
        } catch (error) {
          if (Object(error).code !== "40001") throw error
          await db.query("rollback")
          // Without a pause, the retry could conflict with the same open transaction indefinitely.
          await new Promise((resolve) => setTimeout(resolve, 10 + id))
        }
      }
    })
  })
  return async () => assert.equal((await monitor.query("select sum(balance)::int from account")).rows[0].sum, total)
}

const withdraw = (lock: string): Transaction => async (db) => {
  const { rows: [{ balance }] } = await db.query(`select balance from account where id = 0 ${lock}`)
  await db.query("update account set balance = $1 where id = 0", [balance - 10])
}

/** Each takes 80 from its own account if both together cover it. */
const overdraw: Transaction = async (db, id) => {
  const { rows: [{ sum }] } = await db.query("select sum(balance)::int from account")
  if (sum >= 80) await db.query("update account set balance = balance - 80 where id = $1", [id])
}

const transfer: Transaction = async (db, id) => {
  await db.query("update account set balance = balance - 10 where id = $1", [id])
  await db.query("update account set balance = balance + 10 where id = $1", [1 - id])
}

it.each<[string, string, Transaction, number, RegExp]>([
  ["a lost update", "read committed", withdraw(""), 80, /90 == 80/],
  ["no lost update", "serializable", withdraw(""), 80, /^holds/],
  ["no lost update with a row lock", "read committed", withdraw("for update"), 80, /^holds.*\(29 executions/],
  ["write skew", "repeatable read", overdraw, 20, /-60 == 20/],
  ["no write skew", "serializable", overdraw, 20, /^holds/],
  ["a deadlock", "read committed", transfer, 100, /deadlock\n {2}a waits for db.query\('update.*\n {2}b waits for/],
])("simulation finds %s under %s", async (_, level, body, total, expected) => {
  const options = { isolated: true, maxSeconds: 500, stallSeconds: 100 }
  const { report } = await simulate(transactions(level, body, total), options)
  expect(report).toMatch(expected)
})
