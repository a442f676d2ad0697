/**
 * The text of the specification page for the TLA+ specification of Paxos Commit.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { allCommitted, RM_PROPERTIES, RM_STATE, RM_WORDS } from "../resource-manager-narration.ts"

/** The value that the leader of a ballot has proposed. */
const proposed = (messages: ReadonlyArray<any>, { bal, rm }: any): string =>
  messages.find((message) => message._tag === "Phase2a" && message.ins === rm && message.bal === bal)?.val ?? "nothing"

/** The page for the TLA+ specification of Paxos Commit. */
export const paxosCommitPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Gray and Lamport's TLA+ specification of Paxos Commit: atomic commitment that does not depend on a single transaction manager.",
  idea:
    "Acceptors agree on the vote of each resource manager with Paxos, in numbered attempts called *ballots*. The transaction commits if every vote is “prepared”.",
  surprise: "Each vote is a separate instance of consensus.",
  promises:
    "No resource manager commits while another aborts, despite lost, delayed and duplicated messages, and any number of leaders.",
  assumes: "Acceptors never forget their promises and votes. Any two majorities intersect.",
  doesNotPromise:
    "There is no decision while a majority of acceptors is down, or while leaders keep preempting each other.",
  good: {
    configuration: "1-rm",
    title: "Three acceptors store one resource manager's vote",
    reaches: allCommitted,
  },
  state: {
    ...RM_STATE,
    "votes of the acceptors": ({ aState }) =>
      Object.values<any>(aState).flatMap((servers) =>
        Object.keys(servers).flatMap((a) => servers[a].val === "none" ? [] : `${a}: ${servers[a].val}`)
      ).join(", ") || "none",
  },
  words: {
    ...RM_WORDS,
    phase1a: ({ args }) => `A leader starts ballot ${args["bal"]} for ${args["rm"]}.`,
    phase1b: ({ args }) => `${args["acc"]} joins ballot ${args["bal"]}.`,
    phase2a: ({ after, args }) => `The leader proposes “${proposed(after.messages, args)}”.`,
    phase2b: ({ args }) => `${args["acc"]} votes “${args["val"]}” in ballot ${args["bal"]}.`,
    decideCommit: "The leader decides to commit.",
    decideAbort: "The leader decides to abort.",
  },
  claims: RM_PROPERTIES,
  configurations: {
    "sabotage-votes-ignored": {
      story: {
        id: "votes-ignored",
        title: "A new leader aborts a committed transaction",
        why: "The leader times out and proposes to abort, although a2 has reported its vote for “prepared”.",
        end: "rm1 receives “commit”, and then “abort”.",
        rule: "Propose the latest reported vote. Propose to abort only if no acceptor in the majority has voted.",
      },
    },
    "sabotage-promise-forgotten": {
      story: {
        id: "promise-forgotten",
        title: "Broken promises let both outcomes be chosen",
        why: "Two acceptors have joined ballot 1, but still vote in ballot 0. Each outcome gets a majority.",
        end: "rm1 receives “commit”, and then “abort”.",
        rule: "After a promise, never vote in a lower ballot.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "a runnable implementation that tolerates crashes",
    "tla/two-phase": "a simpler protocol that depends on one transaction manager",
  },
}
