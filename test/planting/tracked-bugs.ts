/**
 * Bugs from the issue trackers of other implementations, as edits of our rules. The translations are model-labelled.
 *
 * @module
 */
import { type Edit, edit } from "./source-edits.ts"

interface TrackedBug {
  readonly suite: string
  readonly name: string
  /** The public reports, on GitHub. */
  readonly source: string
  /** A configuration of `--core` that reports it. */
  readonly foundBy: string
  readonly edits: ReadonlyArray<Edit>
}

const RAFT = "replication/raft-cluster"
const MULTI_PAXOS = "consensus/multi-paxos"
const FAILOVER = "replication/failover"

/** These were known when the configurations were written. */
const KNOWN: ReadonlyArray<TrackedBug> = [
  {
    // A follower that installs a snapshot keeps its own configuration.
    suite: RAFT,
    name: "install-keeps-own-members",
    source: "async-raft/async-raft#133",
    foundBy: "deployed-all-faults-3",
    edits: [edit(
      `${RAFT}/snapshots`,
      "restore({ ...state, snapshot, log })",
      "restore({ ...state, log, snapshot: { ...snapshot, members: committedMembers(state) } })",
    )],
  },
  {
    // A delayed message makes a follower append the entries again that it has compacted.
    suite: RAFT,
    name: "compacted-entries-appended-again",
    source: "RedisLabs/raft#49, willemt/raft#118",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "index < snapshot.lastIncludedIndex ||", "index === 0 ||")],
  },
  {
    // A follower appends the chunks of a newer snapshot to those of an older one.
    suite: RAFT,
    name: "chunks-of-two-snapshots",
    source: "databendlabs/databend#1035",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/snapshots`, "lastIncludedIndex === incoming.lastIncludedIndex ?", "true ?")],
  },
  {
    // A follower votes while the lease that it has granted lasts.
    suite: RAFT,
    name: "voters-ignore-lease",
    source: "sofastack/sofa-jraft#25",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/election`, "=> isLoyal || role", "=> role")],
  },
  {
    // Two servers with different terms drop each other's pre-vote requests forever.
    suite: RAFT,
    name: "pre-vote-never-syncs-terms",
    source: "etcd-io/etcd#8243, canonical/raft#279",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(`${RAFT}/election`, "RequestPreVote: seeCandidate", "RequestPreVote: () => ignore"),
      edit(`${RAFT}/election`, "term) return vote(false)", "term) return ignore"),
    ],
  },
  {
    // A leader counts messages instead of voters.
    suite: MULTI_PAXOS,
    name: "duplicate-vote-counts",
    source: "alphaonedev/ai-memory-mcp#341",
    foundBy: "five-servers-vote",
    edits: [
      edit(`${MULTI_PAXOS}/leader`, " && !proposal.accepted.includes(from)", ""),
      edit(
        `${MULTI_PAXOS}/leader`,
        "hasQuorum(quorums.phase2, accepted)",
        "quorums.phase2.some((quorum) => quorum.length <= accepted.length)",
      ),
    ],
  },
]

