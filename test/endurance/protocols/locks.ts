/**
 * The locks, each with two clients that compete for it.
 *
 * @module
 */
import { fifo, unordered } from "../../../src/index.ts"
import * as lock from "../../../src/lock/index.ts"
import { instances } from "../instances.ts"
import { delay, onBothNetworks, TICK } from "../networks.ts"
import type { Protocol } from "../trial.ts"

const MANY = 1_000_000
const clients = ["c1", "c2"]
const milliseconds = () => TICK
const leased = { clients: 2, lease: { term: 20, lease: 30 }, requests: "unbounded", clock: {} } as const
const queued = { lease: { term: 20, lease: 40 }, requests: MANY, delay, clock: {} }

const competing = (names: ReadonlyArray<string>): Protocol["workload"] => (trial) => {
  const lastHeld = new Map<string, number>()
  const isAny = (phase: string) => names.some((name) => trial.state(name)?.phase === phase)
  let isAwaited = false
  return {
    request: () => {
      const holders = names.filter((name) => trial.state(name)?.phase === "holding")
      trial.expect("safety", holders.length <= 1, "two clients hold the lock")
      trial.served += holders.length
      for (const name of holders) {
        lastHeld.set(name, trial.now)
        trial.input(name, "release")
      }
      for (const name of names) if (!holders.includes(name)) trial.input(name, "acquire")
    },
    // Only one of the waiting clients can get the lock, since a release is part of the load.
    isIdle: () => {
      isAwaited ||= isAny("waiting")
      return !isAwaited || isAny("holding")
    },
    verify: () =>
      names.forEach((name) => trial.expect("recovery", lastHeld.get(name)! > trial.now - 3_000, `${name} is blocked`)),
  }
}

const fencedIncrements: Protocol["workload"] = (trial) => ({
  request: (id) => {
    const { value = trial.served } = trial.state("resource") ?? {}
    trial.expect("safety", value >= trial.served, "an increment is lost")
    trial.served = value
    for (const name of id % 2 === 0 ? clients : clients.toReversed()) trial.input(name, "acquire")
  },
  isIdle: () => trial.state("resource").value > trial.served,
})

const optimisticUpdates: Protocol["workload"] = (trial) => {
  const phases = (id: string) => clients.map((name) => trial.state(name, id)?.phase)
  return instances(trial, {
    begin: (id) => clients.forEach((name) => trial.begin(name, id)),
    succeeded: (id) =>
      phases(id).every((phase) => ["updated", "unknown"].includes(phase)) ? !phases(id).includes("unknown") : undefined,
    isConsistent: (id, updated) => !updated || trial.state("store", id).value === 11,
  })
}

const noCrashes: NonNullable<Protocol["assumptions"]> = [
  { text: "No process crashes.", brokenBy: /restarts|is down/, forfeits: ["safety", "recovery"] },
]

