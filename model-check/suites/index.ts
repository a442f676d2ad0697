/**
 * The shipped suites, in the order in which they run.
 *
 * @module
 */
import type { Suite } from "../suite-definition/suite.ts"
import { withoutAudits } from "./audit-exemption.ts"
import { consistentHashingSuite } from "./balance/consistent-hashing.ts"
import { envoyHealthCheckSuite } from "./balance/envoy-health-check.ts"
import { failingFastSuite } from "./balance/failing-fast.ts"
import { haproxyRoundRobinSuite } from "./balance/haproxy-round-robin.ts"
import { healthCheckSuite } from "./balance/health-check.ts"
import { herdSuite } from "./balance/herd.ts"
import { jumpHashSuite } from "./balance/jump-hash.ts"
import { leastConnectionsSuite } from "./balance/least-connections.ts"
import { maglevSuite } from "./balance/maglev.ts"
import { powerOfTwoChoicesSuite } from "./balance/power-of-two-choices.ts"
import { rendezvousSuite } from "./balance/rendezvous.ts"
import { retryingSuite } from "./balance/retrying.ts"
import { roundRobinSuite } from "./balance/round-robin.ts"
import { smoothWeightedRoundRobinSuite } from "./balance/smooth-weighted-round-robin.ts"
import { uniformRandomSuite } from "./balance/uniform-random.ts"
import { weightedRandomSuite } from "./balance/weighted-random.ts"
import { paxosCommitProcessesSuite } from "./commit/paxos-commit.ts"
import { presumedAbortSuite } from "./commit/presumed-abort.ts"
import { threePhaseCommitSuite } from "./commit/three-phase-commit.ts"
import { twoPhaseCommitSuite } from "./commit/two-phase-commit.ts"
import { multiPaxosSuite } from "./consensus/multi-paxos.ts"
import { singleDecreePaxosSuite } from "./consensus/single-decree-paxos.ts"
import { databaseLockSuite } from "./lock/database-lock.ts"
import { fencedLeaseSuite } from "./lock/fenced-lease.ts"
import { leaderElectionSuite } from "./lock/leader-election.ts"
import { maekawaSuite } from "./lock/maekawa.ts"
import { optimisticLockSuite } from "./lock/optimistic-lock.ts"
import { pessimisticLockSuite } from "./lock/pessimistic-lock.ts"
import { pooledLockSuite } from "./lock/pooled-lock.ts"
import { queueLockSuite } from "./lock/queue-lock.ts"
import { readerWriterLockSuite } from "./lock/reader-writer-lock.ts"
import { redlockSuite } from "./lock/redlock.ts"
import { replicatedLockSuite } from "./lock/replicated-lock.ts"
import { ricartAgrawalaSuite } from "./lock/ricart-agrawala.ts"
import { semaphoreSuite } from "./lock/semaphore.ts"
import { tokenLockSuite } from "./lock/token-lock.ts"
import { abdRegisterSuite } from "./replication/abd-register.ts"
import { chainReplicationSuite } from "./replication/chain-replication.ts"
import { failoverSuite } from "./replication/failover.ts"
import { heartbeatSuite } from "./replication/heartbeat.ts"
import { primaryBackupSuite } from "./replication/primary-backup.ts"
import { raftClusterSuite } from "./replication/raft-cluster.ts"
import { raftElectionsSuite } from "./replication/raft-elections.ts"
import { raftReadsSuite } from "./replication/raft-reads.ts"
import { raftSuite } from "./replication/raft.ts"
import { redundantWorkersSuite } from "./replication/redundant-workers.ts"
import { viewstampedReplicationSuite } from "./replication/viewstamped-replication.ts"
import { choreographedSagaSuite } from "./service/choreographed-saga.ts"
import { circuitBreakerSuite } from "./service/circuit-breaker.ts"
import { deadlineSuite } from "./service/deadline.ts"
import { idempotencyKeySuite } from "./service/idempotency-key.ts"
import { retryBudgetSuite } from "./service/retry-budget.ts"
import { sagaIsolationSuite } from "./service/saga-isolation.ts"
import { sagaShopSuite } from "./service/saga-shop.ts"
import { sagaSuite } from "./service/saga.ts"
import { shopSuite } from "./service/shop.ts"
import { transactionalOutboxSuite } from "./service/transactional-outbox.ts"
import { incrementLockSuite } from "./stateright/increment-lock.ts"
import { incrementSuite } from "./stateright/increment.ts"
import { linearizableRegisterSuite } from "./stateright/linearizable-register.ts"
import { paxosRegisterSuite } from "./stateright/paxos-register.ts"
import { acpSuite } from "./tla/acp.ts"
import { barriersSuite } from "./tla/barriers.ts"
import { chainReplicationSpecificationSuite } from "./tla/chain-replication.ts"
import { consensusSuite } from "./tla/consensus.ts"
import { diningPhilosophersSuite } from "./tla/dining-philosophers.ts"
import { distributedReplicatedLogSuite } from "./tla/distributed-replicated-log.ts"
import { huangSuite } from "./tla/huang.ts"
import { liveHourClockSuite } from "./tla/live-hour-clock.ts"
import { paxosCommitSuite } from "./tla/paxos-commit.ts"
import { paxosSuite } from "./tla/paxos.ts"
import { petersonSuite } from "./tla/peterson.ts"
import { prisonersSuite } from "./tla/prisoners.ts"
import { standardRaftSuite } from "./tla/raft.ts"
import { simpleAllocatorSuite } from "./tla/simple-allocator.ts"
import { transactionCommitSuite } from "./tla/transaction-commit.ts"
import { twoPhaseBackupSuite } from "./tla/two-phase-backup.ts"
import { twoPhaseSuite } from "./tla/two-phase.ts"
import { viewstampedReplicationSpecificationSuite } from "./tla/viewstamped-replication.ts"
import { votingSuite } from "./tla/voting.ts"
import { tutorialConsensusSuite } from "./tutorials/paxos.ts"
import { tutorialLockSuite } from "./tutorials/redis-lock.ts"
import { tutorialRoundRobinSuite } from "./tutorials/round-robin.ts"
import { tutorialCommitSuite } from "./tutorials/two-phase-commit.ts"

