/**
 * A simulation changes nothing in a database of Redis that is not marked as disposable.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { execFileSync } from "node:child_process"
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest"
import { checkLock } from "../../../model-check/conformance/index.ts"
import { assertDisposable, type Scenario, simulate, type World } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { redisServer } from "../servers/redis.ts"

type Client = Awaited<ReturnType<typeof connect>>

const used = new AsyncDisposableStack()
let port: number
/** The test's own connections to database 0, which is not marked, and to the marked database 1. */
let dev: Client
let marked: Client

const urlOf = (database: number): string => `redis://127.0.0.1:${port}/${database}`
const connect = (database: number, RESP: 2 | 3 = 2) => createClient({ url: urlOf(database), RESP }).connect()

beforeAll(async () => {
  port = used.use(await redisServer({ marks: [1, 2] })).port
  dev = used.adopt(await connect(0), (client) => client.destroy())
  marked = used.adopt(await connect(1), (client) => client.destroy())
})
afterAll(() => used.disposeAsync())
beforeEach(async () => void await Promise.all([dev.flushAll(), dev.functionFlush(), dev.set("cart", "full")]))

const REFUSAL = "any data in database 0 of Redis, which is not marked as disposable"

const assertRefused = async (result: Promise<unknown>, message: string | RegExp = REFUSAL): Promise<void> => {
  await expect(result).rejects.toThrow(message)
  await expect(result).rejects.toMatchObject({ _tag: "SimulationError", reason: "invalid" })
  expect([await dev.keys("*"), await dev.get("cart")]).toEqual([["cart"], "full"])
}

describe("an unmarked database is rejected", () => {
  it.each<[string, (world: World) => unknown]>([
    ["world.server", (world) => world.server(urlOf(0))],
    ["world.server with reset", (world) => world.server(urlOf(0), { reset: true })],
    ["a second world.server", (world) => [1, 0].forEach((database) => world.server(urlOf(database)))],
    ["world.remote", (world) => world.remote("redis", dev)],
  ])("by %s, before the setup's own client can clear it", (_, declare) =>
    assertRefused(simulate(async (world) => {
      declare(world)
      await dev.flushDb()
      world.process("a", () => {})
    }, LIMITS)))

  it("by world.redis, before a child process can clear it", () => {
    const program = `require("node:net").connect(${port}, "127.0.0.1").end("FLUSHDB\\r\\n").resume()`
    return assertRefused(simulate((world) => {
      world.redis(dev)
      execFileSync(process.execPath, ["-e", program])
      world.process("a", () => {})
    }, LIMITS))
  })

  it("by world.remote with the setup's own client, although another declaration then restarts the setup", () =>
    assertRefused(simulate(async (world) => {
      const client = await connect(0)
      world.teardown(() => client.destroy())
      const redis = world.remote("cache", client)
      world.server(urlOf(1))
      world.process("a", () => redis.del("cart"))
    }, LIMITS)))

  it("by world.redis, before the setup's own client can clear it", async () => {
    const client = await connect(0)
    onTestFinished(() => client.destroy())
    await assertRefused(simulate(async (world) => {
      world.redis(client)
      await dev.flushDb()
      world.process("a", () => {})
    }, LIMITS))
  })

  it.each([false, true])("when a client selects it (reset: %s)", (reset) =>
    assertRefused(simulate((world) => {
      world.server(urlOf(1), { reset })
      world.process("a", async () => {
        const client = await connect(1)
        await client.select(0)
        await client.del("cart")
      })
    }, LIMITS)))

  it("by world.remote, if the setup has connected the client", () =>
    assertRefused(simulate(async (world) => {
      const client = await connect(0)
      const redis = world.remote("redis", client)
      world.teardown(() => client.destroy())
      world.process("a", () => redis.del("cart"))
    }, LIMITS)))

  it.each(["URL", "client"])("by a kit whose store is a %s", (kind) =>
    assertRefused(checkLock<any, unknown>({
      store: () => kind === "URL" ? urlOf(0) : dev,
      client: (store) => ({
        tryAcquire: async () => (kind === "URL" ? await connect(0) : store).del("cart"),
        release: async () => {},
      }),
    })))
})

it("the check of the marks closes the clients of an interrupted setup, but not a shared one", async () => {
  const created: Array<Client> = []
  const { verdict } = await simulate(async (world) => {
    world.redis(marked, { name: "shared" })
    for (const name of ["first", "second"]) {
      created.push(await connect(2))
      world.redis(created.at(-1)!, { name })
    }
    const own = created.slice(-2)
    world.teardown(() => Promise.all(own.map((client) => client.close())))
    world.process("a", () => marked.get("key"))
  }, LIMITS)
  expect([verdict, created.filter(({ isOpen }) => isOpen).length, marked.isOpen]).toEqual(["holds", 0, true])
})

