/**
 * `world.server(url, { reset: true })` on Redis.
 *
 * @module
 */
import { createClient } from "@redis/client"
import assert from "node:assert"
import { readFileSync, rmSync } from "node:fs"
import { dirname } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { outcomeInTurn, searchInProgram } from "../postgres/searching-program.ts"
import { redisServer } from "../servers/redis.ts"
import { forwarder } from "./forwarder.ts"

const used = new AsyncDisposableStack()
let url: string
let admin: Awaited<ReturnType<typeof connect>>
let before: unknown

const connect = (to = url) => createClient({ url: to, RESP: 2 }).connect()
const send = (command: string): Promise<any> => admin.sendCommand(command.split(" "))

const READS = ["GET n", "HGETALL hash", "PEXPIRETIME session", "XINFO GROUPS stream", "DBSIZE", "FUNCTION LIST"]
const state = (): Promise<unknown> => Promise.all(READS.map(send))

beforeAll(async () => {
  url = `redis://127.0.0.1:${used.use(await redisServer()).port}/2`
  admin = used.adopt(await connect(), (client) => client.destroy())
})
afterAll(() => used.disposeAsync())

beforeEach(async () => {
  const seeds = ["FLUSHALL", "SET n 0", "HSET hash a 1", "SET session s EX 3600", "XGROUP CREATE stream g $ MKSTREAM"]
  await Promise.all(seeds.map(send))
  await admin.set(Buffer.of(0, 255), Buffer.of(254, 0))
  before = await state()
})

const increments = (isAtomic: boolean, setup?: () => Promise<unknown>, to = url): Scenario => async (world) => {
  world.server(to, { reset: true })
  await setup?.()
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      const client = await connect()
      await (isAtomic ? client.incr("n") : client.set("n", Number(await client.get("n")) + 1))
    })
  }
  return async () => await send("GET n") === "2"
}

const OPTIONS = { ...LIMITS, isolated: true }

it("starts every execution with the same keys, and leaves them with their deadlines", async () => {
  const replies = new Set<string>()
  const setup = async () =>
    replies.add(String(await Promise.all(["DBSIZE", "PERSIST session", "DEL hash stream", "SETNX new 1"].map(send))))
  expect((await simulate(increments(false, setup), OPTIONS)).verdict).toBe("violated")
  expect((await simulate(increments(true, setup), OPTIONS)).verdict).toBe("holds")
  expect([...replies]).toEqual(["5,1,2,1"])
  expect(await state()).toEqual(before)
  expect(await admin.strLen(Buffer.of(0, 255))).toBe(2)
})

it.each([
  [true, /cannot copy and restore the keys of Redis: NOPERM[^\n]*$/],
  [false, /NOPERM.*had a violation/s],
])("fails if the last execution, whose check returns %s, cannot be undone", async (passes, error) => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue()
  onTestFinished(async () => {
    warn.mockRestore()
    await Promise.all(["ACL SETUSER default +restore", "FUNCTION FLUSH"].map(send))
  })
  const scenario: Scenario = async (world) => {
    await increments(true)(world)
    return () => send("ACL SETUSER default -restore").then(() => passes)
  }
  await expect(simulate(scenario, { ...OPTIONS, maxExecutions: 1 })).rejects.toThrow(error)
})

it("lets a key that was there before expire in virtual time, in every execution", async () => {
  const { executions, verdict } = await simulate((world) => {
    world.server(url, { reset: true })
    for (const name of ["a", "b"]) {
      world.process(name, async () => {
        const client = await connect()
        assert.equal(await client.get("session"), "s")
        await sleep(3_601_000)
        assert.equal(await client.get("session"), null)
      })
    }
  }, OPTIONS)
  expect([verdict, executions > 1]).toEqual(["holds", true])
  expect(await state()).toEqual(before)
})

it("leaves the databases alone that no simulated client uses", async () => {
  const other = used.adopt(await connect(url.replace(/2$/, "3")), (client) => client.destroy())
  const { executions } = await simulate(increments(true, () => other.incr("setups")), OPTIONS)
  expect(Number(await other.get("setups"))).toBeGreaterThanOrEqual(executions)
})

it("lets concurrent simulations take turns, of which the later ones cannot pass", async () => {
  const outcomes = await Promise.all([1, 2, 3].map(() => outcomeInTurn(simulate(increments(true), OPTIONS))))
  expect(outcomes.toSorted().join()).toMatch(/^(?:holds|shared),shared,shared$/)
  expect(await state()).toEqual(before)
})

it("does not deadlock with a simulation that declares the same databases in the opposite order", async () => {
  const other = url.replace(/2$/, "4")
  const outcomeOf = (first: string, second: string): Promise<string> =>
    outcomeInTurn(simulate((world) => {
      world.server(first, { reset: true })
      return increments(true, undefined, second)(world)
    }, OPTIONS))
  const outcomes = await Promise.all([outcomeOf(url, other), outcomeOf(other, url)])
  expect(outcomes.toSorted().join()).toMatch(/^(?:holds|shared),shared$/)
  expect(await state()).toEqual(before)
})

it("rejects a user who could not restore the keys, before any has changed", async () => {
  await send("ACL SETUSER guest on >secret ~* +@all -restore")
  await expect(simulate(increments(true, undefined, url.replace("//", "//guest:secret@")), OPTIONS))
    .rejects.toThrow(/cannot copy and restore the keys of Redis: NOPERM/)
  expect(await state()).toEqual(before)
})