/**
 * All shipped suites.
 *
 * @category Suites
 */
export const suites: ReadonlyArray<Suite> = [
  transactionCommitSuite,
  twoPhaseSuite,
  paxosCommitSuite,
  twoPhaseBackupSuite,
  consensusSuite,
  votingSuite,
  paxosSuite,
  petersonSuite,
  acpSuite,
  simpleAllocatorSuite,
  diningPhilosophersSuite,
  prisonersSuite,
  barriersSuite,
  huangSuite,
  liveHourClockSuite,
  distributedReplicatedLogSuite,
  chainReplicationSpecificationSuite,
  standardRaftSuite,
  viewstampedReplicationSpecificationSuite,
  incrementSuite,
  incrementLockSuite,
  paxosRegisterSuite,
  linearizableRegisterSuite,
  twoPhaseCommitSuite,
  presumedAbortSuite,
  threePhaseCommitSuite,
  paxosCommitProcessesSuite,
  singleDecreePaxosSuite,
  multiPaxosSuite,
  tutorialLockSuite,
  tutorialRoundRobinSuite,
  tutorialCommitSuite,
  tutorialConsensusSuite,
  roundRobinSuite,
  smoothWeightedRoundRobinSuite,
  haproxyRoundRobinSuite,
  optimisticLockSuite,
  ricartAgrawalaSuite,
  pessimisticLockSuite,
  uniformRandomSuite,
  weightedRandomSuite,
  leastConnectionsSuite,
  powerOfTwoChoicesSuite,
  maekawaSuite,
  queueLockSuite,
  databaseLockSuite,
  pooledLockSuite,
  fencedLeaseSuite,
  tokenLockSuite,
  redlockSuite,
  replicatedLockSuite,
  leaderElectionSuite,
  consistentHashingSuite,
  maglevSuite,
  rendezvousSuite,
  jumpHashSuite,
  healthCheckSuite,
  envoyHealthCheckSuite,
  semaphoreSuite,
  readerWriterLockSuite,
  failingFastSuite,
  herdSuite,
  retryingSuite,
  abdRegisterSuite,
  redundantWorkersSuite,
  raftSuite,
  raftClusterSuite,
  raftElectionsSuite,
  raftReadsSuite,
  primaryBackupSuite,
  chainReplicationSuite,
  heartbeatSuite,
  failoverSuite,
  viewstampedReplicationSuite,
  idempotencyKeySuite,
  transactionalOutboxSuite,
  sagaSuite,
  choreographedSagaSuite,
  sagaIsolationSuite,
  circuitBreakerSuite,
  retryBudgetSuite,
  deadlineSuite,
  shopSuite,
  sagaShopSuite,
].map(withoutAudits)
