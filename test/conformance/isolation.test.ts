import { Client, DatabaseError } from "pg"
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest"
import {
  type IsolationLevel,
  judgeTransactions,
  type RecordedTransaction,
  type TransactionStep,
} from "../../model-check/oracle/index.ts"
import { seededRandom } from "../src/balance/seeded-random.ts"
import { postgresServer } from "./servers/postgres.ts"
import type { Server } from "./servers/server.ts"

type Level = "READ COMMITTED" | "REPEATABLE READ" | "SERIALIZABLE"

let postgres: Server
let sessions: ReadonlyArray<Client> = []
let history: Array<RecordedTransaction>
let clock = 0

beforeAll(async () => {
  postgres = await postgresServer()
  sessions = Array.from({ length: 4 }, () => new Client({ host: "127.0.0.1", port: postgres.port, user: "postgres" }))
  await Promise.all(sessions.map((session) => session.connect()))
})

afterAll(async () => {
  await Promise.all(sessions.map((session) => session.end()))
  await postgres[Symbol.asyncDispose]()
})

beforeEach(async () => {
  history = []
  await sessions[0]?.query(`
    DROP TABLE IF EXISTS registers, lists, bookings;
    CREATE TABLE bookings (minute integer PRIMARY KEY, guest text NOT NULL);
    CREATE TABLE registers (key text PRIMARY KEY, value integer, version integer NOT NULL DEFAULT 0);
    INSERT INTO registers (key) VALUES ('x'), ('y');
    CREATE TABLE lists (key text PRIMARY KEY, value integer[] NOT NULL DEFAULT '{}');
    INSERT INTO lists (key) VALUES ('x'), ('y'), ('z')`)
})

/** The optimistic version check failed: another transaction changed the row after it was read. */
class VersionConflict extends Error {}

/** Whether the transaction lost a conflict. SQLSTATE class 40 covers serialization failures and deadlocks. */
const isConflict = (error: unknown): boolean =>
  error instanceof VersionConflict || (error instanceof DatabaseError && error.code?.startsWith("40") === true)

/** Starts a transaction, which is recorded whether it commits or aborts. */
const begin = async (client: number, level: Level) => {
  const session = sessions[client]
  const steps: Array<TransactionStep> = []
  const invoked = clock++
  const record = (outcome: "Ok" | "Failed"): void =>
    void history.push({ process: `client ${client}`, steps, invoked, outcome: { _tag: outcome, at: clock++ } })
  await session.query(`BEGIN ISOLATION LEVEL ${level}`)
  return {
    session,
    steps,
    /** Runs the remaining work and commits. Returns false if the transaction lost a conflict. */
    end: async (work: () => Promise<void>): Promise<boolean> => {
      try {
        await work()
        await session.query("COMMIT")
        record("Ok")
        return true
      } catch (error) {
        await session.query("ROLLBACK")
        record("Failed")
        if (!isConflict(error)) throw error
        return false
      }
    },
  }
}

/** A transaction that reads all of `reads`, then writes the key `writes`. */
interface Plan {
  readonly reads: ReadonlyArray<string>
  readonly writes: string
}

/**
 * Runs the reads of a plan, and returns a function that writes and commits.
 *
 * @returns what does the second half.
 */
const read = async (client: number, level: Level, { reads, writes }: Plan, checksVersion: boolean) => {
  const { end, session, steps } = await begin(client, level)
  const versions = new Map<string, number>()
  for (const key of reads) {
    const { rows: [row] } = await session.query("SELECT value, version FROM registers WHERE key = $1", [key])
    versions.set(key, row.version)
    steps.push({ _tag: "Read", key, value: row.value })
  }
  return () =>
    end(async () => {
      const value = clock++
      steps.push({ _tag: "Write", key: writes, value })
      const { rowCount } = await session.query(
        `UPDATE registers SET value = $1, version = version + 1 WHERE key = $2 ${
          checksVersion ? "AND version = $3" : ""
        }`,
        [value, writes, ...checksVersion ? [versions.get(writes)] : []],
      )
      if (rowCount === 0) throw new VersionConflict()
    })
}

const LOST_UPDATE: ReadonlyArray<Plan> = [{ reads: ["x"], writes: "x" }, { reads: ["x"], writes: "x" }]
const WRITE_SKEW: ReadonlyArray<Plan> = [{ reads: ["x", "y"], writes: "x" }, { reads: ["x", "y"], writes: "y" }]

