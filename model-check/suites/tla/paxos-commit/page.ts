/**
 * What the page of the specification of Paxos Commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { allCommitted, RM_CLAIMS, RM_STATE, RM_WORDS } from "../../resource-manager-telling.ts"

/** What the leader of a ballot has proposed. */
const proposed = (messages: ReadonlyArray<any>, { bal, rm }: any): string =>
  messages.find((message) => message._tag === "Phase2a" && message.ins === rm && message.bal === bal)?.val ?? "nothing"

/** The page of the specification of Paxos Commit. */
export const paxosCommitPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several databases commit a transaction, or none does. They do not wait for a single manager.",
  idea:
    "Three servers or more remember the vote of each database, and agree on it by Paxos. The transaction is committed if all votes are “prepared”.",
  surprise: "Each vote is an agreement of its own.",
  promises:
    "It never happens that one database commits and another aborts, whatever is lost, late or repeated, and however many lead.",
  assumes: "Servers remember their promises and votes. Any two majorities of them have a server in common.",
  doesNotPromise: "An answer while a majority of the servers is down, or while leaders interrupt each other.",
  good: {
    configuration: "1-rm",
    title: "One database, and three servers that remember its vote",
    reaches: allCommitted,
  },
  state: {
    ...RM_STATE,
    "votes of the servers": ({ aState }) =>
      Object.values<any>(aState).flatMap((servers) =>
        Object.keys(servers).flatMap((a) => servers[a].val === "none" ? [] : `${a}: ${servers[a].val}`)
      ).join(", ") || "none",
  },
  words: {
    ...RM_WORDS,
    phase1a: ({ args }) => `A leader begins ballot ${args["bal"]} for ${args["rm"]}.`,
    phase1b: ({ args }) => `${args["acc"]} joins ballot ${args["bal"]}.`,
    phase2a: ({ after, args }) => `The leader proposes “${proposed(after.messages, args)}”.`,
    phase2b: ({ args }) => `${args["acc"]} votes “${args["val"]}” in ballot ${args["bal"]}.`,
    decideCommit: "A majority has voted “prepared”: commit.",
    decideAbort: "A majority has voted “aborted”: abort.",
  },
  claims: RM_CLAIMS,
  configurations: {
    "1-rm": { fails: "One database, three servers" },
    "2-rms": { fails: "Two databases, three servers" },
    "one-acceptor": { fails: "Three databases, one server: this is two-phase commit" },
    "sabotage-votes-ignored": {
      fails: "A new leader does not look at the votes",
      story: {
        id: "votes-ignored",
        title: "A new leader aborts what is committed",
        why: "It has lost patience, and aborts. It has heard that a2 voted “prepared”, and ignores it.",
        end: "rm1 hears “commit”, and then “abort”.",
        rule: "Propose the vote that you hear of. Abort only if no server has voted.",
      },
    },
    "sabotage-promise-forgotten": {
      fails: "A server votes in a ballot that it has promised to ignore",
      story: {
        id: "promise-forgotten",
        title: "Two servers break a promise, and both happen",
        why: "They have joined ballot 1, and still vote in ballot 0. So a majority votes for each.",
        end: "rm1 hears “commit”, and then “abort”.",
        rule: "After a promise, vote in no earlier ballot.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "the same with crashes, as code that you can run",
    "tla/two-phase": "simpler, with one manager for whom all must wait",
  },
}
