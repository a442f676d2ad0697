import { expect, it } from "vitest"
import { type RaftClusterVariables, raftMakesProgress } from "../../../spec/replication/raft-cluster.ts"
import { variables } from "../../../src/index.ts"

const servers = ["s1", "s2"]
const { mayEnd } = raftMakesProgress(variables({} as RaftClusterVariables), { clients: [], servers })

const server = (role: string, terms: ReadonlyArray<number>) => ({
  currentTerm: 3,
  role: { _tag: role },
  snapshot: { lastIncludedIndex: 0, members: servers },
  log: terms.map((term) => ({ term, request: null, members: null })),
})

it.each([
  ["may keep an entry beyond the leader's log", [1, 2], true],
  ["must not lack an entry", [], false],
  ["must not keep a conflicting entry", [2, 2], false],
])("in a terminal state, a follower %s", (_, terms, isAccepted) => {
  const state = { s1: server("Leader", [1]), s2: server("Follower", terms) }
  expect(mayEnd({ state, status: { s1: "up", s2: "up" }, history: {} })).toBe(isAccepted)
})
