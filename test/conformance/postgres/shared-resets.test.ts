/**
 * The option `reset` of one test file erases the seed of another that shares its database, so that one must not pass.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { Client } from "pg"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"
import { LIMITS } from "./database.ts"
import { outcomeInTurn } from "./searching-program.ts"

const used = new AsyncDisposableStack()
/** For each product, a database that another program has reset, and one that only this program uses. */
const urls: Record<string, { readonly shared: string; readonly own: string }> = {}

const read = async (url: string): Promise<unknown> => {
  if (url.startsWith("redis")) return (await createClient({ url }).connect()).get("stock")
  const client = new Client(url)
  await client.connect()
  return client.query("select 1")
}

const reading = (url: string, reset: boolean, passes = true): Scenario => (world) => {
  world.server(url, { reset })
  world.process("a", () => read(url))
  return () => passes
}

beforeAll(async () => {
  const postgres = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}`
  const redis = `redis://127.0.0.1:${used.use(await redisServer()).port}`
  urls["PostgreSQL"] = { shared: `${postgres}/postgres`, own: `${postgres}/own` }
  urls["Redis"] = { shared: `${redis}/0`, own: `${redis}/1` }
  const admin = used.adopt(new Client(`${postgres}/postgres`), (client) => client.end())
  await admin.connect()
  for (const text of ["create database own", "comment on database own is 'disposable'"]) await admin.query(text)
  const program = `import { simulate } from "${import.meta.resolve("../../../model-check/simulation/index.ts")}"
    await simulate((world) => {
      for (const url of process.argv.slice(1)) world.server(url, { reset: true })
      world.process("a", () => {})
    }, ${JSON.stringify(LIMITS)})`
  // The other file names the same servers differently.
  const shared = Object.values(urls).map(({ shared: url }) => url.replace("127.0.0.1", "localhost"))
  await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, ...shared])
})
afterAll(() => used.disposeAsync())

describe.each(["PostgreSQL", "Redis"])("after the search of another program on %s has ended", (product) => {
  it.each([true, false])("a search on that database does not pass (reset: %s)", async (reset) => {
    expect(await outcomeInTurn(simulate(reading(urls[product].shared, reset), LIMITS))).toBe("shared")
  })

  it("a violation stands, with a warning", async () => {
    const { verdict, warnings } = await simulate(reading(urls[product].shared, true, false), LIMITS)
    expect([verdict, warnings?.[0].kind]).toEqual(["violated", "concurrentReset"])
  })

  it("searches on another database pass, one after the other", async () => {
    const search = (): Promise<string> => outcomeInTurn(simulate(reading(urls[product].own, true), LIMITS))
    expect([await search(), await search()]).toEqual(["holds", "holds"])
  })
})