test.each<[Level, "" | " and a version column", string, ReadonlyArray<Plan>, ReadonlyArray<string>]>([
  ["READ COMMITTED", "", "lost update", LOST_UPDATE, ["lost update"]],
  ["READ COMMITTED", " and a version column", "lost update", LOST_UPDATE, []],
  ["REPEATABLE READ", "", "lost update", LOST_UPDATE, []],
  ["READ COMMITTED", " and a version column", "write skew", WRITE_SKEW, ["write skew"]],
  ["REPEATABLE READ", "", "write skew", WRITE_SKEW, ["write skew"]],
  ["SERIALIZABLE", "", "lost update", LOST_UPDATE, []],
  ["SERIALIZABLE", "", "write skew", WRITE_SKEW, []],
])("%s%s: reports a provoked %s exactly if it occurs", async (level, guard, _, plans, anomalies) => {
  // All transactions read before any writes. Aborted ones are retried.
  const halves = []
  for (const [client, plan] of plans.entries()) halves.push(await read(client, level, plan, guard !== ""))
  for (const [client, plan] of plans.entries()) {
    let write = halves[client]
    while (!await write()) write = await read(client, level, plan, guard !== "")
  }
  const verdict = judgeTransactions("serializable", history)
  expect(verdict.verdict === "inconsistent" ? verdict.anomalies.map(({ name }) => name) : []).toEqual(anomalies)
  expect(history.filter(({ outcome }) => outcome._tag === "Ok")).toHaveLength(plans.length)
})

/** Looks for bookings within one hour, and returns a function that books a minute of it if there were none. */
const look = async (client: number, level: Level) => {
  const { end, session, steps } = await begin(client, level)
  const [from, to, minute, guest] = [60, 120, 90 + 15 * client, `guest ${client}`]
  const { rows: entries } = await session.query(
    "SELECT minute::text AS key, guest AS value FROM bookings WHERE minute >= $1 AND minute < $2",
    [from, to],
  )
  steps.push({ _tag: "ReadRange", from, to, entries })
  return () =>
    end(async () => {
      if (entries.length > 0) return
      steps.push({ _tag: "Write", key: String(minute), value: guest })
      await session.query("INSERT INTO bookings VALUES ($1, $2)", [minute, guest])
    })
}

test.each<[Level, ReadonlyArray<string>, number]>([
  ["REPEATABLE READ", ["write skew"], 2],
  ["SERIALIZABLE", [], 1],
])("%s: reports two bookings of one free hour exactly if both are made", async (level, anomalies, made) => {
  for (const [client, first] of [await look(0, level), await look(1, level)].entries()) {
    let book = first
    while (!await book()) book = await look(client, level)
  }
  expect((await sessions[0].query("SELECT * FROM bookings")).rowCount).toBe(made)
  const verdict = judgeTransactions("serializable", history)
  expect(verdict.verdict === "inconsistent" ? verdict.anomalies.map(({ name }) => name) : []).toEqual(anomalies)
  expect(judgeTransactions("snapshot-isolation", history).verdict).toBe("consistent")
})

test.each<[Level, IsolationLevel]>([
  ["READ COMMITTED", "read-committed"],
  ["REPEATABLE READ", "snapshot-isolation"],
  ["SERIALIZABLE", "serializable"],
])("PostgreSQL provides the guarantees of %s under a random workload", async (level, guarantee) => {
  const nextRandom = seededRandom(42)
  const work = async (client: number): Promise<void> => {
    for (let transaction = 0; transaction < 50; transaction++) {
      const { end, session, steps } = await begin(client, level)
      await end(async () => {
        for (let step = 0; step < 3; step++) {
          const key = "xyz"[Math.floor(3 * nextRandom())]
          if (nextRandom() < 0.5) {
            const value = clock++
            steps.push({ _tag: "Append", key, value })
            await session.query("UPDATE lists SET value = value || $1::integer WHERE key = $2", [value, key])
          } else {
            const { rows: [row] } = await session.query("SELECT value FROM lists WHERE key = $1", [key])
            steps.push({ _tag: "ReadList", key, values: row.value })
          }
        }
      })
    }
  }
  await Promise.all(sessions.map((_, client) => work(client)))
  expect(judgeTransactions(guarantee, history)).toMatchObject({ verdict: "consistent" })
  expect(history.filter(({ outcome }) => outcome._tag === "Ok").length).toBeGreaterThan(10)
})
