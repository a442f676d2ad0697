/**
 * The text of the specification page for Paxos Commit.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { transactionStyle } from "../transaction-style.ts"

const isParticipant = (process: string): boolean => process.startsWith("p")

const decided = (s: any, process: string): string => s.state[process].decision ?? "none"

/** The page of Paxos Commit. */
export const paxosCommitPage: ProtocolPage = {
  group: "commit",
  keywords: ["non-blocking commit", "replicated coordinator"],
  purpose:
    "Paxos Commit is a fault-tolerant atomic commit protocol: a distributed transaction commits or aborts everywhere, even if the coordinator crashes.",
  idea:
    "Participants send their votes to 2F + 1 Paxos acceptors instead of one coordinator, so any leader can recover the votes and finish the transaction.",
  surprise: "The transaction completes even if the coordinator crashes.",
  promises:
    "No process commits while another aborts. Every process decides, provided that a majority of the acceptors and one leader are up.",
  assumes: "Promises and votes are persisted across crashes. Messages may be lost, delayed or duplicated.",
  doesNotPromise:
    "There is no progress while a majority of the acceptors is down, or while leaders keep preempting each other.",
  costs: "One more round than two-phase commit, and more messages, since each vote goes to every acceptor.",
  good: {
    configuration: "nothing-fails-2-F0",
    title: "A run without failures, with one acceptor",
    reaches: "mayCommit",
  },
  look: (s, process) =>
    transactionStyle(decided(s, process), isParticipant(process) && s.state[process].vote === "yes"),
  looks: { waits: "voted yes", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    vote: (s, process) => isParticipant(process) ? s.state[process].vote : "–",
    decision: (s, process) => process.startsWith("a") ? "–" : decided(s, process),
  },
  labels: { Phase1a: "Votes?", Phase1b: "Votes", Phase2a: "Vote", Phase2b: "Accepted" },
  words: {
    start: "The leader requests all votes.",
    Prepare: ({ process }) => `${process} receives the request.`,
    vote: ({ args, process }) => `${process} sends its ${args["yes"] ? "yes" : "no"} vote to the acceptors.`,
    Phase1a: ({ from, process }) => `${process} reports its accepted votes to ${from}.`,
    Phase1b: ({ from, process }) => `${process} receives the report of ${from}.`,
    Phase2a: ({ from, process }) => `${process} accepts the vote from ${from}.`,
    Phase2b: ({ after, before, from, process }) =>
      decided(after, process) === decided(before, process)
        ? `${process} learns what ${from} accepted.`
        : `${process} has a quorum: ${decided(after, process)}.`,
    Commit: ({ process }) => `${process} commits.`,
    Abort: ({ process }) => `${process} aborts.`,
    DecisionRequest: ({ from, process }) => `${from} asks ${process} for the decision.`,
    timeout: ({ after, before, process, timer }) =>
      decided(after, process) === decided(before, process)
        ? `${process} times out waiting for ${timer}.`
        : `${process} times out: ${decided(after, process)}.`,
    stop: ({ process }) => `${process} crashes permanently.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} restarts.`,
  },
  claims: {
    truthful: "the client never receives a wrong decision",
    validity: "commit only if all vote yes",
    nonBlocking: "every live participant decides",
    everybodyDecides: "every live leader and participant decides",
    terminates: "every participant eventually decides",
    votedWhenAsked: "vote only when asked",
    abortsForCause: "abort only after a no vote or a failure",
    asSpecified: "the processes refine the TLA+ specification of Paxos Commit",
    acceptsProposals: "an acceptor accepts every proposal at or above its promise",
    countsCurrentBallot: "counted promises and votes belong to the current ballot",
  },
  configurations: {
    "step-lemmas-2-F0": { fails: "Step lemmas, with three ballots and a crash" },
    "step-lemmas-1-F1": { fails: "Step lemmas, while a leader abandons its ballot" },
    "wrong-suspicions-1-F1": { fails: "Both leaders time out early, and an acceptor crashes permanently" },
    "all-faults-1-F0": { fails: "One acceptor under every kind of fault" },
    "stabilizes-2-F1": { fails: "Crashes, loss and duplication, until the faults end" },
    "all-faults-2-F2": { fails: "Five acceptors under every kind of fault" },
    "nothing-fails-2-F0": { fails: "No faults" },
    "nothing-fails-2-F1": { fails: "No faults" },
    "nothing-fails-3-F1": { fails: "No faults" },
    "one-stops-1-F1": { fails: "Any one process crashes permanently" },
    "one-stops-dropping-1-F1": { fails: "Any one process crashes permanently; early requests are dropped" },
    "leader-stops-2-F1": { fails: "The first leader crashes permanently" },
    "acceptor-stops-2-F1": { fails: "An acceptor crashes permanently" },
    "acceptor-stops-3-F1": { fails: "An acceptor crashes permanently" },
    "participant-stops-2-F1": { fails: "A participant crashes permanently" },
    "participant-stops-3-F1": { fails: "A participant crashes permanently" },
    "leader-and-acceptor-stop-1-F1": { fails: "A leader and an acceptor crash permanently" },
    "all-recover-2-F0": { fails: "Unbounded crashes; delayed and duplicated messages" },
    "one-recovers-3-F0": { fails: "One crash; delayed and duplicated messages" },
    "one-recovers-1-F1": { fails: "One crash; delayed and duplicated messages" },
    "all-recover-1-F0": { fails: "Two crashes; delayed and duplicated messages" },
    "acceptor-recovers-2-F1": { fails: "One crash; delayed and duplicated messages" },
    "participant-recovers-2-F1": { fails: "One crash; delayed and duplicated messages" },
    "leader-recovers-2-F1": { fails: "One crash; delayed and duplicated messages" },
    "as-specified-1-F0": { fails: "Refinement of Lamport's specification" },
    "as-specified-1-F1": { fails: "Refinement of Lamport's specification" },
    "votes-3-F0": { fails: "Refinement of Lamport's specification" },
    "as-specified-recovering-1-F1": { fails: "Refinement, with a leader crash and an acceptor crash" },
    "participant-back-2-F0": { fails: "A participant crashes, recovers and learns the decision" },
    "participant-back-2-F1": { fails: "A participant crashes, recovers and learns the decision" },
    "participant-back-dropping-2-F0": { fails: "A participant recovers; early requests are dropped" },
    "participant-back-duplicated-2-F0": { fails: "A participant recovers; one message is duplicated" },
    "leader-back-2-F0": { fails: "A leader crashes, recovers and learns the decision" },
    "acceptor-back-2-F1": { fails: "An acceptor crashes and recovers" },
    "two-ballots-2-F1": { fails: "Two ballots; delayed and duplicated messages" },
    "three-ballots-1-F1": { fails: "Three ballots; delayed and duplicated messages" },
    "fifo-1-F1": { fails: "Two ballots on FIFO channels" },
    "ends-1-F1": { fails: "A leader or an acceptor crashes permanently; all eventually decide" },
    "ballot-given-up-2-F0": { fails: "Leaders abandon their ballots" },
    "ballot-given-up-1-F1": { fails: "Leaders abandon their ballots" },
    "ballot-given-up-by-other-fifo-1-F1": { fails: "Leaders abandon their ballots; FIFO channels" },
    "ballot-given-up-fifo-1-F1": { fails: "Leaders abandon their ballots; FIFO channels" },
    "acceptor-stops-2-F0": { fails: "The only acceptor crashes permanently" },
    "blocked-forever-1-F0": { fails: "The only leader crashes permanently, and a participant keeps retrying" },
    "leader-stops-2-F0": {
      fails: "The only leader crashes permanently",
      story: {
        id: "no-other-leader",
        title: "The only leader crashes, and a participant blocks",
        why:
          "With one acceptor and one leader, the protocol is two-phase commit. No other process can recover the votes.",
        end: "A participant waits forever for the decision.",
        helps: "Run F + 1 leaders and 2F + 1 acceptors to tolerate F failures.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "two-acceptors-stop-1-F1": {
      fails: "Two of three acceptors crash permanently",
      story: {
        id: "no-majority",
        title: "Without a majority of acceptors, the transaction blocks",
        why: "One acceptor of three remains, and it cannot know what the other two have promised.",
        end: "No process can decide.",
        helps: "Run enough acceptors that a majority stays up.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "sabotage-impatient-abort": {
      story: {
        id: "impatient-abort",
        title: "A unilateral abort after a timeout breaks atomicity",
        why: "A participant that voted yes times out and aborts, but the leader has already committed.",
        end: "The client received “committed”, and the participant has aborted.",
        rule: "After voting yes, a participant may only request the decision on a timeout.",
        troubles: ["Partially committed transaction"],
      },
    },
  },
  next: {
    "commit/two-phase-commit": "the same protocol with a single coordinator",
    "consensus/single-decree-paxos": "how each vote is chosen",
  },
}
