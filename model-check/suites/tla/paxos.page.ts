/**
 * The text of the specification page for the TLA+ specification of Paxos.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** `v1 in ballot 0 (a1, a2)` */
const votesIn = (messages: ReadonlyArray<any>): string => {
  const votes = messages.filter(({ _tag }) => _tag === "2b").toSorted((one, other) => one.bal - other.bal)
  return [...Map.groupBy(votes, ({ bal, val }) => `${val} in ballot ${bal}`)]
    .map(([what, all]) => `${what} (${all.map(({ acc }) => acc).join(", ")})`).join(", ") || "none"
}

/** The page for the TLA+ specification of Paxos. */
export const paxosPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Lamport's TLA+ specification of Paxos: acceptors choose one value, although messages are lost, delayed or duplicated.",
  idea:
    "A *ballot* is a numbered attempt to get a value chosen. Its leader collects promises and previous votes from a majority, and must propose the value of the latest vote. An acceptor that has promised ignores lower ballots.",
  surprise: "One forgotten promise is enough for two values to be chosen.",
  promises: "At most one value is chosen, despite lost, delayed and duplicated messages, and any number of leaders.",
  assumes:
    "Acceptors never forget their promises and votes. There are no Byzantine faults. Any two majorities intersect.",
  doesNotPromise: "A value need never be chosen, because duelling leaders can preempt each other forever.",
  good: {
    configuration: "2-ballots",
    title: "Without failures, a majority votes for v1",
    reaches: ({ messages }) => messages.where({ _tag: "2b", bal: 0, val: "v1" }).length === 2,
  },
  state: {
    votes: ({ messages }) => votesIn(messages),
    promises: ({ maxBal }) =>
      Object.keys(maxBal).flatMap((a) => maxBal[a] < 0 ? [] : `${a}: ${maxBal[a]}`).join(", ") || "none",
  },
  words: {
    start: "No acceptor has voted.",
    phase1a: ({ args }) => `The leader of ballot ${args["bal"]} requests promises.`,
    phase1b: ({ args, before }) => {
      const { [args["acc"]]: vote } = before.maxVal
      return `${args["acc"]} joins ballot ${args["bal"]}. ${
        vote === "none" ? "It has not voted." : `It had voted ${vote}.`
      }`
    },
    phase2aFree: ({ args }) => `The leader of ballot ${args["bal"]} proposes ${args["val"]}.`,
    phase2aBound: ({ args }) =>
      `The leader of ballot ${args["report"].bal} proposes ${args["val"]} after a reported vote.`,
    phase2b: ({ args }) => `${args["acc"]} votes for ${args["val"]} in ballot ${args["bal"]}.`,
  },
  claims: {
    agreement: "at most one value is chosen",
    votesBelowPromise: "no acceptor has voted in a ballot that it has not joined",
    promisesKept: "acceptors keep their promises",
    proposalsSafe: "no proposal contradicts an earlier ballot",
  },
  configurations: {
    "sabotage-promise-forgotten": {
      story: {
        id: "promise-forgotten",
        title: "A forgotten promise lets two values be chosen",
        why: "Both acceptors join ballot 1, but still vote in ballot 0. The leader of ballot 1 cannot know that.",
        end: "A majority has voted for v1, and a majority for v2.",
        rule: "After a promise, never vote in a lower ballot. Persist the promise.",
      },
    },
    "sabotage-votes-ignored": {
      story: {
        id: "votes-ignored",
        title: "An ignored vote lets two values be chosen",
        why: "The leader learns that an acceptor has voted for v1, which may already be chosen, but proposes v2.",
        end: "A majority has voted for v1, and a majority for v2.",
        rule: "Propose the value of the latest reported vote.",
      },
    },
    "sabotage-disjoint-quorums": {
      story: {
        id: "no-majority",
        title: "With disjoint quorums, two values are chosen",
        why: "Each ballot is decided by a different acceptor, and neither knows of the other's vote.",
        end: "a1 has chosen v2, and a2 has chosen v1.",
        rule: "Use quorums that always intersect, such as majorities.",
      },
    },
  },
  next: {
    "tla/voting": "the abstract algorithm that it refines",
    "consensus/single-decree-paxos": "a runnable implementation that tolerates crashes",
  },
}
