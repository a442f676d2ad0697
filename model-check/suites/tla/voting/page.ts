/**
 * What the page of voting says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of voting. */
export const votingPage: ProtocolPage = {
  group: "specifications",
  purpose: "Servers choose one value by votes, although none waits for all of them.",
  idea:
    "There are numbered ballots. A value is chosen when a majority votes for it in one ballot. A server votes only for a value that no earlier ballot can contradict.",
  surprise: "Paxos without messages: all that matters is which server votes when.",
  promises: "At most one value is chosen, and it stays.",
  assumes: "Any two majorities have a server in common. A server knows what others have voted: here it need not ask.",
  doesNotPromise: "That a value is chosen. Servers may begin new ballots again and again.",
  good: {
    configuration: "2-ballots",
    title: "Two of three vote for v1: it is chosen",
    reaches: ({ votes }) => votes.a1.has({ bal: 0, val: "v1" }) && votes.a2.has({ bal: 0, val: "v1" }),
  },
  state: {
    votes: ({ votes }) =>
      Object.keys(votes).flatMap((a) => votes[a].map(({ bal, val }: any) => `${a}: ${val} in ${bal}`)).join(", ") ||
      "none",
  },
  words: {
    start: "Nobody has voted.",
    increaseMaxBal: ({ args }) => `${args["a"]} joins ballot ${args["b"]}, and ignores earlier ones.`,
    voteFor: ({ args }) => `${args["a"]} votes for ${args["v"]} in ballot ${args["shown"].bal}.`,
  },
  claims: {
    votesSafe: "no vote contradicts an earlier ballot",
    oneValuePerBallot: "a ballot has one value",
    chooses: "what is chosen stays",
  },
  configurations: {
    "2-ballots": { fails: "Two ballots" },
    "3-ballots": { fails: "Three ballots" },
    "sabotage-disjoint-quorums": {
      fails: "One vote is enough",
      story: {
        id: "no-majority",
        title: "Without a majority, two values are chosen",
        why: "One server is enough to choose a value. The two that choose need not have heard of each other.",
        end: "a1 has chosen v1, and a2 has chosen v2.",
        rule: "Any two groups that can choose have a server in common, as majorities do.",
      },
    },
  },
  next: {
    "tla/paxos": "how servers find out what others have voted",
    "tla/consensus": "what it must achieve",
  },
}
