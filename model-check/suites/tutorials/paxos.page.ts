/**
 * The text of the specification page for the Paxos of tutorials.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const isProposer = (process: string): boolean => process.startsWith("p")

/** The page for the Paxos of tutorials. */
export const tutorialConsensusPage: ProtocolPage = {
  group: "tutorials",
  nodes: { p: "proposer", a: "voter" },
  purpose: "The one-round unanimous vote that many tutorials wrongly present as a consensus algorithm.",
  idea: "A proposer sends its value to all voters. The value is decided if all of them accept it.",
  surprise: "It is safe, but two proposers are enough to block it forever.",
  promises: "No two proposers decide differently, despite crashes and lost, delayed or duplicated messages.",
  assumes: "A voter persists its vote before it responds.",
  doesNotPromise: "A value need never be decided: one crashed voter or a second proposer can block it.",
  costs: "With n voters, it needs 2n messages in one round trip.",
  good: {
    configuration: "alone",
    title: "One proposer and no failures",
    reaches: (s) => s.decided.p1 !== null,
  },
  look: (s, process) =>
    isProposer(process)
      ? s.decided[process] === null ? "free" : "done"
      : s.state[process].vote === null
      ? "free"
      : "waits",
  looks: { waits: "has voted", done: "has decided" },
  state: {
    vote: (s, process) => isProposer(process) ? "–" : s.state[process].vote ?? "none",
    decided: (s, process) => isProposer(process) ? s.decided[process] ?? "none" : "–",
  },
  words: {
    start: "Each proposer sends its value to all.",
    Accept: ({ after, message, process }) =>
      after.state[process].vote === message.value
        ? `${process} votes for ${message.value}.`
        : `${process} has already voted, and rejects ${message.value}.`,
    Accepted: ({ after, before, from, process }) =>
      after.decided[process] === before.decided[process]
        ? `${process} receives a vote from ${from}.`
        : `${process} receives a vote from ${from}, and decides ${after.decided[process]}.`,
    Refused: ({ from, process }) => `${process} receives a rejection from ${from}.`,
    stop: ({ process }) => `${process} crashes permanently.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} restarts.`,
  },
  claims: {
    agreement: "all participants reach the same decision",
    validity: "only a proposed value is decided",
    integrity: "a decision is irrevocable",
    oneChosen: "at most one value has a quorum of votes",
    decidedIsChosen: "a decided value has a quorum of votes",
    decides: "every proposer eventually decides",
    isDecided: "a value is eventually decided",
  },
  configurations: {
    "voter-stops": {
      story: {
        id: "voter-stops",
        title: "One crashed voter blocks the decision",
        why: "All voters must agree, so the proposer waits for the vote of a crashed server.",
        end: "Two voters have voted, and no value is decided.",
        rule: "Require a majority instead of all votes.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "two-proposers": {
      story: {
        id: "two-proposers",
        title: "Two proposers split the vote forever",
        why:
          "Each voter accepts the first value that it receives, and never changes its vote. Neither proposer can get all votes.",
        end: "Each value has one vote, forever.",
        helps:
          "[Paxos](consensus/single-decree-paxos) has numbered attempts, called *ballots*, and a later ballot learns what an earlier one proposed.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "votes-change": {
      story: {
        id: "votes-change",
        title: "Voters change their votes, and two values are decided",
        why: "Changing votes resolves a split vote, but the first value may already be decided.",
        end: "One proposer has decided v1, and the other v2.",
        rule: "A proposer must collect the votes of a majority before it proposes.",
        troubles: ["Split brain: two leaders"],
      },
    },
  },
  next: {
    "consensus/single-decree-paxos": "a correct algorithm with ballots",
    "consensus/multi-paxos": "agrees on a sequence of values",
  },
}
