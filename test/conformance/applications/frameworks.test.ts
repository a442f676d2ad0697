/**
 * Simulation of unmodified HTTP frameworks and client libraries.
 *
 * @module
 */
import { eq } from "drizzle-orm"
import { integer, pgTable } from "drizzle-orm/pg-core"
import { drizzle } from "drizzle-orm/pg-proxy"
import fastify from "fastify"
import { Hono } from "hono"
import { compress } from "hono/compress"
import ky from "ky"
import { createRequire } from "node:module"
import { setTimeout as sleep } from "node:timers/promises"
import { forkJoin, from, isObservable, lastValueFrom, switchMap } from "rxjs"
import { describe, expect, it } from "vitest"
import type { FetchHandler } from "../../../model-check/simulation/index.ts"
import { logsOf } from "../../model-check/simulation/outcomes.ts"

// Express has no types of its own.
const express = createRequire(import.meta.url)("express")

const URL = "http://shop.test/add"

type Add = (body: { amount: number }) => Promise<{ sum: number }>

describe.each<[string, (add: Add) => FetchHandler]>([
  ["Hono", (add) => new Hono().put("/add", async (context) => context.json(await add(await context.req.json())))],
  [
    "Express",
    (add) =>
      express().use(express.json()).put("/add", async ({ body }: any, response: any) => response.json(await add(body))),
  ],
  ["Fastify", (add) => fastify().put<{ Body: { amount: number } }>("/add", ({ body }) => add(body))],
])("%s", (_, create) => {
  const add = async (): Promise<number> => (await ky.put(URL, { json: { amount: 5 } }).json<{ sum: number }>()).sum

  it("loses an update between two requests, in an application that outlives the executions", async () => {
    let swap: (next?: number) => Promise<number>
    const application = create(async ({ amount }) => ({ sum: await swap(await swap() + amount) }))
    const logs = await logsOf({}, (world, log) => {
      let sum = 0
      swap = world.remote("db", async (next = sum) => sum = next)
      world.fetch(application)
      world.process("a", async () => log(Math.max(...await Promise.all([add(), add()]))))
    })
    expect(logs).toEqual(["10", "5"])
  })

  it("receives the retry of a lost request", async () => {
    const logs = await logsOf({ lost: 1 }, (world, log) => {
      let sum = 0
      world.fetch(create(async ({ amount }) => ({ sum: sum += amount })))
      world.process("a", () => add().then(log))
    })
    expect(logs).toEqual(["10", "5"])
  })

  it("keeps handling a request after the client times out", async () => {
    const logs = await logsOf({ late: 1 }, (world, log) => {
      world.fetch(create(async ({ amount }) => (await sleep(1), log(`added@${world.now}`), { sum: amount })))
      world.process("a", () => add().catch(({ name }) => log(name)))
    })
    expect(logs).toEqual(expect.arrayContaining(["TimeoutError", "TimeoutError added@60001", "added@1 TimeoutError"]))
  })

  it("has no route for another method", async () => {
    const logs = await logsOf({}, (world, log) => {
      world.fetch(create(async () => ({ sum: 0 })), { reliable: true })
      world.process("a", async () => log((await fetch(URL)).status))
    })
    expect(logs).toEqual(["404"])
  })
})

it("decodes the response of a compression middleware", async () => {
  const logs = await logsOf({}, (world, log) => {
    world.fetch(new Hono().use(compress()).get("/add", (context) => context.text("x".repeat(2_000))))
    world.process("a", async () => {
      const response = await fetch(URL)
      log([response.headers.get("content-encoding"), (await response.text()).length])
    })
  })
  expect(logs).toEqual(["gzip,2000"])
})

it.each([true, false])("never sends a Drizzle delete without its where clause (ordered: %s)", async (ordered) => {
  const account = pgTable("account", { id: integer() })
  const logs = await logsOf({ lost: 1, crash: 1 }, (world, log) => {
    const db = world.remote("db", drizzle(async (sql) => (log(sql), { rows: [] })), { ordered })
    world.process("a", async () => {
      const query = db.delete(account)
      await sleep(1)
      query.where(eq(account.id, 1))
      await query.catch(() => {})
    })
  })
  expect(logs).toEqual(["", `delete from "account" where "account"."id" = $1`])
})

it.each([
  ["async", async (value: number) => value + 1],
  ["not async", (value: number) => Promise.resolve(value + 1)],
])("gives RxJS the promise of a method that is %s", async (_, method) => {
  const logs = await logsOf({}, (world, log) => {
    const next = world.remote("db", method)
    world.process("a", async () => {
      log(await lastValueFrom(from(next(0)).pipe(switchMap((value) => forkJoin([next(value)])))))
      log(isObservable(next(0)))
    })
  })
  expect(logs).toEqual(["2 false"])
})
