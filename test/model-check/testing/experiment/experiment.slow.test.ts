import { expect, it } from "vitest"
import { mutex } from "../../../../model-check/oracle/index.ts"
import { experiment } from "../../../../model-check/testing/experiment/index.ts"
import "../../../../model-check/testing/vitest.ts"
import { lockServer } from "./lock-servers.ts"

const clients = { file: "./locking.ts", count: 3, turns: 10 }

it("a lock that holds, used by several processes", async () => {
  await using lock = await lockServer()
  const run = await experiment({ object: mutex(), clients, servers: { lock } })
  expect(run.operations).toHaveLength(60)
  expect(run.unanswered).toBe(0)
  expect(run.slowest).toBeGreaterThan(0)
  expect(run).toBeLinearizable()
})

it("one that does not", async () => {
  await using lock = await lockServer("careless")
  const run = await experiment({ object: mutex(), clients, servers: { lock } })
  expect(run).not.toBeLinearizable()
})

it("what is never answered is counted, and has an end", async () => {
  await using lock = await lockServer("deaf")
  const run = await experiment({ object: mutex(), clients, servers: { lock }, answersWithin: 300 })
  expect(run.operations.map(({ outcome }) => outcome._tag)).toEqual(["Unknown", "Unknown", "Unknown"])
  expect(run.unanswered).toBe(3)
})
