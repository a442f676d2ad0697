/**
 * What the page of the public specification of Raft says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the public specification of Raft. */
export const standardRaftPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several servers keep the same log, as the author of Raft and others have specified it.",
  idea:
    "Servers elect a leader, term by term. It sends its log to the others, one entry at a time, and commits what a majority has.",
  surprise: "Two servers, two values and two elections are forty thousand states already.",
  promises:
    "Logs agree in all that is committed, and the leader has every value of which a client was told that it is safe.",
  assumes: "Term, vote and log survive a restart. Messages may wait for ever, and come in any order.",
  doesNotPromise: "That anything is committed: this specification says only what must never happen.",
  good: { configuration: "2-servers", title: "A value is committed", reaches: ({ acked }) => acked.size > 0 },
  state: {
    terms: ({ currentTerm }) =>
      Object.keys(currentTerm).map((server) => `${server}: ${currentTerm[server]}`).join(", "),
    logs: ({ log }) =>
      Object.keys(log).map((server) => `${server}: ${log[server].map(({ value }: any) => value).join(" ") || "empty"}`)
        .join(", "),
  },
  words: {
    start: "Nobody leads, and all logs are empty.",
    Restart: ({ args }) => `${args["i"]} restarts, and keeps its term, its vote and its log.`,
    RequestVote: ({ after, args }) => `${args["i"]} asks for votes in term ${after.currentTerm[args["i"]]}.`,
    BecomeLeader: ({ args }) => `${args["i"]} has a majority, and leads.`,
    ClientRequest: ({ args }) => `A client sends ${args["v"]} to ${args["i"]}.`,
    AdvanceCommitIndex: ({ args }) => `${args["i"]} commits what it has.`,
    AppendEntries: ({ args }) => `${args["i"]} sends ${args["j"]} what comes next.`,
    UpdateTerm: ({ args: { m } }) => `${m.dest} hears of term ${m.term}.`,
    HandleRequestVoteRequest: ({ after, args: { m } }) =>
      after.votedFor[m.dest] === m.source
        ? `${m.dest} votes for ${m.source}.`
        : `${m.dest} does not vote for ${m.source}.`,
    HandleRequestVoteResponse: ({ args: { m } }) => `${m.dest} has the answer of ${m.source}.`,
    RejectAppendEntriesRequest: ({ args: { m } }) => `${m.dest} refuses what ${m.source} has sent.`,
    AcceptAppendEntriesRequest: ({ args: { m } }) => `${m.dest} takes what ${m.source} has sent.`,
    HandleAppendEntriesResponse: ({ args: { m } }) => `${m.dest} has the answer of ${m.source}.`,
  },
  claims: {
    NoLogDivergence: "logs agree in what is committed",
    LeaderHasAllAckedValues: "a leader has all that is safe",
    CommittedEntriesReachMajority: "what is committed a majority has",
  },
  configurations: {
    "2-servers": { fails: "One election" },
    restart: { fails: "A server restarts" },
    "2-values": { fails: "One election, two values" },
    "2-elections": { fails: "Another election" },
    "2-elections-2-values": { fails: "Another election, two values" },
    "3-servers": { fails: "Three servers, and none sends anything" },
    "sabotage-commits-alone": {
      fails: "The leader asks no other server",
      story: {
        id: "commits-alone",
        title: "The leader takes its own log for safe",
        why: "It does not wait until a majority has the entry.",
        end: "An entry is committed that one server has.",
        rule: "Commit what a majority has.",
      },
    },
  },
  next: { "replication/raft-cluster": "the same as code that you can run, with clients" },
}
