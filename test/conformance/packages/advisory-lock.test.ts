import advisoryLock from "advisory-lock"
import { Client } from "pg"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { postgresServer } from "../servers/postgres.ts"
import type { Server } from "../servers/server.ts"
import { startOwner } from "./owner-process.ts"

let server: Server
/** The test's own connection. */
let postgres: Client
const urlOf = (user: string): string => `postgres://${user}@127.0.0.1:${server.port}/postgres`
beforeAll(async () => {
  server = await postgresServer()
  postgres = new Client({ connectionString: urlOf("postgres") })
  await postgres.connect()
})
afterAll(async () => {
  await postgres.end()
  await server[Symbol.asyncDispose]()
})

describe("advisory-lock", () => {
  it("has no callable default export in an ES module, contrary to its README", () => {
    expect(typeof advisoryLock).toBe("object")
    expect(typeof advisoryLock.default).toBe("function")
  })

  it("crashes the process with an unhandled error when PostgreSQL terminates the holder's connection", async () => {
    using owner = await startOwner(`
      import advisoryLock from "advisory-lock"
      const mutex = advisoryLock.default(${JSON.stringify(urlOf("postgres"))})("some-lock-name")
      try {
        await mutex.withLock(async () => {
          console.log("working")
          await new Promise((resolve) => setTimeout(resolve, 60_000))
        })
      } catch {
        console.log("told")
      }`)
    await postgres.query("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'")
    const { errors, said, status } = await owner.end
    expect([said, status]).toEqual(["working\n", 1])
    expect(errors).toContain("Unhandled 'error' event")
  })

  it("uses one connection per waiter, and fails at the connection limit", async () => {
    await postgres.query("CREATE ROLE app LOGIN CONNECTION LIMIT 2")
    const mutex = advisoryLock.default(urlOf("app"))("some-lock-name")
    const unlock = await mutex.lock()
    const waiting = mutex.lock()
    await expect.poll(async () => {
      const { rowCount } = await postgres.query("SELECT FROM pg_stat_activity WHERE usename = 'app'")
      return rowCount
    }, { timeout: 60_000 }).toBe(2)
    await expect(mutex.lock()).rejects.toThrow("too many connections")
    await unlock()
    await (await waiting)()
  })
})