it("restores the keys of a killed program, even after FLUSHALL, and saves those written since", async () => {
  await using program = await searchInProgram(url, { reset: true }, "FLUSHALL")
  await program.kill()
  expect(await send("DBSIZE")).toBe(0)
  await send("SET later precious")
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  expect((await simulate(increments(true), OPTIONS)).verdict).toBe("holds")
  expect(await state()).toEqual(before)
  const [, file] = /give (.*) to redis-cli/.exec(String(warn.mock.calls[0][0]))!
  expect(readFileSync(file, "latin1")).toMatch(/RESTORE.*later.*precious/s)
  rmSync(dirname(file), { recursive: true })
})

// Releases 0.12.0 to 0.18.0 write this format.
it.each([true, false])("restores the copy that an earlier release has left (marked: %s)", async (isMarked) => {
  const name = "touchstone_reset_2"
  const entries = `[["b2xk","AARrZXB0CgAiTAdJzs9beA==",-1,-1],["bg==","AMAACgCYQKd4+FADCA==",-1,-1]]`
  await admin.functionLoad(`#!lua name=${name}\nredis.register_function("${name}", function() end)\n-- ${entries}`)
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  if (!isMarked) await send("ACL DELUSER disposable_2")
  onTestFinished(() => send("ACL SETUSER disposable_2"))
  expect(await simulate(increments(true), OPTIONS).then(({ verdict }) => verdict, String))
    .toMatch(isMarked ? /^holds$/ : /not marked as disposable/)
  expect(await Promise.all(["DBSIZE", "MGET n old", "FUNCTION LIST"].map(send))).toEqual([2, ["0", "kept"], []])
  rmSync(dirname(/give (.*) to redis-cli/.exec(String(warn.mock.calls[0][0]))![1]), { recursive: true })
})

it("restores another database that a client selects, or moves a key to", async () => {
  const [selected, target] = [5, 6].map((number) => url.replace(/2$/, String(number)))
  const { verdict } = await simulate(async (world) => {
    world.server(url, { reset: true })
    await (await connect()).move("hash", 6)
    for (const name of ["a", "b"]) {
      world.process(name, async () => {
        const client = await connect(selected)
        await client.set("n", Number(await client.get("n")) + 1)
      })
    }
    return async () => Number(await (await connect(selected)).get("n")) >= 2
  }, OPTIONS)
  expect(verdict).toBe("violated")
  expect(await send("INFO keyspace")).not.toMatch(/db[56]/)
  expect(await state()).toEqual(before)
  await simulate((world) => {
    world.server(target)
    return increments(true, async () => (await connect(target)).set("stays", 1))(world)
  }, OPTIONS)
  expect(await send("INFO keyspace")).toMatch(/db6/)
})

it("does not reset database 0 for a client that only publishes there", async () => {
  const other = used.adopt(await connect(url.replace(/2$/, "0")), (client) => client.destroy())
  let setups = 0
  const setup = async () => {
    await (await connect(url.replace(/2$/, "0"))).publish("news", "hello")
    setups = await other.incr("setups")
  }
  await simulate(increments(true, setup), OPTIONS)
  expect([setups > 1, await other.get("setups")]).toEqual([true, String(setups)])
})

it("claims the database again after its connection has closed", async () => {
  const claims: Array<string | undefined> = []
  const setup = async (): Promise<void> => {
    const claim = /^id=(\d+) .* name=touchstone_reset_2 /m.exec(String(await send("CLIENT LIST")))?.[1]
    if (claims.push(claim) === 1) await send(`CLIENT KILL ID ${claim}`)
  }
  expect((await simulate(increments(true, setup), OPTIONS)).verdict).toBe("holds")
  expect(claims.length).toBeGreaterThan(1)
  expect(claims).not.toContain(undefined)
})

it("needs no FLUSHDB, and drops only the search indexes that an execution has created", async () => {
  // Debian's server has no search module, so its list of users stands in for the list of indexes.
  await using forwarded = await forwarder(url.replace(/2$/, "0"), {
    "*1\r\n$8\r\nFT._LIST": "*2\r\n$3\r\nACL\r\n$5\r\nUSERS",
    "*2\r\n$12\r\nFT.DROPINDEX": "*3\r\n$3\r\nACL\r\n$7\r\nDELUSER",
    "$7\r\nFLUSHDB": "$7\r\nUNKNOWN",
  })
  await send("ACL SETUSER older")
  const indexes = await send("ACL USERS")
  await simulate(async (world) => {
    world.server(forwarded.url, { reset: true })
    assert.deepEqual(await send("ACL USERS"), indexes)
    await send("ACL SETUSER newer")
    for (const name of ["a", "b"]) world.process(name, async () => (await connect(forwarded.url)).incr("n"))
  }, OPTIONS)
  expect(await send("ACL USERS")).toEqual(indexes)
})

it("lists the keys in the same order in every execution, however many an earlier one has written", async () => {
  const orders = new Set<string>()
  const setup = async () => {
    const client = await connect()
    orders.add(String([await client.keys("*"), (await client.scan("0", { COUNT: 100 })).keys]))
    await client.mSet(Array.from({ length: 40 }, (_, index): [string, string] => [`key${index}`, ""]))
  }
  expect((await simulate(increments(true, setup), OPTIONS)).verdict).toBe("holds")
  expect(orders.size).toBe(1)
})

it("gives SCAN the same pages in every execution, however many keys an earlier one has written", async () => {
  const pairs = (prefix: string, length: number) =>
    Array.from({ length }, (_, index): [string, string] => [`${prefix}${index}`, ""])
  await admin.mSet(pairs("cache", 20))
  const { verdict } = await simulate(async (world) => {
    world.server(url, { reset: true })
    const client = await connect()
    world.process("a", async () => {
      await Array.fromAsync(client.scanIterator())
      await client.mSet(pairs("key", 1_000))
    })
    world.process("b", async () => (await connect()).get("key0"))
  }, OPTIONS)
  expect(verdict).toBe("holds")
})
