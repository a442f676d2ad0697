import { expect, it } from "vitest"
import { experiment, kill } from "../../../model-check/experiment/index.ts"
import { mutex } from "../../../model-check/oracle/index.ts"
import "../../../model-check/testing/vitest.ts"
import { lockServer } from "./lock-servers.ts"

const clients = { file: "./locking.ts", count: 3, turns: 10 }

it("a correct lock is linearizable under several client processes", async () => {
  await using lock = await lockServer()
  const run = await experiment({ object: mutex(), clients, servers: { lock } })
  expect(run.operations).toHaveLength(60)
  expect(run.unanswered).toBe(0)
  expect(run.slowest).toBeGreaterThan(0)
  expect(run).toBeLinearizable()
})

it("a broken lock is not linearizable", async () => {
  await using lock = await lockServer("careless")
  const run = await experiment({ object: mutex(), clients, servers: { lock } })
  expect(run).not.toBeLinearizable()
})

it("unanswered operations time out and are counted", async () => {
  await using lock = await lockServer("deaf")
  const run = await experiment({ object: mutex(), clients, servers: { lock }, operationTimeout: 300 })
  expect(run.operations.map(({ outcome }) => outcome._tag)).toEqual(["Unknown", "Unknown", "Unknown"])
  expect(run.unanswered).toBe(3)
})

it("clients recover after a killed server restarts", async () => {
  await using first = await lockServer()
  await using second = await lockServer()
  const faults = [kill(first, { before: "Lock", turn: 1, restart: async () => second, milliseconds: 10 })]
  const run = await experiment({
    object: mutex(),
    clients: { ...clients, turns: 20 },
    servers: { lock: first },
    faults,
  })
  expect(run.failures.length).toBeGreaterThan(0)
  expect(run.operations.at(-1)?.outcome._tag).toBe("Ok")
})
