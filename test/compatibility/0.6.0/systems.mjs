import { connections, fifo, unordered } from "touchstone"
import { paxosCommit } from "touchstone/commit"
import { majority, multiPaxos } from "touchstone/consensus"
import * as lock from "touchstone/lock"
import * as replication from "touchstone/replication"
import * as service from "touchstone/service"

const object = { initial: 0, apply: (sum) => [sum + 1, sum + 1] }
const [two, operations, delay] = [["s1", "s2"], ["add"], { min: 0, max: 1 }]
const restarting = (...of) => ({ crashRecovery: { total: 1, of } })
const replicated = (requests) => ({ object, servers: two, clients: [{ operations, requests }], network: fifo(), faults: restarting("s1") })
const raft = (requests, more) => replication.raftCluster({ ...replicated(requests), terms: { s1: 2, s2: 0 }, ...more })
const paxos = (rounds, more) => multiPaxos({ object, operations, quorums: majority(two), requests: [2], rounds, network: fifo(), faults: restarting("s2"), ...more })
const take = { name: "take", service: "stock", does: (left) => left - 1, undoes: (left) => left + 1 }
const charge = { name: "charge", service: "payment", does: (money) => money > 0 ? money - 1 : undefined }
const [steps, services] = [[take, charge], { stock: 5, payment: 1 }]
const store = (given) => replication.primaryBackup({ ...given, servers: ["s1"], detector: "unreliable" }).definition
const payment = { key: "order 7", request: "add" }
const lease = { term: 4, lease: 6 }

export const systems = {
  "raft-core": raft(2),
  "raft-full": raft(2, { profile: "full" }),
  "raft-deployed": raft("unbounded", { terms: {}, seeking: {} }),
  "multi-paxos-core": paxos([1, 1]),
  "multi-paxos-full": paxos([1, 1], { profile: "full" }),
  "multi-paxos-deployed": paxos(["unbounded", "unbounded"]),
  "paxos-commit": paxosCommit({ participants: 1, F: 1, ballots: 2, maxDecisionRequests: 0, network: unordered() }),
  "pessimistic-lock": lock.pessimisticLock({ clients: 1, lease, requests: 2, extensions: 1, network: unordered({ loss: 1 }), clock: {} }),
  "redlock": lock.redlock({ nodes: 3, clients: 1, lease, persistence: "delayedRestart", requests: 1, network: unordered(), clock: {} }),
  "replicated-lock": lock.replicatedLock({ clients: 2, answers: "afterCopy", requests: 1, detector: "unreliable" }),
  "queue-lock": lock.queueLock({ clients: 2, entries: 1, network: connections({ disconnects: 1 }) }),
  "election": lock.leaderElection({ candidates: 2, lease: { duration: 15, renewDeadline: 10, retryPeriod: 2, timeout: 5, expiryBy: "change" }, strict: true, updates: 2, network: unordered({ delay }), clock: {} }),
  "primary-backup": replication.primaryBackup({ ...replicated(2), detector: "unreliable" }),
  "failover": replication.failover({ ...replicated(2), detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 } }),
  "failover-heartbeats": replication.failoverByHeartbeats({ ...replicated("unbounded"), period: 2, timeout: 4, clock: {}, network: fifo({ delay }) }),
  "saga": service.saga({ sagas: { order1: steps, order2: steps }, services, network: unordered() }),
  "saga-shop": service.sagaShop({ steps, services, network: unordered() }),
  "shop": service.shop({ orders: [{ item: "book", card: "Ann" }], stock: { book: 1 }, money: { Ann: 1 }, services: 1, inventory: store, payment: store, network: fifo() }),
  "retrier": service.retriesInChain({ callers: 1, calls: 2, services: 2, attempts: 2, outages: 1, network: unordered() }),
  "idempotency": service.idempotencyKey({ object, requests: [payment, payment], network: unordered({ loss: 1 }) }),
}

const modelsWith = (properties) => Object.fromEntries(Object.entries(systems).map(([name, system]) => [name, system.model(properties(system))]))

export const holding = modelsWith(({ always }) => ({ anything: always(() => true) }))

/** Violated once a process has replied. */
export const failing = modelsWith(({ always }) => ({ silent: always((s) => s.replies.size === 0) }))
