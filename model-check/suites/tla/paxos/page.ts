/**
 * What the page of the specification of Paxos says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** `v1 in ballot 0 (a1, a2)` */
const votesIn = (messages: ReadonlyArray<any>): string => {
  const votes = messages.filter(({ _tag }) => _tag === "2b").toSorted((one, other) => one.bal - other.bal)
  return [...Map.groupBy(votes, ({ bal, val }) => `${val} in ballot ${bal}`)]
    .map(([what, all]) => `${what} (${all.map(({ acc }) => acc).join(", ")})`).join(", ") || "none"
}

/** The page of the specification of Paxos. */
export const paxosPage: ProtocolPage = {
  group: "specifications",
  purpose: "Servers choose one value, although messages are lost, late or repeated.",
  idea:
    "The leader of a ballot first asks a majority what it has voted. It must propose the value of the latest vote. Each server promises to ignore earlier ballots.",
  surprise: "One forgotten promise, and two values are chosen.",
  promises: "At most one value is chosen, whatever is lost, late or repeated, and however many believe that they lead.",
  assumes: "Servers remember their promises and their votes. Nobody lies. Any two majorities have a server in common.",
  doesNotPromise: "That a value is chosen. Two leaders can disturb each other for ever.",
  good: {
    configuration: "2-ballots",
    title: "When nothing fails: a majority votes for v1",
    reaches: ({ messages }) => messages.where({ _tag: "2b", bal: 0, val: "v1" }).length === 2,
  },
  state: {
    votes: ({ messages }) => votesIn(messages),
    promises: ({ maxBal }) =>
      Object.keys(maxBal).flatMap((a) => maxBal[a] < 0 ? [] : `${a}: ${maxBal[a]}`).join(", ") || "none",
  },
  words: {
    start: "Nobody has voted.",
    phase1a: ({ args }) => `The leader of ballot ${args["bal"]} asks for promises.`,
    phase1b: ({ args, before }) => {
      const { [args["acc"]]: vote } = before.maxVal
      return `${args["acc"]} joins ballot ${args["bal"]}. ${
        vote === "none" ? "It has not voted." : `It had voted ${vote}.`
      }`
    },
    phase2aFree: ({ args }) => `The leader of ballot ${args["bal"]} proposes ${args["val"]}.`,
    phase2aBound: ({ args }) => `The leader of ballot ${args["report"].bal} must propose ${args["val"]}.`,
    phase2b: ({ args }) => `${args["acc"]} votes for ${args["val"]} in ballot ${args["bal"]}.`,
  },
  claims: {
    agreement: "at most one value is chosen",
    votesBelowPromise: "no server votes below a promise",
    promisesKept: "promises are kept",
    proposalsSafe: "no proposal contradicts an earlier ballot",
  },
  configurations: {
    "2-ballots": { fails: "Two ballots; messages are lost, late or repeated" },
    "3-ballots": { fails: "Three ballots; messages are lost, late or repeated" },
    "sabotage-promise-forgotten": {
      fails: "A server forgets its promise",
      story: {
        id: "promise-forgotten",
        title: "One forgotten promise, and two are chosen",
        why: "Both servers join ballot 1, and still vote in ballot 0. The leader of ballot 1 cannot know that.",
        end: "A majority has voted for v1, and a majority for v2.",
        rule: "After a promise, vote in no earlier ballot. Write the promise to the disk.",
      },
    },
    "sabotage-votes-ignored": {
      fails: "A leader proposes what it likes",
      story: {
        id: "votes-ignored",
        title: "A leader ignores a vote: two are chosen",
        why: "It hears that a server has voted for v1, and proposes v2. But v1 may be chosen already.",
        end: "A majority has voted for v1, and a majority for v2.",
        rule: "Propose the value of the latest vote that you hear of.",
      },
    },
    "sabotage-disjoint-quorums": {
      fails: "One server is enough instead of a majority",
      story: {
        id: "no-majority",
        title: "Without a majority, two values are chosen",
        why: "Each ballot is decided by a single server, and they do not know of each other.",
        end: "a1 has chosen v2, and a2 has chosen v1.",
        rule: "Ask so many that any two groups have a server in common: a majority.",
      },
    },
    "sabotage-two-values": { fails: "A leader proposes two values in one ballot" },
    "sabotage-no-quorum": { fails: "A leader asks only one server for its promise" },
  },
  next: {
    "tla/voting": "why it works, without the messages",
    "consensus/single-decree-paxos": "the same with crashes, as code that you can run",
  },
}
