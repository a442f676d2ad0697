import { Schema } from "effect"
import { sampled, unordered } from "touchstone"
import { twoPhaseCommit } from "touchstone/commit"
import { majority, multiPaxos } from "touchstone/consensus"
import { raftCluster } from "touchstone/replication"

const object = { initial: [], apply: (list, item) => [[...list, item], [...list, item]] }
const [servers, operations] = [["s1", "s2", "s3"], sampled(Schema.String, ["item"])]
const environment = { network: unordered({ loss: "unbounded", duplication: "unbounded" }), faults: { crashRecovery: "unbounded" } }

export const raft = raftCluster({ object, servers, clients: [{ operations, requests: "unbounded" }], seeking: {}, ...environment })
export const paxos = multiPaxos({ object, operations, quorums: majority(servers), requests: ["unbounded"], rounds: servers.map(() => "unbounded"), ...environment })
export const commit = twoPhaseCommit({ participants: 2, maxDecisionRequests: "unbounded", ...environment })
