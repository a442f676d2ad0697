import { createClient } from "@redis/client"
import { expect, test } from "vitest"
import { experiment, kill } from "../../../model-check/experiment/index.ts"
import { mutex } from "../../../model-check/oracle/index.ts"
import "../../../model-check/testing/vitest.ts"
import { redisSentinel } from "../servers/redis.ts"

const failover = async (story: "cut off" | "replicated") => {
  await using sentinel = await redisSentinel()
  const { primary } = sentinel
  const redis = await createClient({ socket: { host: "127.0.0.1", port: primary.port } }).connect()
  await redis.set("story", story)
  redis.destroy()
  return await experiment({
    object: mutex(),
    clients: { file: "./failover.ts", count: 2, turns: 1 },
    servers: { primary, sentinel },
    faults: [kill(primary, { client: 0, turn: 0, after: "Lock" })],
    operationTimeout: 60_000,
  })
}

test("a Sentinel failover loses an unreplicated lock, so two clients hold it", async () => {
  expect(await failover("cut off")).not.toBeLinearizable()
})

test("a Sentinel failover preserves a replicated lock", async () => {
  const run = await failover("replicated")
  expect(run).toBeLinearizable()
  expect(run.operations).toHaveLength(2)
})
