import { Schema } from "effect"
import { fifo, named, sampled, system, unordered } from "touchstone"
import { paxosCommit } from "touchstone/commit"
import { majority } from "touchstone/consensus"
import { redlock, semaphore } from "touchstone/lock"
import { abdRegister, failoverByHeartbeats, raftCluster } from "touchstone/replication"
import { keyedClient, keyedService } from "touchstone/service"

const delay = { min: 0, max: 1 }
const counter = { initial: 0, apply: (sum) => [sum + 1, sum + 1] }
const padded = { initial: "-".repeat(1_100), apply: (state) => [state, null] }
const Operation = Schema.TaggedUnion({ Read: {}, Write: { value: Schema.Int } })

const until = (system, isReached) => system.model({ unreached: system.always((s) => !isReached(s)) })

/** The counterexample of each is a correct run. */
export const runs = {
  abd: until(
    abdRegister({ quorums: majority(["r1"]), initial: 0, network: unordered(), clients: [{ operations: [{ _tag: "Write", value: 1 }], requests: 1 }, { operations: sampled(Operation, [{ _tag: "Read" }]), requests: 1 }] }),
    ({ state: { c1 } }) => c1.operations === 1 && c1.phase._tag === "Idle",
  ),
  failover: until(
    failoverByHeartbeats({ object: counter, servers: ["s1", "s2"], members: ["s1"], clients: [{ operations: ["add"], requests: 1 }], profile: "full", period: 2, timeout: 4, clock: {}, network: fifo({ delay }) }),
    ({ state }) => state.s1.view.complete.includes("s2"),
  ),
  raft: until(
    raftCluster({ object: padded, servers: ["s1"], clients: [{ operations: ["x".repeat(6_000)], requests: 2 }], terms: { s1: 1 }, limits: { snapshotEntries: 1 }, profile: "full", network: fifo() }),
    ({ state }) => state.s1.commitIndex === 2,
  ),
  redlock: until(
    redlock({ nodes: 3, clients: 1, lease: { term: 20, lease: 30 }, persistence: "disk", requests: 1, network: unordered(), clock: {} }),
    ({ state: { c1 } }) => c1.phase === "holding" && c1.asked === 3,
  ),
}

/** The request of its predecessor is still in flight. */
const [earlier, later] = ["a", "b"].map((key) => keyedClient({ service: "service", key, request: null, attempts: 1 }))
const restarted = { ...later, start: { ...later.start, commands: [...earlier.start.commands, ...later.start.commands] } }

/** These have checkpoints. Paxos Commit was last corrected after 0.6.0. */
export const searches = Object.fromEntries(Object.entries({
  semaphore: semaphore({ permits: 1, clients: 1, lease: { term: 1, lease: 3 }, requests: 2, delay, clock: {} }),
  idempotency: system({ name: "next order", processes: [named("service", keyedService({ object: counter })), named("c1", restarted)], network: unordered() }),
  "paxos-commit": paxosCommit({ participants: 1, F: 0, ballots: 1, maxDecisionRequests: 0, network: unordered() }),
}).map(([name, system]) => [name, until(system, () => false)]))
