import { describe, expect, it } from "vitest"
import { experiment, kill, latency, partition, pause, silent } from "../../../model-check/experiment/index.ts"
import { leased, mutex } from "../../../model-check/oracle/index.ts"
import "../../../model-check/testing/vitest.ts"
import { lockServer } from "./lock-servers.ts"

const clients = { file: "./locking.ts", count: 2, turns: 5 }
const object = mutex()

it("a paused client makes no calls, and keeps a lock without expiry", async () => {
  await using lock = await lockServer()
  const faults = [pause({ client: 0, during: "Lock..Unlock", milliseconds: 500 })]
  const run = await experiment({ object, clients, servers: { lock }, faults })
  expect(run).toBeLinearizable()
  expect(run.operations).toHaveLength(20)
  expect(run.faults).toEqual([expect.any(Number)])
  const own = run.operations.filter(({ process }) => process === "client 0")
  const gaps = own.slice(1).map(({ milliseconds }, index) =>
    (milliseconds?.invoked ?? 0) - (own[index]?.milliseconds?.at ?? 0)
  )
  expect(Math.max(...gaps)).toBeGreaterThan(490)
})

it("a paused client loses its lease, which is linearizable for a lease but not for a mutex", async () => {
  await using lock = await lockServer("leased")
  const faults = [pause({ after: "Lock", turn: 0, milliseconds: 700 })]
  const run = await experiment({
    object: leased(object, { milliseconds: 290 }),
    clients: { ...clients, turns: 20 },
    servers: { lock },
    faults,
  })
  expect(run).toBeLinearizable()
  expect(run).not.toBeLinearizable(object)
})

it("a killed client's unreleased lock leaves another client's operation unanswered", async () => {
  await using lock = await lockServer()
  const faults = [kill({ after: "Lock", turn: 0 })]
  const run = await experiment({ object, clients, servers: { lock }, faults, operationTimeout: 2_000 })
  expect(run.unanswered).toBe(1)
  expect(run).toBeLinearizable()
})

it("a killed client's lock may pass to another client", async () => {
  await using lock = await lockServer("leased", 2_000)
  const faults = [kill({ after: "Lock", turn: 0 })]
  const run = await experiment({ object, clients, servers: { lock }, faults })
  expect(run.unanswered).toBe(0)
  expect(run).toBeLinearizable()
})

describe("a fault on the link to a server", () => {
  it("latency delays both requests and responses", async () => {
    await using lock = await lockServer()
    const run = await experiment({ object, clients, servers: { lock }, faults: [latency(lock, 50)] })
    expect(run.slowest).toBeGreaterThan(95)
    expect(run).toBeLinearizable()
  })

  it("a partition fails requests until it heals", async () => {
    await using lock = await lockServer()
    const faults = [partition(lock, { before: "Lock", turn: 2, milliseconds: 500 })]
    const run = await experiment({ object, clients: { ...clients, count: 1, turns: 20 }, servers: { lock }, faults })
    expect(run.failures.join()).toMatch(/ECONNRESET|EPIPE/)
    expect(run.operations.at(-1)?.outcome._tag).toBe("Ok")
  })

  it("a silent partition causes no error, and delivers held-back traffic when it heals", async () => {
    await using lock = await lockServer()
    const faults = [silent(lock, { client: 1, before: "Lock", milliseconds: 1_000 })]
    const run = await experiment({ object, clients, servers: { lock }, faults })
    expect(run.failures).toEqual([])
    expect(run.unanswered).toBe(0)
    expect(run.slowest).toBeGreaterThan(500)
  })
})
