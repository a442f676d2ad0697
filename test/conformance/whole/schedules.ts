/**
 * The schedules of all end-to-end systems, keyed by the configuration that models the same bug, and the violations that
 * clients cannot observe.
 *
 * @module
 */
import { lockSchedules } from "./lock-schedules.ts"
import { raftSchedules } from "./raft-schedules.ts"
import type { Schedule } from "./schedule.ts"
import { shopSchedules } from "./shop-schedules.ts"

export const schedules: { readonly [configuration: string]: Schedule } = {
  ...raftSchedules,
  ...lockSchedules,
  ...shopSchedules,
}

/** For each other violation, why no history reveals it. */
export const unobservable: { readonly [configuration: string]: string } = {
  "replication/raft-cluster/sabotage-nobody-told": "clients wait forever for a response",
  "replication/raft-cluster/sabotage-removed-never-campaigns": "no leader is elected, so requests go unanswered",
  "replication/raft-cluster/sabotage-removed-disrupts": "leaders are deposed repeatedly, which only delays responses",
  "replication/raft-cluster/sabotage-no-check-quorum": "the leader commits nothing, so requests go unanswered",
  "replication/raft-cluster/sabotage-equal-timeouts": "no leader is elected, so requests go unanswered",
  "replication/raft-cluster/sabotage-no-catch-up": "the leader commits nothing, so requests go unanswered",
  "replication/raft-cluster/sabotage-unbounded-messages": "a follower never catches up, which only costs availability",
  "replication/raft-cluster/sabotage-joined-never-campaigns": "no leader is elected, so requests go unanswered",
  "replication/raft-cluster/sabotage-match-index-kept": "a server never rejoins, which only costs availability",
  "replication/raft-cluster/sabotage-hint-cycle": "the client gets no response, which no history can show to be wrong",
  "replication/raft-cluster/sabotage-gap-ignored": "a follower never catches up, which only costs availability",
  "replication/raft-cluster/sabotage-entries-resent": "duplicate entries only cost bandwidth",
  "replication/raft-cluster/sabotage-heartbeat-resends": "duplicate entries only cost bandwidth",
  "replication/raft-cluster/sabotage-heartbeat-resends-snapshot": "duplicate snapshots only cost bandwidth",
  "replication/raft-cluster/sabotage-probe-skipped": "duplicate entries only cost bandwidth",
  "replication/raft-cluster/sabotage-missing-chunk-ignored": "a follower never catches up",
  "replication/raft-cluster/sabotage-no-op-omitted": "the next write commits the earlier entries",
  "replication/raft-cluster/sabotage-session-opened-early": "a request expires needlessly, which any request may",
  "replication/raft-cluster/sabotage-no-retention": "a follower never catches up, which only costs availability",
  "replication/raft-cluster/sabotage-change-repeated": "a member is removed, which only costs availability",
  "replication/raft-cluster/sabotage-other-removed": "the wrong member is removed, which only costs availability",
  "replication/raft-cluster/sabotage-not-consistent-logs": "clients see no logs; see sabotage-not-consistent",
  "replication/raft-cluster/sabotage-earlier-term-committed": "clients see no refinement; see sabotage-figure-8",
  "replication/raft-reads/sabotage-reads-restart": "reads go unanswered",
  "replication/raft-reads/sabotage-read-stranded": "a read goes unanswered",
  "replication/raft-reads/clocks-apart": "two servers may serve local reads, but no client writes",
  "lock/pessimistic-lock/paused-2": "a lease may end while its owner is paused, so that is right",
  "lock/pessimistic-lock/starves-2": "a client is rejected repeatedly, but only while the lock is held",
  "lock/pessimistic-lock/sabotage-no-expiry-after-crash": "the lock stays locked, as it may",
  "lock/pessimistic-lock/sabotage-no-expiry-after-crash-7": "the lock stays locked, as it may",
  "lock/pessimistic-lock/sabotage-no-lease": "the lock stays locked, as it may",
  "lock/pessimistic-lock/sabotage-revived": "a client unknowingly reacquires the lock, which only delays others",
  "lock/pessimistic-lock/sabotage-extends-once": "a holder loses the lock at the end of its term, as it may",
  "lock/pessimistic-lock/sabotage-waits-for-ever": "a client waits forever for a response",
  "lock/pessimistic-lock/sabotage-waits-for-ever-unfinished": "a client waits forever for a response",
  "lock/pessimistic-lock/sabotage-no-lease-stays-held": "the lock stays locked, as it may",
  "lock/pessimistic-lock/sabotage-given-twice-disowns": "only the server knows the owner; see sabotage-given-twice",
  "lock/pessimistic-lock/sabotage-mute-server": "clients wait forever for a response",
  "service/shop/sabotage-no-recovery": "a book stays reserved for a customer that no longer waits for an answer",
  "service/shop/recovery-spent": "a book stays reserved for a customer that no longer waits for an answer",
  "service/shop/sabotage-never-released": "orders go to other services, which give the same results",
  "service/shop/one-service": "customers wait forever for a response",
  "service/shop/sticky-balancer": "customers wait forever for a response",
  "service/shop/sabotage-asks-once": "a customer waits forever for a response",
}
