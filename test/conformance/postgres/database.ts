/**
 * A PostgreSQL for the tests of one file.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { Pool, type PoolConfig } from "pg"
import { afterAll, beforeAll, vi } from "vitest"
import { program } from "../servers/debian.ts"
import { postgresServer } from "../servers/postgres.ts"

/** Real round trips are slow on a loaded machine. */
export const LIMITS = { maxSeconds: 500, stallSeconds: 100 }

/** Gives a pool the listeners without which a broken connection ends the program. */
export const listening = (pool: Pool): Pool =>
  pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}))

/** The URL of a pool that `usePostgres` has created. */
export const urlOf = ({ options: { port, user } }: Pool): string => `postgres://${user}@127.0.0.1:${port}/postgres`

/** The schema and the data of a database. Newer versions of `pg_dump` add a random key. */
export const dumpOf = async (url: string, ...options: ReadonlyArray<string>): Promise<string> => {
  const { env, path } = await program("usr/lib/postgresql/*/bin/pg_dump")
  return (await promisify(execFile)(path, [...options, url], { env })).stdout.replaceAll(/^\\(?:un)?restrict .*/gm, "")
}

/** Starts the server before the tests, and returns a function that creates pools for it. */
export const usePostgres = (schema: string): (options?: PoolConfig) => Pool => {
  const used = new AsyncDisposableStack()
  let address: PoolConfig
  const newPool = (options?: PoolConfig): Pool =>
    used.adopt(new Pool({ ...address, idleTimeoutMillis: 0, ...options }), (pool) => pool.end())
  beforeAll(async () => {
    const { port } = used.use(await postgresServer())
    address = { host: "127.0.0.1", port, user: "postgres", database: "postgres" }
    // A library may open a connection of its own, as Knex does to cancel a query.
    vi.stubEnv("PGHOST", "127.0.0.1").stubEnv("PGPORT", String(port))
    await newPool().query(schema)
  })
  afterAll(async () => {
    await used.disposeAsync()
    vi.unstubAllEnvs()
  })
  return newPool
}
