import { createClient } from "@redis/client"
import { expect, test } from "vitest"
import { type Clients, experiment, type InjectedFault, pause } from "../../../model-check/experiment/index.ts"
import { judge, type JudgedObject, leased, mutex, sharedCounter } from "../../../model-check/oracle/index.ts"
import { redisServer } from "../servers/redis.ts"
import type { LockKind } from "./lock.ts"
import type { Scenario } from "./sleeper.ts"

/** The verdicts on a lock and on the counter that it protects. */
const verdictsOn = async (
  story: Scenario,
  clients: Clients = { file: "./sleeper.ts", count: 3, turns: 1 },
  faults: ReadonlyArray<InjectedFault> = [],
) => {
  await using redis = await redisServer()
  const client = await createClient({ socket: { host: "127.0.0.1", port: redis.port } }).connect()
  await client.set("story", JSON.stringify(story))
  client.destroy()
  const lock: JudgedObject<any, any> = leased(mutex(), { milliseconds: story.milliseconds })
  const run = await experiment({ object: lock, clients, servers: { redis }, faults, operationTimeout: 60_000 })
  expect(run.missed).toEqual([])
  const { add = [], lock: locking = [] } = Object.groupBy(
    run.operations,
    ({ operation }) => operation._tag === "AddAndGet" ? "add" : "lock",
  )
  return { lock: judge(lock, locking).verdict, counter: judge(sharedCounter(), add).verdict }
}

const right = "consistent"
const wrong = "inconsistent"

/** Each lock, the configuration that models it, and the expected verdicts on a real server. */
test.each<[LockKind, string, { readonly awake: object; readonly asleep: object }]>([
  ["SET", "tutorials/redis-lock/set-overwrites", {
    awake: { lock: wrong, counter: wrong },
    asleep: { lock: wrong, counter: wrong },
  }],
  ["SET NX", "tutorials/redis-lock/deletes-anothers", {
    awake: { lock: right, counter: right },
    asleep: { lock: wrong, counter: wrong },
  }],
  ["compare and delete", "tutorials/redis-lock/does-not-notice", {
    awake: { lock: right, counter: right },
    asleep: { lock: right, counter: wrong },
  }],
  ["fencing token", "lock/fenced-lease/paused-2", {
    awake: { lock: right, counter: right },
    asleep: { lock: right, counter: right },
  }],
])("a Redis lock with %s behaves as %s predicts", async (kind, _, verdicts) => {
  expect({
    awake: await verdictsOn({ kind, milliseconds: 60_000, wakesInTime: true }),
    asleep: await verdictsOn({ kind, milliseconds: 2_000 }),
  }).toEqual(verdicts)
})

test.each<[LockKind, object]>([
  ["compare and delete", { lock: right }],
  ["fencing token", { lock: right, counter: right }],
])(
  "a Redis lock with %s keeps its guarantees under contention when a client is paused beyond its lease",
  async (kind, verdicts) => {
    const faults = [pause({ client: 0, during: "Lock..Unlock", milliseconds: 1_500 })]
    const clients = { file: "./adding.ts", count: 3, turns: 10 }
    expect(await verdictsOn({ kind, milliseconds: 1_000 }, clients, faults))
      .toMatchObject(verdicts)
  },
)
