/**
 * The option `reset` of one test file erases the seed of another that shares its database, so that one must not pass.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { execFile } from "node:child_process"
import { once } from "node:events"
import { promisify } from "node:util"
import { Client } from "pg"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"
import { LIMITS } from "./database.ts"
import { outcomeInTurn } from "./searching-program.ts"

const used = new AsyncDisposableStack()
const SIMULATION = import.meta.resolve("../../../model-check/simulation/index.ts")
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
  const program = `import { simulate } from "${SIMULATION}"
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

/** A test file that runs `before`, then lets this one reset both databases, and then searches. */
const outcomesOfFile = async (before: string): Promise<string> => {
  const shared = Object.values(urls).map(({ shared: url }) => url)
  const program = `import { createClient } from "@redis/client"
    import { execFileSync } from "node:child_process"
    import { once } from "node:events"
    import pg from "pg"
    import { simulate } from "${SIMULATION}"
    const [sqlUrl, redisUrl] = process.argv.slice(1)
    const [sql, redis] = [await new pg.Client(sqlUrl).connect(), await createClient({ url: redisUrl }).connect()]
    await ${before}
    console.log("ready")
    await once(process.stdin.resume(), "end")
    for (const [url, reset] of [[sqlUrl, true], [redisUrl, true], [sqlUrl, false], [redisUrl, false]]) {
      const isSql = url === sqlUrl
      const result = simulate(async (world) => {
        world.server(url, { reset })
        await (isSql ? sql.query("create temp table seed (); drop table seed") : redis.set("stock", "1"))
        world.process("a", () => (isSql ? new pg.Client(url) : createClient({ url })).connect()
          .then((client) => isSql ? client.query("select 1") : client.get("stock")))
      }, ${JSON.stringify(LIMITS)})
      console.log(await result.then(({ verdict }) => verdict, ({ message }) => message.split(" ", 1)[0]))
    }
    process.exit()`
  const file = promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, ...shared], {
    cwd: import.meta.dirname,
  })
  await Promise.race([once(file.child.stdout!, "data"), file])
  for (const url of shared) await outcomeInTurn(simulate(reading(url, true), LIMITS))
  file.child.stdin!.end()
  return (await file).stdout.trim().split("\n").slice(1).join()
}

it("a file that seeds only in its setups passes wherever searches take turns", async () => {
  expect(await outcomesOfFile(`Promise.all([sql.query("select 1"), redis.ping()])`)).toBe("holds,holds,holds,Another")
})

it.each([`redis.set("stock", "1")`, `execFileSync(process.execPath, ["--version"])`])(
  "a file that may have seeded with %s does not pass",
  async (seed) => expect(await outcomesOfFile(seed)).toBe("Another,Another,Another,Another"),
)