it("the check of the marks closes no shared client of a setup that chooses among several", async () => {
  const pair = await Promise.all([connect(2), connect(2)])
  onTestFinished(() => pair.forEach((client) => client.destroy()))
  const { verdict } = await simulate((world) => {
    const clients = world.choose("servers", [1, 2]) === 1 ? [marked] : pair
    clients.forEach((client, at) => world.redis(client, { name: `redis${at}` }))
    world.process("a", () => clients[0].get("key"))
  }, LIMITS)
  expect([verdict, ...pair.map(({ isOpen }) => isOpen)]).toEqual(["holds", true, true])
})

describe("assertDisposable", () => {
  it("accepts a database only once it has the mark that the error gives", async () => {
    await assertDisposable(urlOf(1))
    const { message } = await assertDisposable(urlOf(5)).catch((error) => error)
    for (const tool of ["Docker Compose", "GitHub Actions", "Testcontainers"]) expect(message).toContain(`\n  ${tool}`)
    expect(message).toContain("redis-server --user disposable_5")
    await dev.sendCommand(/restarts: redis-cli (.*)/.exec(message)![1].split(" "))
    await assertDisposable(urlOf(5))
  })

  it("rejects a user who may not see the marks", async () => {
    await dev.sendCommand("ACL SETUSER guest on >secret ~* +@all -acl".split(" "))
    await assertRefused(assertDisposable(urlOf(1).replace("//", "//guest:secret@")), /ACL USERS.*hosted.*NOPERM/)
  })
})

const library = (body: string): string =>
  `#!lua name=shop\nredis.register_function("act", function(keys, args) ${body} end)`

describe.each<[string, (world: World) => Promise<Client>]>([
  ["world.server", (world) => (world.server(urlOf(1)), connect(1))],
  ["world.server, in version 3 of the protocol", (world) => (world.server(urlOf(1)), connect(1, 3))],
  ["world.redis", async (world) => world.redis(marked)],
])("from a marked database under %s", (_, open) => {
  const sending = (...commands: ReadonlyArray<Array<string>>): Scenario => async (world) => {
    const client = await open(world)
    await client.set("cart", "empty")
    world.process("a", () => Promise.all(commands.map((command) => client.sendCommand(command))))
  }

  it.each([
    ["FLUSHALL", ["FLUSHALL"]],
    ["MOVE", ["MOVE", "cart", "0"]],
    ["COPY", ["COPY", "cart", "cart", "REPLACE", "DB", "0"]],
    ["FUNCTION FLUSH", ["FUNCTION", "FLUSH"]],
    ["FLUSHALL", ["EVAL", "redis.call('flushall')", "0"]],
    ["SWAPDB", ["EVAL", "redis.call('swapdb', 1, 0)", "0"]],
    ["SELECT", ["EVAL", "redis.pcall('select', 0) redis.call('del', 'cart')", "0"]],
  ])(
    "rejects %s in %j",
    (name, command) =>
      assertRefused(simulate(sending(command), LIMITS), `${name} can reach database 0 of Redis, which is not marked`),
  )

  it.each([
    "redis.call('select', 0) redis.call('del', 'cart')",
    "redis.call(args[1])",
    "local send = redis.pcall send('flushall')",
  ])("rejects a function that runs %s", async (body) => {
    const [load, call] = [["FUNCTION", "LOAD", "REPLACE", library(body)], ["FCALL", "act", "0", "flushall"]]
    const refusal = "FCALL can reach database 0 of Redis"
    await assertRefused(simulate(sending(["MULTI"], load, call, ["EXEC"]), LIMITS), refusal)
    await dev.sendCommand(load)
    await assertRefused(simulate(sending(call), LIMITS), refusal)
  })

  it("allows the commands that stay among marked databases", async () => {
    await dev.functionLoad(library(`return redis.call("set", keys[1], 1)`))
    const commands = [["FCALL", "act", "1", "n"], ["COPY", "n", "n", "DB", "2", "REPLACE"]]
    expect((await simulate(sending(...commands), LIMITS)).violation).toBeUndefined()
    expect(await dev.info("keyspace")).toMatch(/db0:keys=1.*db1:keys=2.*db2:keys=1/s)
  })

  it("allows any command if no unmarked database has a key", async () => {
    await Promise.all([dev.flushDb(), dev.functionLoad(library("redis.call(args[1])"))])
    const commands = [["FCALL", "act", "0", "flushall"], ["FLUSHALL"]]
    expect((await simulate(sending(...commands), LIMITS)).violation).toBeUndefined()
    expect(await marked.dbSize()).toBe(0)
  })
})
