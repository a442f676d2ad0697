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
import { searchInProgram } from "../postgres/searching-program.ts"
import { redisServer } from "../servers/redis.ts"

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

it("leaves other databases alone", async () => {
  const other = used.adopt(await connect(url.replace(/2$/, "3")), (client) => client.destroy())
  const { executions } = await simulate(increments(true, () => other.incr("setups")), OPTIONS)
  expect(Number(await other.get("setups"))).toBeGreaterThanOrEqual(executions)
})

it("lets concurrent simulations take turns", async () => {
  const results = await Promise.all([1, 2, 3].map(() => simulate(increments(true), OPTIONS)))
  expect(results.map(({ verdict }) => verdict)).toEqual(["holds", "holds", "holds"])
  expect(results.filter(({ warnings }) => warnings?.[0].kind === "concurrentReset").length).toBeGreaterThanOrEqual(2)
  expect(await state()).toEqual(before)
})

it("does not deadlock with a simulation that declares the same databases in the opposite order", async () => {
  const other = url.replace(/2$/, "4")
  const verdictOf = async (first: string, second: string): Promise<string> =>
    (await simulate((world) => {
      world.server(first, { reset: true })
      return increments(true, undefined, second)(world)
    }, OPTIONS)).verdict
  expect(await Promise.all([verdictOf(url, other), verdictOf(other, url)])).toEqual(["holds", "holds"])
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
