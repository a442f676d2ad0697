/**
 * Runs and calls the store of `quorum-node.ts`. This module is also a client of an experiment on it.
 *
 * @module
 */
import { join } from "node:path"
import type { Client, RealClusterOptions, StoreClient } from "../../../model-check/experiment/index.ts"

type Mistake = "none" | "stale reads" | "no disk" | "udp" | "bypass"

const request = async ({ port }: { readonly port: number }, ...args: ReadonlyArray<string>): Promise<any> => {
  const response = await fetch(`http://127.0.0.1:${port}/${encodeURIComponent(JSON.stringify(args))}`)
  if (!response.ok) throw new Error("no quorum")
  return response.json()
}

export const quorumClient = { read: request, write: request } satisfies StoreClient

export const quorumCluster = (mistake: Mistake = "none"): RealClusterOptions => ({
  command: ({ id, listen }, nodes) => {
    const peers = nodes.toSpliced(id, 1).map((node) => (mistake === "bypass" ? node.listen : node.advertise).peer)
    const program = join(import.meta.dirname, "quorum-node.ts")
    return [process.execPath, program, mistake, ...[listen.client, listen.peer, ...peers].map(String)]
  },
  timeout: 180_000,
})

/** Writes at n1, and then reads at n0. */
export default async ({ call, servers, turn }: Client) => {
  await call({ _tag: "Write", value: `${turn}` }, async () => void await request(servers["n1"], "x", `${turn}`))
  await call({ _tag: "Read" }, async () => ({ _tag: "ReadOk", value: await request(servers["n0"], "x") }))
}
