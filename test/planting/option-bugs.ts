/**
 * The seeded bugs that no spy can read from their configurations, mostly because an option turns a rule off there.
 * Planted, such a bug overrides that option everywhere.
 *
 * @module
 */
import { account } from "../../model-check/suites/account.ts"
import { raftSabotage } from "../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { next } from "../../model-check/suites/sabotage.ts"
import { type QuorumSystem, unanimous } from "../../src/consensus/index.ts"
import { type Bug, inOptions, inProcesses } from "./planted-bug.ts"

const withOptions = (of: string, options: object): Bug => inOptions(of, () => options)

/** Overrides some fields of an option that is a record. */
const withFields = (of: string, option: string, fields: object): Bug =>
  inOptions(of, (definition) => ({ [option]: { ...definition[option], ...fields } }))

type QuorumChange = (quorums: QuorumSystem) => Partial<QuorumSystem>

const withQuorums = (of: string, change: QuorumChange): Bug =>
  inOptions(of, ({ quorums }) => ({ quorums: { ...quorums, ...change(quorums) } }))

const promiseMissing: QuorumChange = ({ phase1 }) => ({ phase1: phase1.map((quorum) => quorum.slice(1)) })
const voteMissing: QuorumChange = ({ phase2 }) => ({ phase2: phase2.map((quorum) => quorum.slice(1)) })
const twoPromises: QuorumChange = ({ phase1 }) => ({ phase1: phase1.map((quorum) => quorum.slice(0, 2)) })
const allAwaited: QuorumChange = ({ members }) => unanimous(members)
const disjoint: QuorumChange = ({ members }) => {
  const alone = members.map((name) => [name])
  return { phase1: alone, phase2: alone }
}

/** The bugs by suite, and by the name of their configuration without `sabotage-`. */
export const OPTION_BUGS: { readonly [suite: string]: { readonly [bug: string]: Bug | undefined } | undefined } = {
  "consensus/single-decree-paxos": {
    "disjoint-quorums": withQuorums("singleDecreePaxos", disjoint),
    "promise-missing": withQuorums("singleDecreePaxos", promiseMissing),
    "proposal-unsafe": withQuorums("singleDecreePaxos", promiseMissing),
    "vote-missing": withQuorums("singleDecreePaxos", voteMissing),
    "vote-assumed": withQuorums("singleDecreePaxos", voteMissing),
    "all-awaited": withQuorums("singleDecreePaxos", allAwaited),
    "silent-refusal": withOptions("singleDecreePaxos", { sendsNacks: false }),
    "value-invented": inOptions(
      "singleDecreePaxos",
      ({ proposals }) => ({ proposals: proposals.map((one: object) => ({ ...one, value: "v0" })) }),
    ),
  },
  "consensus/multi-paxos": {
    "promise-missing": withQuorums("multiPaxos", promiseMissing),
    "vote-missing": withQuorums("multiPaxos", voteMissing),
    "two-promises-of-five": withQuorums("multiPaxos", twoPromises),
    "all-awaited": withQuorums("multiPaxos", allAwaited),
    "silent-refusal": withOptions("multiPaxos", { sendsNacks: false }),
    "heartbeats-unacknowledged": withOptions("multiPaxos", { acknowledgedHeartbeats: false }),
    "promise-too-large": withOptions("multiPaxos", { batchBytes: Infinity }),
    "contacts-ignored": inOptions(
      "multiPaxos",
      ({ contacts, quorums }) => ({ contacts: contacts.map(() => quorums.members) }),
    ),
  },
  "replication/raft-cluster": {
    // The suite's own version computes the results of a counter, but these walks replicate an account.
    "answered-early": inProcesses({ target: "s", change: raftSabotage(account).answeredEarly }),
    "removed-disrupts": withOptions("raftCluster", { preVote: false, checkQuorum: false, stickyLeader: false }),
    "no-check-quorum": withOptions("raftCluster", { checkQuorum: false }),
    "equal-timeouts": withFields("raftCluster", "timing", { jitter: 0 }),
    "no-catch-up": withOptions("raftCluster", { learners: false }),
    "unbounded-messages": withFields("raftCluster", "limits", { batchEntries: 1_000, batchBytes: 1_000_000 }),
    "no-op-omitted": withOptions("raftCluster", { leaderNoOp: false }),
    "entries-resent": withOptions("raftCluster", { pipelining: false }),
    "no-retention": withFields("raftCluster", "limits", { retention: 0 }),
    "heartbeat-resends": withOptions("raftCluster", { emptyHeartbeats: false }),
    "heartbeat-resends-snapshot": withOptions("raftCluster", { emptyHeartbeats: false }),
  },
  "lock/pessimistic-lock": { "extends-once": withOptions("pessimisticLock", { resendsExtend: false }) },
  "replication/failover": {
    "not-fenced": withFields("failover", "safeguards", { fences: false }),
    "deaf-primary-stays": withOptions("failoverByHeartbeats", {
      yieldsWhenUnanswered: false,
      checksReception: false,
      dataCountsAsHeartbeat: false,
    }),
    "deaf-replica-promoted": withOptions("failoverByHeartbeats", { checksReception: false }),
    "deaf-joiner-stays": withOptions("failoverByHeartbeats", { checksReception: false }),
  },
  "service/idempotency-key": { "keys-not-scoped": withOptions("idempotencyKey", { keyScope: "global" }) },
  "service/circuit-breaker": {
    "ids-reused": inProcesses({ target: "c", change: { restart: (_, state) => next(state) } }),
  },
}
