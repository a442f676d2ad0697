import { fifo, unordered } from "touchstone"
import { majority, multiPaxos } from "touchstone/consensus"
import * as replication from "touchstone/replication"

const object = { initial: 0, apply: (sum) => [sum + 1, sum + 1] }
const [two, three, operations] = [["s1", "s2"], ["s1", "s2", "s3"], ["add"]]
const [beats, delay, detector] = [{ period: 2, timeout: 4, clock: {} }, { min: 0, max: 1 }, "perfect"]

/** The services as models (a number), or as deployments ("unbounded"). */
export const services = (requests) => {
  const faults = { crashRecovery: { total: 1, of: ["s1"] } }
  const shared = { object, clients: [{ operations, requests }, { operations, requests }], faults, network: fifo() }
  const terms = requests === "unbounded" ? { s2: 0 } : { s1: 2, s2: 0 }
  const raft = (more) => replication.raftCluster({ ...shared, servers: two, terms, ...more })
  const replicas = { ...shared, replicas: three, recovery: "viewOnDisk" }
  const pair = { ...shared, servers: two, detector }
  const paxos = { object, operations, faults, quorums: majority(two), requests: [requests], network: unordered() }
  return {
    "raft": raft(),
    "raft-unordered": raft({ network: unordered({ loss: 1 }), obsolete: true }),
    "raft-changes": raft({ changes: 2, members: ["s1"], network: unordered() }),
    "raft-snapshots": raft({ servers: three, limits: { snapshotEntries: 1, batchEntries: 1, batchBytes: 300 } }),
    "raft-seeking": raft({ seeking: {}, servers: ["s2", "s1"] }),
    "raft-seeking-basic": raft({ seeking: {}, servers: ["s2", "s1"], checkQuorum: false, preVote: false }),
    "raft-reads": raft({ reads: { isRead: () => true }, clock: {} }),
    "raft-sessions": raft({ servers: ["s1"], terms: { s1: 2 }, maxSessions: 1 }),
    "multi-paxos": multiPaxos({ ...paxos, rounds: [requests, requests] }),
    "viewstamped": replication.viewstampedReplication({ ...replicas, detector, network: unordered() }),
    "viewstamped-heartbeats": replication.viewstampedReplicationByHeartbeats({ ...replicas, ...beats, network: unordered({ delay }) }),
    "primary-backup": replication.primaryBackup(pair),
    "primary-backup-sessions": replication.primaryBackup({ ...pair, maxSessions: 1 }),
    "failover": replication.failover(pair),
    "failover-heartbeats": replication.failoverByHeartbeats({ ...shared, ...beats, servers: two, faults: { crashStop: { total: 1, of: two } }, network: fifo({ delay }) }),
    "chain": replication.chainReplication(pair),
    "chain-sessions": replication.chainReplication({ ...pair, maxSessions: 1 }),
  }
}
