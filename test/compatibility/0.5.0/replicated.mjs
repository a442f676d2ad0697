import { fifo, longTimeouts, unordered, variant } from "touchstone"
import { majority, multiPaxos } from "touchstone/consensus"
import { primaryBackup, raftCluster } from "touchstone/replication"

const object = { initial: 0, apply: (sum) => [sum + 1, sum + 1] }
const [servers, operations] = [["s1", "s2"], ["add"]]

const cluster = raftCluster({ object, servers, members: ["s1"], terms: { s1: 1, s2: 0 }, changes: "unbounded", clients: [{ operations, requests: 2 }], network: fifo() })
const timed = longTimeouts(cluster.model({ neverAlone: cluster.always((s) => s.state.s1.log.every(({ members }) => members?.length !== 1)) }))
const change = timed.actions["s1.change"]

/** Only its guard on `change` makes it finite, and makes its property hold. */
export const raft = variant(timed, "raft", () => ({
  actions: { "s1.change": { ...change, run: (s, args) => s.state.s1.log.every(({ members }) => members === null) && change.run(s, args) } },
}))

const log = multiPaxos({ object, operations, quorums: majority(servers), requests: [1], rounds: ["unbounded", 0], network: unordered() })

export const paxos = log.model({ ordered: log.always((s) => s.promised.s1 >= s.promised.s2) }, (s) => s.state.s1.begun <= 1 && s.network.size <= 3)

const pair = primaryBackup({ object, servers, clients: [{ operations, requests: 2 }, { operations, requests: 1 }], maxSessions: 1, detector: "perfect", faults: { crashStop: { total: 1, of: ["s1"] } }, network: fifo() })

export const backup = pair.model({ few: pair.always((s) => s.replies.size <= 9), answered: pair.eventually((s) => s.replies.size > 0) })