/** These were chosen and translated without sight of the configurations. */
const BLIND: ReadonlyArray<TrackedBug> = [
  {
    // A snapshot records the latest configuration, so truncating the log cannot undo it.
    suite: RAFT,
    name: "snapshot-keeps-uncommitted-members",
    source: "canonical/raft#250, canonical/raft#354",
    foundBy: "deployed-all-faults-3",
    edits: [edit(
      `${RAFT}/snapshots`,
      "members: committedMembers(state),",
      "members: state.log.findLast(({ members }) => members !== null)?.members ?? state.snapshot.members,",
    )],
  },
  {
    // A follower that rejects the entries of its leader forgets its vote.
    suite: RAFT,
    name: "mismatch-clears-vote",
    source: "microsoft/CCF#8094",
    foundBy: "basic-all-faults-3",
    edits: [edit(
      `${RAFT}/replication`,
      "next(state, send(leader, { ...rejection, ...hint }))",
      "next({ ...state, votedFor: null }, send(leader, { ...rejection, ...hint }))",
    )],
  },
  {
    // A new leader serves reads before it has committed an entry of its term.
    suite: RAFT,
    name: "read-before-commit-in-term",
    source: "etcd-io/etcd#7331",
    foundBy: "raft-reads-takes-over",
    edits: [edit(`${RAFT}/reads`, "if (!hasCommittedInTerm(state)) return defer", "")],
  },
  {
    // A retried read reuses the id of its round, so an old confirmation releases the reads that were queued since.
    suite: RAFT,
    name: "retried-read-reuses-round-id",
    source: "etcd-io/etcd#20418, etcd-io/etcd#21399",
    foundBy: "basic-all-faults-3",
    edits: [
      edit(
        `${RAFT}/reads`,
        "asked: role.asked + 1,",
        "asked: 1000 * (settings.clients.indexOf(client) + 1) + sequence,",
      ),
      edit(
        `${RAFT}/reads`,
        "round.asked <= asked &&",
        `roundsOf(role).findIndex((one) => one.asked === round.asked) <=
          roundsOf(role).findLastIndex((one) => one.asked === asked) &&`,
      ),
    ],
  },
  {
    // A leader never resumes replication to a follower that has missed its snapshot.
    suite: RAFT,
    name: "failed-snapshot-never-resent",
    source: "dgraph-io/dgraph#2707",
    foundBy: "slow-link-chunks",
    edits: [
      edit(
        `${RAFT}/snapshots`,
        `progress.mode === "snapshot" ? sendProbe(settings, state, progress) : ignore`,
        "ignore",
      ),
    ],
  },
  {
    // A candidate counts a promise for one of its earlier ballots.
    suite: MULTI_PAXOS,
    name: "stale-promise-counts",
    source: "luohaha/MyPaxos#18",
    foundBy: "step-lemmas",
    edits: [
      edit(
        `${MULTI_PAXOS}/leader`,
        "role.ballot !== ballot || role.promised.includes(from)",
        "role.promised.includes(from)",
      ),
    ],
  },
  {
    // A candidate aligns the votes of its quorum at their ends, and not by slot.
    suite: MULTI_PAXOS,
    name: "promised-logs-merged-from-the-end",
    source: "Cjen1/OCons#21",
    foundBy: "rounds-5",
    edits: [edit(
      `${MULTI_PAXOS}/leader`,
      "promised, votes: withVotes(role.votes, votes)",
      `promised, votes: range(1, Math.max(role.votes.length, votes.length))
        .map((back) => [role.votes.at(-back), votes.at(-back)])
        .map(([own, other]) => own === undefined || other?.ballot > own.ballot ? other : own).toReversed()`,
    )],
  },
  {
    // A deposed primary acknowledges the writes that it was still replicating.
    suite: FAILOVER,
    name: "demoted-primary-acknowledges",
    source: "opensearch-project/OpenSearch#21456",
    foundBy: "all-faults-5",
    edits: [
      edit(
        "replication/primary-backup/server",
        "sessions === null) return join(view)",
        `sessions === null) return next(join(view).state, join(view).commands, Object.keys(state.unanswered)
          .map((client) => send(client, latestResponse(sessions, client, reportsHighestSequence))))`,
      ),
      edit(
        `${FAILOVER}/heartbeats`,
        "return watch({ ...withoutState(view), probation: 0 })",
        `const responses = Object.keys(state.unanswered).filter((client) => client in state.sessions.answers)
          .map((client) => send(client, { _tag: "Response", ...state.sessions.answers[client] }))
        return andThen(next(state, responses), () => watch({ ...withoutState(view), probation: 0 }))`,
      ),
    ],
  },
  {
    // After a promotion, the other replicas keep their own data.
    suite: FAILOVER,
    name: "no-resync-after-promotion",
    source: "elastic/elasticsearch#23503",
    foundBy: "all-faults-5",
    edits: [edit(
      `${FAILOVER}/replica`,
      "installState(state, transfer,",
      "installState(state, { ...transfer, sessions: state.sessions ?? transfer.sessions },",
    )],
  },
  {
    // A failed probe opens the breaker again only at the ordinary threshold.
    suite: "service/circuit-breaker",
    name: "failed-probe-needs-threshold",
    source: "nodeshift/opossum#276, nodeshift/opossum#119",
    foundBy: "two-failures",
    edits: [
      edit("service/circuit-breaker", `state.circuit === "half-open" || state.failures + 1`, "state.failures + 1"),
    ],
  },
  {
    // A compensation that overtakes its step leaves no record, so the step still takes effect.
    suite: "service/saga",
    name: "step-runs-after-its-compensation",
    source: "apache/servicecomb-pack#346, apache/incubator-seata#2711",
    foundBy: "deadline",
    edits: [edit("service/saga", `!== "done") return { ...log, steps }`, `!== "done") return log`)],
  },
  {
    // The cursor does not move past a backend that was skipped, so the next one gets both shares.
    suite: "balance/round-robin",
    name: "cursor-stays-behind-unhealthy",
    source: "apple/servicetalk#3021",
    foundBy: "anything-10",
    edits: [edit("balance/round-robin", "next: (turn + 1)", "next: (next + 1)")],
  },
]

/** All of them. */
export const TRACKED_BUGS: ReadonlyArray<TrackedBug> = [...BLIND, ...KNOWN]
