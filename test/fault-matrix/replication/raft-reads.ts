import { leaseIsExclusive } from "../../../spec/replication/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { raftMatrix } from "./raft-cluster.ts"

const isRead = (operation: unknown): boolean => operation === "read"

export const matrices = [
  raftMatrix({ title: "Three servers with ReadIndex, and two clients", options: { reads: { isRead } } }),
  raftMatrix({
    title: "Three servers with the longest safe lease, and two clients",
    options: { reads: { isRead, lease: 6 }, timing: { heartbeat: 3, election: 6 } },
    clock: {},
    networks: ["unordered"],
    properties: (system, servers) => ({
      leaseIsExclusive: leaseIsExclusive(system, servers),
      mayHoldLease: system.reachable(({ state }: AnyState) =>
        servers.some((name) => state[name].role.lease === "held")
      ),
    }),
  }),
]
