/**
 * The requests of a started application share one client of Redis.
 *
 * @module
 */
import { beforeAll, describe, expect, it, vi } from "vitest"
import type { FetchOptions, SimulationOptions } from "../../../model-check/simulation/index.ts"
import { useServers } from "../packages/seam/servers.ts"
import { application } from "./started-project.ts"

const { count, explore, real } = useServers()

beforeAll(() => void vi.stubEnv("REDIS_URL", real.redisUrl))

const CLIENTS = {
  ioredis: `import { Redis } from "ioredis"
const redis = new Redis(process.env.REDIS_URL)`,
  "node-redis": `import { createClient } from "@redis/client"
const redis = await createClient({ url: process.env.REDIS_URL }).connect()`,
}

/** Each customer sends one request, and repeats it after each crash. */
const visit = (
  url: URL,
  names: ReadonlyArray<string>,
  check: () => Promise<boolean>,
  options: SimulationOptions = { faults: { crash: 1 } },
  traits: FetchOptions = { stateless: true },
) =>
  explore(async (world) => {
    world.fetch(await world.start(url), traits)
    const post = (name: string): Promise<unknown> => fetch(`http://shop.test/${name}`).catch(() => post(name))
    for (const name of names) world.process(name, () => post(name), { reliable: true })
    return check
  }, { ...options.search === undefined && { isolated: true }, maxExecutions: 300, ...options })

const isOne = async (): Promise<boolean> => await real.keys.get("n") === "1"

describe.each(Object.entries(CLIENTS))("a crash of an application with %s", (_, client) => {
  it.each([true, false])("finds a retry that counts twice, and accepts its fix (stateless: %s)", async (stateless) => {
    const run = (handler: string, replay?: string) =>
      visit(application(client, handler), ["ann"], isOne, replay ? { replay } : undefined, { stateless })
    const { replay, report } = await run(`await redis.incr("n")`)
    expect(report).toMatch(
      /FAULT http.* crashes\n.*main.js starts again[^]*http \(ann #2\) → redis: INCR n[^]*returns false/i,
    )
    expect(await run(`await redis.incr("n")`, replay)).toMatchObject({ verdict: "violated", replay })
    expect((await run(`await redis.set("n", "1")`)).report).toMatch(/^holds.*crash: 1[^]*crash together/)
  })

  it("fails the concurrent requests too, so that none waits forever", async () => {
    const url = application(client, `await redis.set("n", "1")`)
    const result = await visit(url, ["ann", "bob"], isOne, {
      faults: { crash: 2 },
      search: "random",
      maxExecutions: 25,
    })
    expect(result).toMatchObject({ verdict: "incomplete", cut: 0, faults: { crash: expect.any(Number) } })
  })
})

it("runs the startup again, with its files and statements", async () => {
  const prelude = `${CLIENTS.ioredis}
await (await import("node:fs/promises")).readFile(import.meta.filename)
const pool = new (await import("pg")).Pool({ connectionString: process.env.DATABASE_URL })
await pool.query("update counter set n = n + 1")`
  const starts = new Set<number>()
  const url = application(prelude, `await redis.set("n", "1")`)
  const { verdict } = await visit(url, ["ann"], async () => (starts.add(await count()), isOne()))
  expect({ verdict, starts }).toEqual({ verdict: "holds", starts: new Set([1, 2]) })
})

it("reports a startup that fails after a crash", async () => {
  const prelude = `${CLIENTS.ioredis}\nif (!await redis.setnx("owner", "me")) throw new Error("already running")`
  const { report } = await visit(application(prelude, `await redis.set("n", "1")`), ["ann"], isOne)
  expect(report).toMatch(/^violated[^]*starts again[^]*already running/)
})

it("advises world.start for a shared client that no restart replaces", async () => {
  const search = explore(async (world) => {
    const redis = real.keys.duplicate()
    await redis.ping()
    world.fetch(async () => new Response(await redis.set("n", "1")), { stateless: true })
    world.process("ann", () => fetch("http://shop.test").catch(() => fetch("http://shop.test")))
  }, { faults: { crash: 1 }, maxExecutions: 100 })
  await expect(search).rejects.toThrow(
    "give it a client of its own, in the option restart of world.fetch and without stateless, or run the " +
      "application with world.start",
  )
})

it("names the request of each command that a client has written in one batch", async () => {
  const url = application(CLIENTS["node-redis"], `await redis.set("n", (await redis.get("n") ?? "") + url)`)
  const { report } = await visit(url, ["ann", "bob"], async () => await real.keys.strlen("n") === 8, {})
  expect(report.match(/immediate fires/g)!.length).toBeLessThan(4)
  for (const name of ["ann", "bob"]) {
    expect(report).toContain(`(${name}) → redis: GET n`)
    expect(report).toContain(`(${name}) → redis: SET n /${name}`)
    expect(report).toContain(`(${name}) ← redis: OK`)
  }
})

it("numbers a retry in its timers and in its calls of other services", async () => {
  const { report } = await explore((world) => {
    world.fetch(() => new Response(), { origin: "https://payments.test", reliable: true })
    world.fetch(async () => {
      await new Promise((resolve) => setTimeout(resolve, 5))
      return fetch("https://payments.test")
    }, { stateless: true })
    world.process("ann", () => fetch("http://shop.test").then(() => fetch("http://shop.test")))
    return () => false
  })
  expect(report).toMatch(/http \(ann\): timer[^]*http \(ann #2\): timer.*\n.*http \(ann #2\) → payments.test/)
})

it("cites the line of a handler's first command, and not that of a middleware which awaits the handler", async () => {
  const prelude = `${CLIENTS["node-redis"]}
const handler = async () => {
  await redis.incr("n")
}`
  const { report } = await visit(application(prelude, "await handler()"), ["ann"], async () => false, {})
  expect(report).toMatch(/INCR n .*main.js:5$/im)
})
