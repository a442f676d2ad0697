/**
 * The replicated stores, heartbeats and redundant workers.
 *
 * @module
 */
import { Schema } from "effect"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { fifo, sampled, unordered } from "../../../src/index.ts"
import * as protocols from "../../../src/replication/index.ts"
import { instances } from "../instances.ts"
import { delay, lossy, onBothNetworks, TICK } from "../networks.ts"
import { KEYS } from "../scenarios.ts"
import type { Protocol } from "../trial.ts"

const servers = ["s1", "s2", "s3"]
const requests = "unbounded" as const
const operations = sampled(Schema.Json, [[0, ""], "read"])
/** Stores a value under a key. Every operation returns the number of writes so far. */
const object = {
  initial: { writes: 0 },
  apply: (store: any, operation: any) =>
    operation === "read"
      ? [store, store.writes] as const
      : [{ ...store, [operation[0]]: operation[1], writes: store.writes + 1 }, store.writes + 1] as const,
}
const service = { object, clients: [{ operations, requests }] }
const beating = { ...service, period: 4, timeout: 24, clock: {} }
const watched = { ...service, servers, network: fifo(), detector: "unreliable" as const }

/** s1 times out first, so it leads. */
const electing = (more = {}): Protocol["milliseconds"] => (name) => {
  const least = 500 + 150 * servers.indexOf(name)
  return name === "c1" ? 300 : { ...more, heartbeat: 100, election: [least, least + 100] }
}

const storing = (isRead: (id: number) => boolean): Protocol["workload"] => (trial) => {
  let [acknowledged, requested, least, accepted] = [0, 0, 0, 0]
  trial.application = () => ({
    reply: (_, writes) => {
      trial.expect("safety", writes >= least && writes <= requested, "a write is lost or repeated")
      acknowledged = writes
      trial.served++
    },
  })
  return {
    request: (id) => {
      const operation = isRead(id) ? "read" : [requested % KEYS, "x".repeat(trial.valueBytes)]
      if (!trial.input("c1", "ask", { operation })) return
      accepted++
      requested += Number(!isRead(id))
      least = acknowledged + Number(!isRead(id))
    },
    isIdle: () => trial.served === accepted,
    verify: () => {
      for (const name of servers) {
        const { applied, sessions = applied } = trial.state(name)
        trial.expect("recovery", sessions?.object.writes === acknowledged, `the copy of ${name} is missing or behind`)
      }
    },
  }
}

const store = { roles: ["c1", "s1", "s3"], spare: servers, hasValues: true, workload: storing(() => false) }

const serversAreConnected: NonNullable<Protocol["assumptions"]> = [{
  text: "Messages between running processes arrive.",
  brokenBy: /cut link/,
  forfeits: ["availability"],
}]

const register: Protocol["workload"] = (trial) => {
  let [requested, written, accepted] = [0, 0, 0]
  trial.application = () => ({
    reply: (_, { _tag, value }) => {
      if (_tag === "WriteOk") written = requested
      else trial.expect("safety", value >= written, "a write is lost")
      trial.served++
    },
  })
  return {
    request: (id) => {
      const operation = id % 2 === 1 ? { _tag: "Read" } : { _tag: "Write", value: id }
      if (!trial.input("c1", "ask", { operation })) return
      accepted++
      requested = id
    },
    isIdle: () => trial.served === accepted,
  }
}

/** The rows of the replication protocols, and of Multi-Paxos. */
export const replication: ReadonlyArray<Protocol> = [
  ...onBothNetworks((network) => ({
    ...store,
    suite: "replication/raft-cluster",
    system: protocols.raftCluster({ ...service, servers, seeking: {}, network }),
    milliseconds: electing({ lease: 300 }),
  })),
  {
    ...store,
    suite: "replication/raft-reads",
    system: protocols.raftCluster({
      ...service,
      servers,
      seeking: {},
      reads: { isRead: (operation) => operation === "read", lease: 1 },
      network: lossy,
    }),
    milliseconds: electing({ lease: 300 }),
    hasValues: false,
    workload: storing((id) => id % 3 > 0),
  },
  ...onBothNetworks((network) => ({
    ...store,
    suite: "consensus/multi-paxos",
    system: multiPaxos({
      object,
      operations,
      quorums: majority(servers),
      rounds: servers.map(() => requests),
      requests: [requests],
      network,
    }),
    milliseconds: electing(),
    keepsHistory: true,
  })),
  {
    ...store,
    suite: "replication/viewstamped-replication",
    system: protocols.viewstampedReplicationByHeartbeats({
      ...beating,
      replicas: servers,
      recovery: "viewOnDisk",
      network: unordered({ delay }),
    }),
    milliseconds: () => TICK,
    keepsHistory: true,
  },
  {
    ...store,
    suite: "replication/failover",
    system: protocols.failoverByHeartbeats({ ...beating, servers, network: fifo({ delay }) }),
    milliseconds: () => TICK,
    roles: ["manager", "c1", "s2", "s1", "s3"],
  },
  {
    ...store,
    suite: "replication/primary-backup",
    system: protocols.primaryBackup(watched),
    milliseconds: () => 1_000,
    roles: ["views", "c1", "s2", "s1", "s3"],
    assumptions: serversAreConnected,
  },
  {
    ...store,
    suite: "replication/chain-replication",
    system: protocols.chainReplication({ ...watched, reads: "asUpdates" }),
    milliseconds: () => 1_000,
    roles: ["views", "c1", "s1", "s2", "s3"],
    assumptions: serversAreConnected,
  },
  {
    suite: "replication/abd-register",
    system: protocols.abdRegister({
      quorums: majority(servers),
      initial: 0,
      clients: [{ operations: sampled(Schema.Any, [{ _tag: "Read" }, { _tag: "Write", value: 1 }]), requests }],
      network: unordered(),
    }),
    milliseconds: () => TICK,
    roles: ["c1", "s3"],
    spare: servers,
    workload: register,
  },
  {
    suite: "replication/heartbeat",
    system: protocols.heartbeats({ servers: ["s1"], period: 4, timeout: 24, clock: {}, network: fifo({ delay }) }),
    milliseconds: () => TICK,
    roles: ["watcher", "s1"],
    shareAfterLoss: 1,
    workload: (trial) => ({ request: () => trial.served += Number(trial.state("watcher")?.suspected.length === 0) }),
  },
  ...onBothNetworks((network) => ({
    suite: "replication/redundant-workers",
    system: protocols.redundantWorkers({ workers: 2, keyOf: "task", attempts: "unbounded", network }),
    milliseconds: () => 300,
    hasInstances: true,
    roles: ["service", "w1"],
    spare: ["w1"],
    backlogPerRequest: 1,
    workload: (trial) =>
      instances(trial, {
        begin: (id) => ["w1", "w2"].forEach((name) => trial.begin(name, id)),
        succeeded: (id) => ["w1", "w2"].some((name) => trial.state(name, id)?.isDone) || undefined,
        isConsistent: (id) => trial.state("service", id).performed === 1,
      }),
  })),
]
