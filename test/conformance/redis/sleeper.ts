/**
 * A three-client scenario that breaks locks. The first client stalls while it holds the lock. The second works
 * meanwhile, if it can acquire the lock, and still holds it when the first resumes and unlocks. Then the third requests
 * it.
 *
 * Clients synchronise on events instead of delays, so the scenario is the same on a slow machine.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { setTimeout as pause } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"
import { Lock, type LockKind } from "./lock.ts"

/** The settings that the test stores under the key `story`. */
export interface Scenario {
  readonly kind: LockKind
  /** The time after which the lock expires. */
  readonly milliseconds: number
  /** Whether the first client resumes as soon as the second has to wait. */
  readonly wakesInTime?: boolean
}

export default async ({ call, client, servers: { redis: address } }: Client) => {
  const redis = createClient({ socket: { host: "127.0.0.1", port: address?.port } })
  await redis.connect()
  const { kind, milliseconds, wakesInTime = false } = JSON.parse(await redis.get("story") as string) as Scenario
  const lock = new Lock(redis, kind, milliseconds)
  const signal = (event: string) => redis.rPush(event, "")
  /** Waits for one of these events. */
  const waitFor = (...events: ReadonlyArray<string>) => redis.blPop([...events], 0)

  const acquire = async (who: string) => {
    await call({ _tag: "Lock" }, async () => {
      while (!await lock.tryLock()) {
        await signal(`${who} waits`)
        await pause(10)
      }
    })
    await signal(`${who} has the lock`)
  }
  const release = () => call({ _tag: "Unlock" }, () => lock.unlock())

  if (client === 0) {
    await acquire("first")
    await lock.add(call, async () => {
      await signal("first has read")
      await waitFor("second has added", ...wakesInTime ? ["second waits"] : [])
    })
    await release()
    await signal("first has unlocked")
  } else if (client === 1) {
    await waitFor("first has read")
    await acquire("second")
    await lock.add(call)
    await signal("second has added")
    await waitFor("third waits", "third has the lock")
    await release()
  } else {
    await waitFor("first has unlocked")
    await acquire("third")
    await lock.add(call)
    await release()
  }
  redis.destroy()
}
