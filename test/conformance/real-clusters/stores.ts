/**
 * The real stores, with the verdicts that they deserve. The tests and the benchmark share them.
 *
 * @module
 */
import { join } from "node:path"
import { bundled } from "../../../docs/demo/cluster.ts"
import {
  checkRealStore,
  type RealStore,
  type RealStoreOptions,
  type RealStoreResult,
} from "../../../model-check/experiment/index.ts"
import { compileGo } from "../servers/debian.ts"
import { etcd } from "./etcd.ts"
import { httpStore } from "./http-store.ts"
import { jsonRequest } from "./json-request.ts"
import { postgres } from "./postgres.ts"
import { redisWithReplica } from "./redis-replica.ts"
import { sentinel } from "./sentinel.ts"

/** The argument of `own-node.ts`. */
export interface OwnNodeSettings {
  readonly protocol: "raft" | "failover"
  readonly id: number
  /** The port of HTTP. */
  readonly port: number
  /** The ports at which this node reaches the two processes of each node. */
  readonly ports: ReadonlyArray<{ readonly server: number; readonly caller: number }>
}

/** A store, and how to check it. */
export interface StoreCase {
  readonly name: string
  readonly verdict: "passed" | "violated"
  /** Builds the store's program in a folder, and returns its check. */
  readonly prepare: (folder: string) => Promise<(options: RealStoreOptions) => Promise<RealStoreResult>>
}

const hashicorp = async (folder: string, readPath: string): Promise<RealStore> => {
  const executable = join(folder, "hashicorp-store")
  await compileGo(join(import.meta.dirname, "hashicorp-store.go"), executable)
  return {
    ...httpStore(readPath),
    command: ({ id, listen }, nodes) => {
      const ports = [listen.client, listen.peer, ...nodes.map(({ advertise }) => advertise.peer)]
      return [executable, `${id}`, ...ports.map((port) => `127.0.0.1:${port}`)]
    },
  }
}

const own = async (
  folder: string,
  protocol: OwnNodeSettings["protocol"],
  count: number,
): Promise<RealStore<"http" | "server" | "caller">> => {
  const program = await bundled(join(import.meta.dirname, "own-node.ts"), folder)
  return {
    ...httpStore(),
    isReady: ({ port }) => jsonRequest(port, "/ready"),
    nodes: count,
    ports: ["http", "server", "caller"],
    command: ({ id, port }, nodes) => {
      // A process listens on the port that `peers` gives for itself.
      const ports = nodes.map((node) => node.id === id ? node.listen : node.advertise)
      return [process.execPath, program, JSON.stringify({ protocol, id, port, ports } satisfies OwnNodeSettings)]
    },
  }
}

const storeCase = (
  name: string,
  verdict: StoreCase["verdict"],
  store: (folder: string) => Promise<RealStore<any>>,
  { nodes, ...fixed }: RealStoreOptions & { readonly nodes?: number } = {},
): StoreCase => ({
  name,
  verdict,
  prepare: async (folder) => {
    // The timeout only ends a check that is stuck, and must not depend on the machine's speed.
    const subject = { ...await store(folder), timeout: 180_000, ...nodes !== undefined && { nodes } }
    return (options) => checkRealStore(subject, { ...fixed, ...options })
  },
})

const ONLY_OUTAGES: RealStoreOptions = { without: ["partition", "pause", "crash"] }

export const STORES: ReadonlyArray<StoreCase> = [
  storeCase("etcd", "passed", () => etcd()),
  storeCase("etcd, serializable reads", "violated", () => etcd({ serializable: true })),
  storeCase("Redis with Sentinel", "violated", () => sentinel()),
  storeCase("Redis, replica reads", "violated", redisWithReplica, ONLY_OUTAGES),
  storeCase("hashicorp/raft, 5 nodes", "passed", (folder) => hashicorp(folder, "get"), { nodes: 5 }),
  storeCase("hashicorp/raft, local reads", "violated", (folder) => hashicorp(folder, "local")),
  storeCase("PostgreSQL", "passed", () => postgres(), ONLY_OUTAGES),
  // The log is written every 200 ms, which may fall between a commit and the outage.
  storeCase("PostgreSQL, asynchronous commit", "violated", () => postgres({ synchronousCommit: "off" }), {
    ...ONLY_OUTAGES,
    rounds: 5,
  }),
  storeCase("PostgreSQL, reads from a standby", "violated", () => postgres({ readsStandby: true }), ONLY_OUTAGES),
  storeCase("Touchstone's Raft", "passed", (folder) => own(folder, "raft", 3)),
  // Its state is in memory.
  storeCase("Touchstone's failover", "passed", (folder) => own(folder, "failover", 4), { without: ["outage"] }),
]
