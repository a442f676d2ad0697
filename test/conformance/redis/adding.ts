/**
 * A client that increments a counter under the lock in each turn.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { setTimeout as pause } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"
import { Lock } from "./lock.ts"
import type { Scenario } from "./sleeper.ts"

export default async ({ call, servers: { redis: address } }: Client) => {
  const redis = await createClient({ socket: { host: "127.0.0.1", port: address?.port } }).connect()
  const { kind, milliseconds } = JSON.parse(await redis.get("story") as string) as Scenario
  const lock = new Lock(redis, kind, milliseconds)
  await call({ _tag: "Lock" }, async () => {
    while (!await lock.tryLock()) await pause(10)
  })
  await lock.add(call)
  await call({ _tag: "Unlock" }, () => lock.unlock())
  redis.destroy()
}
