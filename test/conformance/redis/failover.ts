/**
 * The first client acquires the lock, and the primary is killed. The second tries to lock on the promoted replica.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { setTimeout as pause } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"

const connected = (port: number) => createClient({ socket: { host: "127.0.0.1", port } }).connect()

export default async ({ call, client, servers: { primary, sentinel } }: Client) => {
  const first = primary?.port
  if (client === 0) {
    const redis = await connected(first)
    redis.on("error", () => {})
    const isReplicated = await redis.get("story") === "replicated"
    if (!isReplicated) {
      // Simulate a partition: disconnect the replica, and forbid both partial and full resynchronisation.
      await redis.sendCommand(["ACL", "SETUSER", "default", "-psync", "-sync"])
      await redis.sendCommand(["CLIENT", "KILL", "TYPE", "replica"])
    }
    await call({ _tag: "Lock" }, async () => {
      await redis.set("lock", "first", { condition: "NX" })
      if (isReplicated) await redis.sendCommand(["WAIT", "1", "0"])
    })
    redis.destroy()
  } else {
    const watcher = await connected(sentinel?.port)
    let port = first
    while (port === first) {
      await pause(20)
      const [, now] = await watcher.sendCommand<[host: string, port: string]>([
        "SENTINEL",
        "GET-MASTER-ADDR-BY-NAME",
        "primary",
      ])
      port = Number(now)
    }
    const redis = await connected(port)
    await call({ _tag: "TryLock" }, async () => ({
      _tag: "TryLockOk",
      locked: await redis.set("lock", "second", { condition: "NX" }) === "OK",
    }))
    redis.destroy()
    watcher.destroy()
  }
}
