/**
 * A client of etcd's lock. It tries one node after another, so every operation completes after a failover.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"
import { jsonRequest } from "./json-request.ts"

export default async ({ call, random, servers }: Client) => {
  const nodes = Object.values(servers)
  const once = (method: string, body: object) =>
    jsonRequest(nodes[Math.floor(random() * nodes.length)].port, `/v3/${method}`, body, 2_000)
  const repeated = (method: string, body: object): Promise<any> =>
    once(method, body).catch((error) =>
      /lease not found/.test(String(error)) || sleep(50).then(() => repeated(method, body))
    )
  const release = (ID: string) => repeated("lease/revoke", { ID })
  // Each attempt has its own lease, since an abandoned one may still take or release the lock. No lease expires here.
  const acquire = async (): Promise<string> => {
    const { ID } = await repeated("lease/grant", { TTL: 3_600 })
    return once("lock/lock", { name: btoa("job"), lease: ID }).then(() => ID, () => release(ID).then(acquire))
  }
  let lease = ""
  await call({ _tag: "Lock" }, async () => void (lease = await acquire()))
  await sleep(50)
  await call({ _tag: "Unlock" }, async () => void await release(lease))
}
