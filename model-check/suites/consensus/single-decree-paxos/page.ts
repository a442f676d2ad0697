/**
 * What the page of single-decree Paxos says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isProposer = (process: string): boolean => process.startsWith("p")

const voteOf = (s: any, acceptor: string): string => {
  const { vote } = s.state[acceptor]
  return vote === null ? "none" : `${vote.value} in ${vote.ballot}`
}

/** The page of single-decree Paxos. */
export const singleDecreePaxosPage: ProtocolPage = {
  group: "consensus",
  purpose: "Several servers agree on one value, although messages are lost and servers crash.",
  idea:
    "A proposer first asks a majority whether any server has voted. If so, it must propose that value, and not its own.",
  surprise: "A proposer may have to propose the value of another one.",
  promises:
    "No two proposers decide differently. Only a value that a proposer has proposed is decided. This holds whatever is lost, late or repeated.",
  assumes:
    "Servers remember in a crash what they have promised and voted. No server lies. Any two majorities have a server in common.",
  doesNotPromise: "That anybody decides. Two proposers can outbid each other for ever.",
  costs: "With n acceptors: 4n messages in 2 rounds there and back, and 4 writes to disk one after the other.",
  good: {
    configuration: "stop",
    title: "When nothing fails: a majority is enough",
    reaches: (s) => s.decided.p1 !== null && s.status.a1 === "up" && s.status.a2 === "up" && s.status.a3 === "up",
  },
  look: (s, process) =>
    isProposer(process)
      ? s.state[process].decided === null ? "free" : "done"
      : s.state[process].vote === null
      ? "free"
      : "waits",
  looks: { waits: "has voted", done: "has decided" },
  state: {
    ballot: (s, process) => {
      const { phase, promised } = s.state[process]
      if (!isProposer(process)) return promised < 0 ? "none" : `promised ${promised}`
      return "ballot" in phase ? String(phase.ballot) : "–"
    },
    vote: (s, process) => isProposer(process) ? "–" : voteOf(s, process),
    decided: (s, process) => isProposer(process) ? s.state[process].decided ?? "none" : "–",
  },
  words: {
    start: "Each proposer asks for promises.",
    Prepare: ({ after, before, from, message, process }) =>
      after.state[process].promised === before.state[process].promised
        ? `${process} has promised more than ballot ${message.ballot}.`
        : `${process} gives ${from} its promise for ballot ${message.ballot}.`,
    Promise: ({ after, from, message, process }) => {
      if (after.state[process].phase._tag !== "Proposing") return `${process} has the promise of ${from}.`
      const { value } = after.state[process].phase
      return message.vote === null
        ? `${process} may go on, and proposes ${value}.`
        : `${process} must propose ${value}.`
    },
    Accept: ({ after, message, process }) =>
      after.state[process].vote?.ballot === message.ballot
        ? `${process} votes for ${message.value}.`
        : `${process} refuses ${message.value}: it has promised.`,
    Accepted: ({ after, before, from, process }) =>
      after.state[process].decided !== null && before.state[process].decided === null
        ? `${process} has enough votes: ${after.state[process].decided}.`
        : `${process} has the vote of ${from}.`,
    Preempted: ({ message, process }) => `${process} hears that ballot ${message.ballot} has begun.`,
    timeout: ({ process }) => `${process} tries again, with a higher ballot.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} is back.`,
    lose: ({ message, process }) => `“${message._tag}” to ${process} is lost.`,
  },
  claims: {
    agreement: "all decide alike",
    validity: "only what was proposed is decided",
    integrity: "a decision is never taken back",
    decides: "each proposer decides in the end",
    termination: "a proposer that is left alone decides",
    decisionReplied: "a proposer that has decided says so",
    allIsAnswered: "all is answered",
    heardOnce: "each vote counts once",
    beginsAbove: "a new ballot is higher than all known",
    votes: "votes are safe",
  },
  configurations: {
    "grid-stop": { fails: "One of four acceptors stops; a row and a column are enough" },
    flexible: { fails: "One vote is enough, if all promise" },
    grid: { fails: "Four acceptors, of which a row and a column are enough" },
    outbid: { fails: "Two proposers disturb each other, and hear of it" },
    "outbid-retries": { fails: "The same, and they try again" },
    "outbid-crash": { fails: "The same, and a proposer crashes" },
    "outbid-unaided": { fails: "The same, and no message is repeated" },
    "outbid-loss": { fails: "The same, and a message is lost" },
    undisturbed: { fails: "In the end, each is left undisturbed for a while" },
    majority: { fails: "One crash, messages late or repeated" },
    retries: { fails: "One proposer tries twice" },
    "both-retry": { fails: "Both proposers try twice" },
    "retry-after-crash": { fails: "A proposer crashes and tries again" },
    stop: { fails: "An acceptor stops for ever" },
    "fifo-stop": { fails: "An acceptor stops for ever" },
    lossy: { fails: "A message is lost" },
    "dropped-lossy": { fails: "Two messages are lost" },
    fifo: { fails: "One crash, messages in order" },
    "five-acceptors": { fails: "Two of five acceptors stop for ever" },
    unanimous: { fails: "All must agree instead of a majority" },
    "outbid-forever": {
      fails: "Two proposers disturb each other again and again",
      story: {
        id: "outbid-forever",
        title: "Two proposers outbid each other for ever",
        why: "Each begins a higher ballot before the other has its votes. So no vote ever counts.",
        end: "They begin again, and neither has decided.",
        helps: "Let one of them lead, or wait for a random time before trying again.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-disjoint-quorums": {
      story: {
        id: "two-decisions",
        title: "Without a majority, two values are chosen",
        why: "Each proposer asks another server. No server has heard of both.",
        end: "One has decided v1, and the other v2.",
        rule: "Ask so many that any two groups have a server in common: a majority.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "sabotage-promise-missing": {
      story: {
        id: "one-promise-missing",
        title: "One promise missing, and two values chosen",
        why: "A proposer does not wait for its majority. So it does not hear of the votes for another value.",
        end: "One has decided v1, and the other v2.",
        rule: "Propose only when a majority has promised.",
      },
    },
  },
  next: {
    "consensus/multi-paxos": "agrees on one value after the other",
    "tla/paxos": "the same in Lamport's own specification",
  },
}
