/**
 * Every replicated service with three servers and its default options, so that a fault of one is tried on all.
 *
 * @module
 */
import { Schema } from "effect"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { fifo, range, sampled, type SequentialObject, unordered } from "../../../src/index.ts"
import {
  chainReplication,
  failoverByHeartbeats,
  primaryBackup,
  raftCluster,
  viewstampedReplicationByHeartbeats,
} from "../../../src/replication/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import { type Packet, VirtualCluster } from "../../support/virtual-cluster.ts"

export const SERVERS = ["s1", "s2", "s3"]
export const SERVICES = ["Raft", "Multi-Paxos", "Viewstamped", "primary-backup", "failover", "chain"] as const
export type Service = typeof SERVICES[number]

/** The values of the operations `store=name` and `return=name`. */
export const SPECIAL: { readonly [name: string]: unknown } = {
  missing: { note: undefined },
  bare: Object.assign(Object.create(null), { zero: -0 }),
  large: "x".repeat(5_000),
}

/** Stores `key=value`, and returns the number of writes so far. */
const writeCounter: SequentialObject<{ writes: number; values: object }, string, unknown> = {
  initial: { writes: 0, values: {} },
  isQuery: (operation) => operation === "?",
  apply: ({ values, writes }, operation) => {
    const [key, value] = operation.split("=")
    if (value === undefined) throw new RangeError("no value")
    if (key === "return") return [{ values, writes }, SPECIAL[value]]
    return [{ writes: writes + 1, values: { ...values, [key]: key === "store" ? SPECIAL[value] : value } }, writes + 1]
  },
}

interface Options {
  readonly object?: SequentialObject<any, any, any>
  readonly operations?: ReadonlyArray<Schema.Json>
  readonly clients?: number
  readonly maxSessions?: number
  /** Whether Raft's clients seek the leader. Default: true. */
  readonly seeks?: boolean
  readonly latency?: (packet: Packet) => number
  /** In bytes per millisecond. */
  readonly bandwidth?: (from: string, to: string) => number
}

/** The system of a service. A tick is a millisecond. */
export const systemOf = (service: Service, options: Options = {}): RunnableSystem => {
  const { clients: count = 2, maxSessions, object = writeCounter, operations = sampled(Schema.String, ["x=1"]) } =
    options
  const clients = range(1, count).map(() => ({ operations, requests: "unbounded" as const }))
  const [shared, servers] = [{ object, clients, maxSessions }, SERVERS]
  const [heartbeats, delay] = [{ period: 100, timeout: 400, clock: {} }, { min: 0, max: 60 }]
  const network = unordered({ loss: "unbounded" })
  switch (service) {
    case "Raft": {
      const [timing, reads] = [{ heartbeat: 100, election: 400 }, { isRead: object.isQuery! }]
      const routing = options.seeks === false ? {} : { seeking: { retryTimeout: 300 } }
      return raftCluster({ ...shared, servers, timing, reads, ...routing, clock: {}, network })
    }
    case "Multi-Paxos": {
      const [rounds, requests] = [servers.map(() => "unbounded" as const), clients.map(({ requests }) => requests)]
      return multiPaxos({ object, operations, quorums: majority(servers), rounds, requests, network })
    }
    case "Viewstamped": {
      const replicas = { replicas: servers, recovery: "viewOnDisk" } as const
      return viewstampedReplicationByHeartbeats({
        ...shared,
        ...heartbeats,
        ...replicas,
        network: unordered({ delay }),
      })
    }
    case "primary-backup":
      return primaryBackup({ ...shared, servers, network: fifo(), detector: "unreliable" })
    case "failover":
      return failoverByHeartbeats({ ...shared, ...heartbeats, servers, network: fifo({ delay }) })
    case "chain":
      return chainReplication({ ...shared, servers, network: fifo(), detector: "unreliable" })
  }
}

/** The duration of a timer in a system without a clock. s1 times out first, and the view service suspects nobody. */
export const timeoutOf = (name: string, timer: string): number =>
  name === "views" ? 1e9 : timer === "election" ? 400 + 150 * SERVERS.indexOf(name) : 100

/** Runs a service in virtual time, until it has had time to elect a leader. */
export const started = (service: Service, options: Options = {}) => {
  const cluster = new VirtualCluster(systemOf(service, options), {
    latency: options.latency ?? (() => 1),
    bandwidth: options.bandwidth ?? (() => Infinity),
    timeout: (name, timer, ticks) => ticks || timeoutOf(name, timer),
  })
  cluster.run(2_000)
  return {
    cluster,
    /** The result of an operation, or `undefined` after ten seconds. */
    ask: (operation: unknown, client = "c1"): unknown => {
      const { length } = cluster.replies
      cluster.input(client, "ask", { operation })
      cluster.run(10_000, () => cluster.replies.length > length)
      return cluster.replies[length]?.value
    },
    /** A server's copy of the object. */
    replica: (name: string): typeof writeCounter.initial => {
      const { applied, sessions = applied } = cluster.state(name)
      return sessions?.object ?? writeCounter.initial
    },
  }
}
