import { account, hasFailure, withFailures } from "../../../model-check/suites/account.ts"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import {
  convergedTerm,
  hasMajorityWithout,
  membersOf,
  raftClusterProperties,
} from "../../../spec/replication/raft-cluster.ts"
import { raftLemmas } from "../../../spec/replication/raft-lemmas.ts"
import { replicatedService } from "../../../spec/replication/replicated-service.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { names, type Properties } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type HeartbeatClock, raftCluster, type RaftOptions } from "../../../src/replication/index.ts"
import { type Environment, type FaultMatrix, faultMatrix, WITNESS } from "../declaration.ts"

const object = withFailures(account)

/** The cluster of one matrix. */
interface Variant {
  readonly title: string
  readonly options: Partial<RaftOptions>
  /** The clocks that safety assumes. Progress has the timers of `stabilizing` instead. */
  readonly clock?: HeartbeatClock
  /** Further safety properties, and the witnesses that the options take effect. */
  readonly properties?: (system: any, servers: ReadonlyArray<string>) => Properties
  readonly networks?: FaultMatrix["networks"]
}

/** The matrix of a cluster, which has three servers by default. Terms are unbounded, so every cell is fuzzed. */
export const raftMatrix = ({ clock, networks, options, properties, title }: Variant): FaultMatrix => {
  const { servers = names("s", 3) } = options
  const terms = Object.fromEntries(servers.map((name) => [name, "unbounded" as const]))
  const stopped = ({ status }: AnyState): ReadonlyArray<string> => servers.filter((name) => status[name] === "stopped")
  const cluster = ({ faults, network, throws }: Environment, clock?: HeartbeatClock) => {
    const client = { operations: throws ? [1, -9, "read"] : [1, "read"], requests: 3 }
    return raftCluster({
      object: account,
      servers,
      clients: [client, client],
      seeking: { numbers: 1, ...clock && { retryTimeout: 4 } },
      profile: "full",
      ...options,
      ...clock && { clock },
      network,
      faults,
      recording: clientHistoryRecording,
    })
  }
  return faultMatrix({
    title,
    roles: { server: servers, client: ["c1", "c2"] },
    networks: networks ?? ["unordered", "fifo", "connections"],
    hasThrown: ({ state }) => servers.some((name) => hasFailure(state[name].sessions)),
    system: (environment) => cluster(environment, clock),
    safety: (system) => {
      // A request from before a client's crash may be logged after a later one, and is then skipped.
      const { runsOnce: _, ...invariants } = raftClusterProperties(system, { object, terms })
      const { linearizable } = replicatedService(system, { object, requests: 0 })
      return { ...invariants, ...raftLemmas(system, servers), linearizable, ...properties?.(system, servers) }
    },
    progress: (_, environment) =>
      stabilizing(cluster(environment).model(), {
        servers,
        within: 400,
        holdsFor: 70,
        // This stands for jitter: each term gives another server the shortest election timeout.
        duration: ({ process, timer }, { state }) =>
          timer === "election"
            ? 25 + 2 * ((servers.indexOf(process) + state[process].currentTerm) % servers.length)
            : 20,
        tolerates: (s, { of }) => hasMajorityWithout(s, servers, [...of, ...stopped(s)]),
        goal: (s, cutOff) =>
          ["c1", "c2"].every((name) => s.status[name] === "stopped" || !s.state[name].waiting) &&
          convergedTerm(s, servers.filter((name) => !cutOff.includes(name) && s.status[name] !== "stopped")),
      }),
    completes: (before, after) =>
      ["c1", "c2"].some((name) =>
        before.state[name].waiting && !after.state[name].waiting && after.status[name] === "up"
      ),
    assumptions: [
      {
        text: "A majority of the servers is up, or recovers.",
        brokenBy: ["crashStop of server + crashStop of server"],
        forfeits: ["recovers", "recoversInTime", "mayRecover", WITNESS],
      },
      { text: "Some client survives.", brokenBy: ["crashStop of client + crashStop of client"], forfeits: [WITNESS] },
    ],
    limits: {
      safety: { maxStates: 0, walks: 6, depth: 250, scheduler: "profiles" },
      progress: { maxStates: 0, walks: 8, depth: 800, scheduler: "profiles" },
    },
  })
}

export const matrices = [
  raftMatrix({
    title: "Three servers that send snapshots in chunks, and two clients",
    options: { limits: { batchEntries: 2, batchBytes: 300, snapshotEntries: 3 } },
  }),
  raftMatrix({
    title: "Four members, a server that joins or leaves, and two clients",
    networks: ["unordered"],
    // After one change, a majority still survives any single crash.
    options: { servers: names("s", 5), members: names("s", 4), changes: 1 },
    properties: ({ reachable }, servers) => ({
      mayChange: reachable(({ state }: AnyState) => servers.some((name) => membersOf(state[name]).length !== 4)),
    }),
  }),
]
