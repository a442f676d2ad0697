/**
 * What the page of the Paxos of tutorials says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isProposer = (process: string): boolean => process.startsWith("p")

/** The page of what tutorials call Paxos. */
export const tutorialConsensusPage: ProtocolPage = {
  group: "tutorials",
  purpose: "Several servers agree on one value, in one round. Many tutorials call that Paxos.",
  idea: "A proposer sends its value to all voters. If all of them accept it, it is decided.",
  surprise: "It is safe, and two proposers are enough to stop it.",
  promises:
    "No two proposers decide differently. This holds whatever is lost, late or repeated, and whichever server crashes.",
  assumes: "A voter writes its vote to the disk before it answers.",
  doesNotPromise: "That anything is ever decided. One voter that stops is enough, or a second proposer.",
  costs: "With n voters: 2n messages, in 1 round there and back.",
  good: {
    configuration: "alone",
    title: "When nothing fails, and there is one proposer",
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
        : `${process} has voted, and refuses ${message.value}.`,
    Accepted: ({ after, before, from, process }) =>
      after.decided[process] === before.decided[process]
        ? `${process} has the vote of ${from}.`
        : `${process} has enough votes: ${after.decided[process]}.`,
    Refused: ({ from, process }) => `${process} hears that ${from} refuses.`,
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} is back.`,
  },
  claims: {
    agreement: "all decide alike",
    validity: "only what was proposed is decided",
    integrity: "a decision is never taken back",
    oneChosen: "only one value has enough votes",
    decidedIsChosen: "what is decided has enough votes",
    decides: "each proposer decides in the end",
    isDecided: "something is decided in the end",
  },
  configurations: {
    safe: { fails: "Everything: crashes, and messages lost, late or repeated" },
    alone: { fails: "Nothing, with one proposer" },
    "proposer-crashes": { fails: "A proposer crashes, and asks again" },
    "voter-stops": {
      fails: "One voter stops for ever",
      story: {
        id: "voter-stops",
        title: "One voter stops, and nothing is decided",
        why: "All voters must agree. The proposer waits for the vote of a server that is gone.",
        end: "Two have voted, and nothing is decided.",
        rule: "Ask for a majority, and not for all.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "two-proposers": {
      fails: "Two propose at the same time",
      story: {
        id: "two-proposers",
        title: "Two propose, and nothing is ever decided",
        why: "Each voter accepts the value that comes first, and keeps it. No proposer can have all votes any more.",
        end: "Each value has one vote, for ever.",
        helps:
          "[Paxos](consensus/single-decree-paxos) has ballots: a later one learns what an earlier one has proposed.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "majority-stops": { fails: "A majority is enough, and one voter stops for ever" },
    "majority-safe": { fails: "A majority is enough, and two propose" },
    "majority-never-learns": { fails: "The same; the second proposer never hears what was decided" },
    "votes-change": {
      fails: "Voters accept each value that comes",
      story: {
        id: "votes-change",
        title: "Voters change their votes: two values are decided",
        why: "It seems to help those who are stuck. But the first value may have been decided already.",
        end: "One has decided v1, and the other v2.",
        rule: "Before it proposes, a proposer must ask a majority for their votes.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "votes-in-memory": { fails: "Voters keep their votes in memory, and crash" },
  },
  next: {
    "consensus/single-decree-paxos": "the same, with ballots",
    "consensus/multi-paxos": "agrees on one value after the other",
  },
}