/** The rows of the locks. */
export const locks: ReadonlyArray<Protocol> = [
  ...onBothNetworks((network) => ({
    suite: "lock/pessimistic-lock",
    system: lock.pessimisticLock({ ...leased, extensions: "unbounded", network }),
    milliseconds,
    roles: ["server", "c1"],
    workload: competing(clients),
  })),
  ...onBothNetworks((network) => ({
    suite: "lock/fenced-lease",
    system: lock.fencedLease({ ...leased, fencing: "all", network }),
    milliseconds,
    roles: ["resource", "server", "c1"],
    workload: fencedIncrements,
  })),
  ...onBothNetworks((network) => ({
    suite: "lock/token-lock",
    system: lock.tokenLock({ ...leased, network }),
    milliseconds,
    roles: ["server", "c1"],
    workload: competing(clients),
  })),
  ...onBothNetworks((network) => ({
    suite: "lock/redlock",
    system: lock.redlock({ ...leased, nodes: 3, persistence: "delayedRestart", network }),
    patient: lock.redlock({ ...leased, nodes: 3, persistence: "delayedRestart", timeout: 9, network }),
    milliseconds,
    roles: ["c1", "n1"],
    spare: ["c1", "n1"],
    workload: competing(clients),
  })),
  ...onBothNetworks(({ loss }) => ({
    suite: "lock/leader-election",
    // These are the timings of client-go, in tenths.
    system: lock.leaderElection({
      candidates: 2,
      lease: { duration: 15, renewDeadline: 10, retryPeriod: 2, timeout: 5, expiryBy: "change" },
      strict: true,
      updates: "unbounded",
      network: unordered({ loss, delay: { min: 0, max: 1 } }),
      clock: {},
    }),
    milliseconds: () => 100,
    roles: ["store", "c1"],
    spare: ["c1"],
    shareAfterLoss: 1,
    workload: (trial) => ({
      request: () => {
        const leaders = clients.filter((name) => trial.state(name)?.phase === "holding")
        trial.expect("safety", leaders.length <= 1, "two candidates lead")
        trial.served += leaders.length
      },
    }),
  })),
  {
    suite: "lock/semaphore",
    system: lock.semaphore({ ...queued, permits: 1, clients: 2 }),
    milliseconds,
    roles: ["server", "c1"],
    workload: competing(clients),
  },
  {
    suite: "lock/reader-writer-lock",
    system: lock.readerWriterLock({ ...queued, readers: 1, writers: 1 }),
    milliseconds,
    roles: ["r1", "server", "w1"],
    workload: competing(["r1", "w1"]),
  },
  {
    suite: "lock/replicated-lock",
    system: lock.replicatedLock({ clients: 2, answers: "afterCopy", requests: "unbounded", detector: "unreliable" }),
    milliseconds: () => 1_000,
    roles: ["c1", "replica", "primary"],
    spare: ["primary"],
    workload: competing(clients),
    assumptions: [
      { text: "A client that restarts makes no further request.", brokenBy: /^c1/, forfeits: ["recovery"] },
      { text: "The replica does not fail.", brokenBy: /^replica/, forfeits: ["recovery"] },
      { text: "No primary is wrongly suspected.", brokenBy: /cut link/, forfeits: ["availability", "recovery"] },
    ],
  },
  {
    suite: "lock/queue-lock",
    system: lock.queueLock({ clients: 2, entries: MANY, network: fifo(), detector: "unreliable" }),
    milliseconds: () => 1_000,
    roles: ["ensemble", "c1"],
    spare: ["c1"],
    workload: competing(clients),
    assumptions: [
      {
        text: "A crash closes connections, which the runtime lacks.",
        brokenBy: /restarts|is down/,
        forfeits: ["recovery"],
      },
      { text: "A session expires only if its client is down.", brokenBy: /cut link/, forfeits: ["recovery"] },
    ],
  },
  {
    suite: "lock/optimistic-lock",
    system: lock.optimisticLock({ updates: [1, 10], maxAttempts: 2, network: fifo() }),
    milliseconds,
    hasInstances: true,
    roles: ["store", "c1"],
    workload: optimisticUpdates,
    assumptions: [{ text: "Every request gets a response.", brokenBy: /^store/, forfeits: ["recovery"] }],
  },
  {
    suite: "lock/ricart-agrawala",
    system: lock.ricartAgrawala({ nodes: 2, entries: MANY, network: unordered() }),
    milliseconds,
    roles: ["p1", "p2"],
    workload: competing(["p1", "p2"]),
    assumptions: noCrashes,
  },
  {
    suite: "lock/maekawa",
    system: lock.maekawa({
      requestSets: lock.lines(["p1", "p2", "p3"], [0, 1]),
      entries: [MANY, MANY],
      network: fifo(),
    }),
    milliseconds,
    roles: ["p1", "p2"],
    workload: competing(["p1", "p2"]),
    assumptions: noCrashes,
  },
  {
    suite: "lock/pooled-lock",
    system: lock.pooledLock({
      pooling: "transaction",
      lock: "transaction",
      clients: 2,
      sessions: 2,
      entries: MANY,
      network: fifo(),
    }),
    milliseconds,
    roles: ["database", "c1"],
    workload: competing(clients),
    assumptions: noCrashes,
  },
]
