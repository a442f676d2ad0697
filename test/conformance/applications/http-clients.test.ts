/**
 * Unmodified HTTP clients against simulated origins. Each origin is that of a real server on 127.0.0.1, which must see
 * no connection.
 *
 * @module
 */
import axios from "axios"
import fastify from "fastify"
import got from "got"
import { Hono } from "hono"
import nodeFetch from "node-fetch"
import assert from "node:assert"
import { createRequire } from "node:module"
import { setTimeout as sleep } from "node:timers/promises"
import { Stripe } from "stripe"
import { Client, request } from "undici"
import { afterAll, describe, expect, it } from "vitest"
import { type FetchHandler, simulate } from "../../../model-check/simulation/index.ts"
import { listening } from "../../model-check/simulation/loopback.ts"
import { logsOf } from "../../model-check/simulation/outcomes.ts"

// Express has no types of its own.
const [express4, express5] = ["express4", "express"].map((name) => createRequire(import.meta.url)(name))

const bank = await listening()
const shop = await listening()
const { host, origin, port } = bank
afterAll(async () => {
  for (const server of [bank, shop]) await server[Symbol.asyncDispose]()
  assert.deepEqual([bank.seen.connections, shop.seen.connections], [0, 0])
})

const stripe = (maxNetworkRetries: number, timeout = 80_000): Stripe =>
  new Stripe("sk_test_simulated", { host, port, protocol: "http", maxNetworkRetries, timeout, telemetry: false })

describe.each<[string, (timeout: number) => Promise<unknown>]>([
  ["axios", async (timeout) => (await axios.post(origin, {}, { proxy: false, timeout })).data.id],
  ["Stripe", async (timeout) => (await stripe(0, timeout).charges.create({ amount: 1 })).id],
  ["got", async (timeout) => (await got.post(origin, { timeout: { request: timeout } }).json<any>()).id],
  ["node-fetch", async (timeout) => {
    const response = await nodeFetch(origin, { method: "POST", body: "a", signal: AbortSignal.timeout(timeout) })
    return Object(await response.json()).id
  }],
])("%s", (name, charge) => {
  it("charges twice from a handler that checks before it acts", async () => {
    const logs = await logsOf({}, (world, log) => {
      let isPaid = false
      world.fetch(() => (log("charge"), Response.json({ id: "ch" })), { origin })
      world.fetch(async () => Response.json(isPaid ||= await charge(1_000) === "ch"), { origin: shop.origin })
      for (const client of "ab") world.process(client, () => fetch(shop.origin))
    })
    expect(logs).toEqual(["charge", "charge charge"])
  })

  it("sees a lost request or response", async () => {
    const logs = await logsOf({ lost: 1 }, (world, log) => {
      world.fetch(() => (log("charge"), Response.json({ id: "ch" })), { origin })
      world.process("a", () => charge(1_000).then(log, ({ code }) => log(code)))
    })
    // Stripe retries a reset once, whatever its options say.
    const expected = name === "Stripe" ? ["charge charge ch"] : ["ECONNRESET", "charge ECONNRESET"]
    expect(logs).toEqual([...expected, "charge ch"].toSorted())
  })

  it("times out in virtual time", async () => {
    const logs = await logsOf({}, (world, log) => {
      world.fetch(() => sleep(3_600_000, Response.json({})), { origin })
      // got defers its timeout by a millisecond.
      world.process("a", () => charge(60_000).catch(() => log(Math.round(world.now / 1_000))))
    })
    expect(logs).toEqual(["60"])
  })
})

it("keeps Stripe's idempotency key across its retries", async () => {
  const logs = await logsOf({ lost: 2 }, (world, log) => {
    const keys: Array<unknown> = []
    world.fetch(({ headers }) => Response.json({ id: keys.push(headers.get("idempotency-key")) }), { origin })
    world.process("a", async () => log([(await stripe(2).charges.create({ amount: 1 })).id, new Set(keys).size]))
  })
  expect(logs).toEqual(["1,1", "2,1", "3,1"])
})

it.each<[string, () => Promise<unknown>]>([
  ["global dispatcher", () => request(origin)],
  ["own client", () => new Client(origin).request({ method: "DELETE", path: "/" })],
])("refuses undici's %s in a handler, also if the default handler has that origin", async (_, send) => {
  for (const options of [{ origin }, {}]) {
    await expect(simulate((world) => {
      world.fetch(() => new Response(), options)
      world.fetch(() => send().then(() => new Response()), { origin: shop.origin })
      world.process("a", () => fetch(shop.origin))
    })).rejects.toMatchObject({ reason: "escaped", message: expect.stringContaining("bypasses the handler") })
  }
})

const error = new RangeError("no such order")
const fail = (): never => {
  throw error
}
const hiding = (_: unknown, __: unknown, response: any, ___: unknown): unknown => response.status(500).end()

it.each<[string, () => FetchHandler]>([
  ["Express 4", () => express4().set("env", "test").get("/", fail)],
  ["Express 5", () => express5().set("env", "test").get("/", fail)],
  ["the error middleware of Express 4", () => express4().get("/", fail).use(hiding)],
  ["the error middleware of Express 5", () => express5().get("/", fail).use(hiding)],
  ["Fastify", () => fastify().get("/", fail)],
  ["Hono", () => new Hono().get("/", fail).onError((_, context) => context.text("", 500))],
])("names the error of a route that always fails, although %s catches it", async (_, create) => {
  const { warnings } = await simulate((world) => {
    world.fetch(create(), { origin })
    world.process("a", () => fetch(origin))
  })
  expect(warnings).toMatchObject([{ kind: "alwaysFails", error }])
})

it("keeps simulating Express 4 after next(error)", async () => {
  const application = express4().set("env", "test")
    .get("/refused", (_: unknown, __: unknown, next: Function) => next({ status: 409 }))
    .get("/slow", (_: unknown, response: any) => setTimeout(() => response.end(), 3_600_000))
  const logs = await logsOf({}, (world, log) => {
    world.fetch(application, { origin })
    world.process("a", async () => {
      for (const path of ["refused", "slow"]) log((await fetch(`${origin}/${path}`)).status)
    })
  })
  expect(logs).toEqual(["409 200"])
})
