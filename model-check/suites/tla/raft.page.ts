/**
 * The specification page of Raft's TLA+ specification.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page of the public specification of Raft. */
export const standardRaftPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "A port of Jack Vanlightly's TLA+ specification of Raft, which derives from Ongaro's. Its state counts match those of TLC.",
  idea:
    "A *term* is a numbered period with at most one elected leader. The leader replicates its log one entry at a time, and commits the entries that a majority stores.",
  surprise: "Two servers, two values and two elections already give forty thousand states.",
  promises: "Logs agree on all committed entries, and the leader has every acknowledged value.",
  assumes: "Term, vote and log survive a restart. Messages may be reordered, or delayed forever.",
  doesNotPromise: "Nothing may ever be committed: only safety is checked.",
  good: { configuration: "2-servers", title: "A value is committed", reaches: ({ acked }) => acked.size > 0 },
  state: {
    terms: ({ currentTerm }) =>
      Object.keys(currentTerm).map((server) => `${server}: ${currentTerm[server]}`).join(", "),
    logs: ({ log }) =>
      Object.keys(log).map((server) => `${server}: ${log[server].map(({ value }: any) => value).join(" ") || "empty"}`)
        .join(", "),
  },
  words: {
    start: "There is no leader, and all logs are empty.",
    Restart: ({ args }) => `${args["i"]} restarts, and keeps its term, its vote and its log.`,
    RequestVote: ({ after, args }) => `${args["i"]} requests votes in term ${after.currentTerm[args["i"]]}.`,
    BecomeLeader: ({ args }) => `${args["i"]} becomes the leader.`,
    ClientRequest: ({ args }) => `A client sends ${args["v"]} to ${args["i"]}.`,
    AdvanceCommitIndex: ({ args }) => `${args["i"]} advances its commit index.`,
    AppendEntries: ({ args }) => `${args["i"]} sends ${args["j"]} its next entry, or a heartbeat.`,
    UpdateTerm: ({ args: { m } }) => `${m.dest} learns of term ${m.term}.`,
    HandleRequestVoteRequest: ({ after, args: { m } }) =>
      after.votedFor[m.dest] === m.source
        ? `${m.dest} votes for ${m.source}.`
        : `${m.dest} does not vote for ${m.source}.`,
    HandleRequestVoteResponse: ({ args: { m } }) => `${m.dest} receives the response of ${m.source}.`,
    RejectAppendEntriesRequest: ({ args: { m } }) => `${m.dest} rejects AppendEntries from ${m.source}.`,
    AcceptAppendEntriesRequest: ({ args: { m } }) => `${m.dest} accepts AppendEntries from ${m.source}.`,
    HandleAppendEntriesResponse: ({ args: { m } }) => `${m.dest} receives the response of ${m.source}.`,
  },
  formulas: {
    LeaderHasAllAckedValues: "∀ i, v ∈ acked : leader(i) ∧ (∀ j : currentTerm[j] ≤ currentTerm[i]) ⇒ v ∈ log[i]",
    CommittedEntriesReachMajority:
      "committing ≠ {} ⇒ ∃ i ∈ committing : {j : log[j][commitIndex[i]] = log[i][commitIndex[i]]} ∈ Quorum",
  },
  claims: {
    NoLogDivergence: "logs agree on committed entries",
    LeaderHasAllAckedValues: "a leader has every acknowledged value",
    CommittedEntriesReachMajority: "a majority stores every committed entry",
  },
  configurations: {
    "sabotage-commits-alone": {
      story: {
        id: "commits-alone",
        title: "The leader commits an unreplicated entry",
        why: "The leader does not wait until a majority stores the entry.",
        end: "A committed entry is on only one server.",
        rule: "Commit only entries that a majority stores.",
      },
    },
  },
  next: { "replication/raft-cluster": "the runnable implementation, with clients" },
}
