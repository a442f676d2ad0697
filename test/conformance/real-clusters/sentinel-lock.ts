/**
 * Takes the usual Redis lock at the primary that a Sentinel names. Client 0 is on the side of n0. Client 1 is on the
 * other side, and arrives after the failover.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"
import { primaryPort, redisCommand } from "./redis-command.ts"

export default async ({ call, client, servers }: Client) => {
  const primary = () => primaryPort(servers[`n${client}`].port)
  if (client === 1) {
    while (await primary() === await primaryPort(servers["n0"].port)) await sleep(100)
  }
  await call({ _tag: "Lock" }, async () => {
    while (await redisCommand(await primary(), "SET", "job", `${client}`, "NX") === null) await sleep(100)
  })
  if (client === 1) return
  // With a short timeout from the start, a slow machine could cause a failover before the partition.
  for (const { port } of Object.values(servers)) {
    await redisCommand(port, "SENTINEL", "SET", "store", "down-after-milliseconds", "2000")
  }
}
