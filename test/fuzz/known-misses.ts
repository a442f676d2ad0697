/**
 * The seeded bugs that the fuzzing tests do not find, in alphabetical order. The seed is fixed, so the tests compare
 * these lists exactly: a new miss fails, and so does an entry that is now found. A change of the scheduler may move a
 * few hard bugs in either direction; a list that grows means that it finds less.
 *
 * @module
 */

/** The seed for which these lists hold. `TOUCHSTONE_SEED` does not change it. */
export const SEED = 1

/** With their own constants, in 10,000 walks. */
export const MISSED: ReadonlyArray<string> = [
  "balance/smooth-weighted-round-robin/after-recovery-2-1-1",
  "consensus/multi-paxos/sabotage-lowest-vote-taken",
  "lock/leader-election/paused-2",
  "lock/leader-election/sabotage-accepts-old-response",
  "lock/pessimistic-lock/sabotage-late-extension",
  "replication/abd-register/sabotage-operation-forgotten",
  "replication/chain-replication/sabotage-not-fenced",
  "replication/primary-backup/sabotage-not-fenced",
  "replication/raft-reads/clocks-apart-read",
  "replication/viewstamped-replication/two-crashes",
  "replication/viewstamped-replication/views-forgotten",
]

/** With five replicas, in 3,000 walks of `guidedWalks`. The faults that expose a bug among three may be too few. */
export const MISSED_BY_GUIDED_WALKS: ReadonlyArray<string> = [
  "replication/abd-register/sabotage-version-forgotten",
  "replication/chain-replication/sabotage-history-without-sent",
  "replication/chain-replication/sabotage-join-dropped",
  "replication/chain-replication/sabotage-no-deduplication",
  "replication/chain-replication/sabotage-same-incarnation",
  "replication/chain-replication/slow-and-restarts",
  "replication/failover/sabotage-join-dropped",
  "replication/failover/slow-and-restarts",
  "replication/primary-backup/sabotage-not-fenced",
  "replication/primary-backup/slow-and-restarts",
  "replication/raft-cluster/disk-lost",
  "replication/raft-cluster/sabotage-joined-never-campaigns",
  "replication/raft-cluster/sabotage-log-forgotten",
  "replication/raft-cluster/sabotage-no-op-omitted",
  "replication/raft-cluster/sabotage-probe-skipped",
  "replication/raft-cluster/sabotage-removed-never-campaigns",
  "replication/raft-cluster/sabotage-snapshot-without-answers",
  "replication/raft-cluster/sabotage-suffix-dropped",
  "replication/raft-reads/clocks-apart",
  "replication/raft-reads/clocks-apart-read",
  "replication/raft-reads/sabotage-lease-forgotten",
  "replication/raft-reads/sabotage-read-stranded",
  "replication/raft/earlier-term-committed",
  "replication/viewstamped-replication/sabotage-lost-response",
  "replication/viewstamped-replication/sabotage-no-round",
  "replication/viewstamped-replication/sabotage-not-fenced",
  "replication/viewstamped-replication/sabotage-one-answer",
  "replication/viewstamped-replication/two-crashes",
  "replication/viewstamped-replication/views-forgotten",
]
