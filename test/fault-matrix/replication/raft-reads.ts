import { raftMatrix } from "./raft-cluster.ts"

export const matrices = [
  raftMatrix("Three servers with ReadIndex, and two clients", {
    reads: { isRead: (operation) => operation === "read" },
  }),
]
