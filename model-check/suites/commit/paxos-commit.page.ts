/**
 * The text of the specification page for Paxos Commit.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"
import { isVoteLogged, transactionStyle } from "../transaction-style.ts"

const isParticipant = (process: string): boolean => process.startsWith("p")

const decided = (s: any, process: string): string => s.state[process].decision ?? "none"

/** The page of Paxos Commit. */
export const paxosCommitPage: ProtocolPage = {
  group: "commit",
  keywords: ["non-blocking commit", "replicated coordinator"],
  purpose:
    "Paxos Commit is a fault-tolerant atomic commit protocol: a distributed transaction commits or aborts everywhere, even if the coordinator crashes.",
  idea:
    "Participants send their votes to 2F + 1 Paxos acceptors instead of one coordinator, so any leader can recover the votes and finish the transaction. Each numbered attempt to settle a vote is a *ballot*.",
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
    vote: onlyIf(
      (step) => isVoteLogged(step) && isSent(step, "Phase2a"),
      ({ args, process }) => `${process} sends its ${args["yes"] ? "yes" : "no"} vote to the acceptors.`,
    ),
    Phase1a: ({ from, process }) => `${process} reports its accepted votes to ${from}.`,
    Phase1b: ({ from, process }) => `${process} receives the report of ${from}.`,
    Phase2a: ({ from, process }) => `${process} accepts the vote from ${from}.`,
    Phase2b: ({ after, before, from, process }) =>
      decided(after, process) === decided(before, process)
        ? `${process} learns what ${from} accepted.`
        : `${process} learns what ${from} accepted, and decides: ${decided(after, process)}.`,
    Commit: onlyIf(isChanged, ({ process }) => `${process} commits.`),
    Abort: onlyIf(isChanged, ({ process }) => `${process} aborts.`),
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
    voteIsGiven: "a participant logs only the vote that it is given",
  },
  configurations: {
    "leader-stops-2-F0": {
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
