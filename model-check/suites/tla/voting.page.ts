/**
 * The text of the specification page for voting.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for voting. */
export const votingPage: ProtocolPage = {
  group: "specifications",
  purpose: "Lamport's abstract voting algorithm, which Paxos refines: acceptors choose one value by voting in quorums.",
  idea:
    "A *ballot* is a numbered round of voting. A value is chosen when a quorum votes for it in one ballot. An acceptor votes only for a value that no lower ballot can contradict.",
  surprise: "The safety of Paxos depends only on the acceptors' votes, not on messages.",
  promises: "At most one value is chosen, and it never changes.",
  assumes: "Any two quorums intersect. An acceptor can read the votes of the others directly.",
  doesNotPromise: "A value need never be chosen, because acceptors can keep joining higher ballots.",
  good: {
    configuration: "2-ballots",
    title: "Two of three acceptors choose v1",
    reaches: ({ votes }) => votes.a1.has({ bal: 0, val: "v1" }) && votes.a2.has({ bal: 0, val: "v1" }),
  },
  state: {
    votes: ({ votes }) =>
      Object.keys(votes).flatMap((a) => votes[a].map(({ bal, val }: any) => `${a}: ${val} in ${bal}`)).join(", ") ||
      "none",
  },
  words: {
    start: "No acceptor has voted.",
    increaseMaxBal: ({ args }) => `${args["a"]} joins ballot ${args["b"]}, and ignores lower ones.`,
    voteFor: ({ args }) => `${args["a"]} votes for ${args["v"]} in ballot ${args["shown"].bal}.`,
  },
  claims: {
    votesSafe: "no vote contradicts an earlier ballot",
    oneValuePerBallot: "all votes in a ballot are for the same value",
    chooses: "a chosen value never changes",
  },
  configurations: {
    "sabotage-disjoint-quorums": {
      story: {
        id: "no-majority",
        title: "With disjoint quorums, two values are chosen",
        why: "One acceptor can choose a value alone, and need not know of the other's vote.",
        end: "a1 has chosen v1, and a2 has chosen v2.",
        rule: "Any two quorums must intersect, as majorities do.",
      },
    },
  },
  next: {
    "tla/paxos": "an implementation with messages",
    "tla/consensus": "the specification that it refines",
  },
}
