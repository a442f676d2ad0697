/**
 * An unmodified service on a real PostgreSQL.
 *
 * @module
 */
import assert from "node:assert"
import { devNull } from "node:os"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { type Scenario, simulate, type SimulationOptions } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"

const used = new AsyncDisposableStack()
let shop: typeof import("./shop.ts")
beforeAll(async () => {
  vi.stubEnv("DATABASE_URL", `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}`)
  vi.stubEnv("LOG_FILE", devNull)
  shop = used.adopt(await import("./shop.ts"), ({ pool }) => pool.end())
  vi.unstubAllEnvs()
  await shop.pool.query(`
    create table stock (id int primary key, units int);
    create table orders (id int primary key, cents int, paid boolean, created timestamp default now())`)
})
afterAll(() => used.disposeAsync())

const paying = (version: string, customers: number): Scenario => async (world) => {
  await world.postgres(shop.pool).query("delete from orders; insert into orders values (1, 500, false)")
  const charges = new Set<unknown>()
  const send = world.fetch(shop.app.fetch, { origin: "https://shop.example", stateless: customers > 1 })
  world.fetch((request: Request) => {
    charges.add(request.headers.get("idempotency-key") ?? request)
    return Response.json({})
  }, { origin: "https://payments.example" })
  for (const name of ["a", "b"].slice(0, customers)) {
    world.process(name, () => send(`https://shop.example/${version}/orders/1/pay`, { method: "POST" }))
  }
  return () => assert.equal(charges.size, 1)
}

const reserving = (version: string): Scenario => async (world) => {
  await world.postgres(shop.pool).query("delete from stock; insert into stock values (1, 10)")
  for (const name of ["a", "b"]) {
    world.process(name, () => shop.app.request(`/${version}/stock/1/reserve`, { method: "POST" }))
  }
  return async () => assert.equal((await shop.pool.query("select units from stock")).rows[0].units, 8)
}

it.each<[string, (version: string) => Scenario, SimulationOptions, RegExp]>([
  ["a double charge after a timeout", (version) => paying(version, 1), { faults: { late: 1 } }, /FAULT late[^]*2 == 1/],
  ["a double charge after a double click", (version) => paying(version, 2), { isolated: true }, /2 == 1/],
  ["a lost update", reserving, { isolated: true }, /9 == 8/],
])("finds %s, and holds once it is repaired", async (_, scenario, options, violation) => {
  const limited = { ...options, maxSeconds: 500, stallSeconds: 100 }
  expect((await simulate(scenario("v1"), limited)).report).toMatch(violation)
  expect((await simulate(scenario("v2"), limited)).report).toMatch(/^holds/)
})

it("points to world.postgres if a process uses the real pool", async () => {
  await expect(simulate((world) => world.process("a", () => shop.pool.query("select 1")))).rejects
    .toThrow("declare the address with world.server")
})
