/**
 * What the page of Paxos Commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { transactionLook } from "../../transaction-look.ts"

const isParticipant = (process: string): boolean => process.startsWith("p")

const decided = (s: any, process: string): string => s.state[process].decision ?? "none"

/** The page of Paxos Commit. */
export const paxosCommitPage: ProtocolPage = {
  group: "commit",
  purpose: "Several databases commit one transaction or none does, although the coordinator and other servers die.",
  idea:
    "Participants do not tell their votes to one coordinator, but to several acceptors. So any leader can find out what was voted.",
  surprise: "The coordinator dies, and the transaction goes on.",
  promises:
    "No process commits while another aborts. Every process decides, as long as a majority of the acceptors is up, and there is a leader.",
  assumes: "Processes remember in a crash what they have promised and voted. Messages may be lost, late or repeated.",
  doesNotPromise: "That anybody decides when a majority of the acceptors is down, or when leaders disturb each other.",
  costs: "One more round of messages than two-phase commit, and more of them: the votes go to every acceptor.",
  good: { configuration: "nothing-fails-2-F0", title: "When nothing fails, with one acceptor", reaches: "mayCommit" },
  look: (s, process) => transactionLook(decided(s, process), isParticipant(process) && s.state[process].vote === "yes"),
  looks: { waits: "has voted yes", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    vote: (s, process) => isParticipant(process) ? s.state[process].vote : "–",
    decision: (s, process) => process.startsWith("a") ? "–" : decided(s, process),
  },
  labels: { Phase1a: "Votes?", Phase1b: "Votes", Phase2a: "Vote", Phase2b: "Kept" },
  words: {
    start: "The leader asks all to vote.",
    Prepare: ({ process }) => `${process} is asked.`,
    vote: ({ args, process }) => `${process} votes ${args["yes"] ? "yes" : "no"}, and tells the acceptors.`,
    Phase1a: ({ from, process }) => `${process} tells ${from} what it knows.`,
    Phase1b: ({ from, process }) => `${process} knows what ${from} knows.`,
    Phase2a: ({ from, process }) => `${process} keeps the vote that ${from} sent.`,
    Phase2b: ({ after, before, from, process }) =>
      decided(after, process) === decided(before, process)
        ? `${process} hears of it from ${from}.`
        : `${process} knows enough: ${decided(after, process)}.`,
    Commit: ({ process }) => `${process} commits.`,
    Abort: ({ process }) => `${process} aborts.`,
    DecisionRequest: ({ from, process }) => `${from} asks ${process}.`,
    timeout: ({ after, before, process, timer }) =>
      decided(after, process) === decided(before, process)
        ? `${process} has waited long for ${timer}.`
        : `${process} has waited long: ${decided(after, process)}.`,
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} is back.`,
  },
  claims: {
    truthful: "the client never hears a wrong decision",
    validity: "commit only if all vote yes",
    nonBlocking: "everybody decides",
    everybodyDecides: "everybody decides",
    terminates: "everybody decides in the end",
    votedWhenAsked: "vote only when asked",
  },
  configurations: {
    "nothing-fails-2-F0": { fails: "Nothing" },
    "nothing-fails-2-F1": { fails: "Nothing" },
    "nothing-fails-3-F1": { fails: "Nothing" },
    "one-stops-1-F1": { fails: "Any process stops for ever" },
    "one-stops-dropping-1-F1": { fails: "Any process stops for ever, and early questions are not kept" },
    "leader-stops-2-F1": { fails: "The first leader stops for ever" },
    "acceptor-stops-2-F1": { fails: "An acceptor stops for ever" },
    "acceptor-stops-3-F1": { fails: "An acceptor stops for ever" },
    "participant-stops-2-F1": { fails: "A participant stops for ever" },
    "participant-stops-3-F1": { fails: "A participant stops for ever" },
    "leader-and-acceptor-stop-1-F1": { fails: "A leader and an acceptor stop for ever" },
    "all-recover-2-F0": { fails: "Any number of crashes; messages late or repeated" },
    "one-recovers-3-F0": { fails: "One crash; messages late or repeated" },
    "one-recovers-1-F1": { fails: "One crash; messages late or repeated" },
    "all-recover-1-F0": { fails: "Two crashes; messages late or repeated" },
    "acceptor-recovers-2-F1": { fails: "One crash; messages late or repeated" },
    "participant-recovers-2-F1": { fails: "One crash; messages late or repeated" },
    "leader-recovers-2-F1": { fails: "One crash; messages late or repeated" },
    "as-specified-1-F0": { fails: "They do only what Lamport's specification allows" },
    "as-specified-1-F1": { fails: "They do only what Lamport's specification allows" },
    "votes-3-F0": { fails: "They do only what Lamport's specification allows" },
    "as-specified-recovering-1-F1": { fails: "The same, and a leader and an acceptor crash" },
    "participant-back-2-F0": { fails: "A participant crashes, comes back, and learns the decision" },
    "participant-back-2-F1": { fails: "A participant crashes, comes back, and learns the decision" },
    "participant-back-dropping-2-F0": { fails: "The same, and early questions are not kept" },
    "participant-back-duplicated-2-F0": { fails: "The same, and a message is repeated" },
    "leader-back-2-F0": { fails: "A leader crashes, comes back, and learns the decision" },
    "acceptor-back-2-F1": { fails: "An acceptor crashes and comes back" },
    "two-ballots-2-F1": { fails: "Two ballots; messages late or repeated" },
    "three-ballots-1-F1": { fails: "Three ballots; messages late or repeated" },
    "fifo-1-F1": { fails: "Two ballots; messages stay in order" },
    "ends-1-F1": { fails: "A leader or an acceptor stops, and all decide in the end" },
    "ballot-given-up-2-F0": { fails: "Leaders give up their ballots" },
    "ballot-given-up-1-F1": { fails: "Leaders give up their ballots" },
    "ballot-given-up-by-other-fifo-1-F1": { fails: "Leaders give up their ballots; messages stay in order" },
    "ballot-given-up-fifo-1-F1": { fails: "Leaders give up their ballots; messages stay in order" },
    "acceptor-stops-2-F0": { fails: "The only acceptor stops for ever" },
    "blocked-forever-1-F0": { fails: "The only leader stops, and a participant asks again and again" },
    "leader-stops-2-F0": {
      fails: "The leader stops, and there is no other",
      story: {
        id: "no-other-leader",
        title: "The only leader dies, and a participant waits",
        why:
          "With one acceptor and one leader, this is two-phase commit. No other process can find out what was voted.",
        end: "One waits for the decision, for ever.",
        helps: "Have more leaders, and 2F + 1 acceptors: then F of them may die.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "two-acceptors-stop-1-F1": {
      fails: "Two of three acceptors stop for ever",
      story: {
        id: "no-majority",
        title: "Most acceptors die, and everybody waits",
        why: "One of three is left. It cannot know what the other two have promised.",
        end: "No process can decide any more.",
        helps: "Have so many acceptors that a majority stays up.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-impatient-abort": {
      story: {
        id: "impatient-abort",
        title: "One stops waiting, and the data disagree",
        why: "After its yes, a participant aborts because it has waited long. But the leader has committed.",
        end: "The client was told “committed”, and the participant has aborted.",
        rule: "After a yes, a timeout may only ask.",
        troubles: ["Half of a transaction has happened"],
      },
    },
  },
  next: {
    "commit/two-phase-commit": "the same without a spare coordinator",
    "consensus/single-decree-paxos": "how one vote is agreed on",
  },
}
