import { account, hasFailure, withFailures } from "../../../model-check/suites/account.ts"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import { convergedTerm, hasMajorityWithout, raftClusterProperties } from "../../../spec/replication/raft-cluster.ts"
import { raftLemmas } from "../../../spec/replication/raft-lemmas.ts"
import { replicatedService } from "../../../spec/replication/replicated-service.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { raftCluster, type RaftOptions } from "../../../src/replication/index.ts"
import { type FaultMatrix, faultMatrix, WITNESS } from "../declaration.ts"

const servers = ["s1", "s2", "s3"]
const terms = { s1: "unbounded", s2: "unbounded", s3: "unbounded" } as const
const object = withFailures(account)

const stopped = ({ status }: AnyState): ReadonlyArray<string> => servers.filter((name) => status[name] === "stopped")

/** The matrix of three servers with some options. Terms are unbounded, so every cell is fuzzed. */
export const raftMatrix = (title: string, options: Partial<RaftOptions>): FaultMatrix =>
  faultMatrix({
    title,
    roles: { server: servers, client: ["c1", "c2"] },
    networks: ["unordered", "fifo", "connections"],
    hasThrown: ({ state }) => servers.some((name) => hasFailure(state[name].sessions)),
    system: ({ faults, network, throws }) => {
      const client = { operations: throws ? [1, -9, "read"] : [1, "read"], requests: 3 }
      return raftCluster({
        object: account,
        servers,
        clients: [client, client],
        seeking: { numbers: 1 },
        profile: "full",
        ...options,
        network,
        faults,
        recording: clientHistoryRecording,
      })
    },
    safety: (system) => {
      // A request from before a client's crash may be logged after a later one, and is then skipped.
      const { runsOnce: _, ...properties } = raftClusterProperties(system, { object, terms })
      const { linearizable } = replicatedService(system, { object, requests: 0 })
      return { ...properties, ...raftLemmas(system, servers), linearizable }
    },
    progress: (system) =>
      stabilizing(system.model(), {
        servers,
        within: 400,
        holdsFor: 70,
        // This stands for jitter: each term gives another server the shortest election timeout.
        duration: ({ process, timer }, { state }) =>
          timer === "election" ? 25 + 2 * ((servers.indexOf(process) + state[process].currentTerm) % 3) : 20,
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

export const matrices = [
  raftMatrix("Three servers that send snapshots in chunks, and two clients", {
    limits: { batchEntries: 2, batchBytes: 300, snapshotEntries: 3 },
  }),
]
