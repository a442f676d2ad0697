import { fifo, register } from "touchstone"
import { raftCluster } from "touchstone/replication"

const raft = (changes) => {
  const { always, model } = raftCluster({ object: register(0), servers: ["s1", "s2"], members: changes > 0 ? ["s1"] : ["s1", "s2"], terms: { s1: 1, s2: 0 }, clients: [], changes, network: fifo() })
  return model({ oneTerm: always((s) => s.state.s1.currentTerm <= 1) })
}

export const changing = raft(1)
export const fixed = raft(0)
