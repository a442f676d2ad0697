/**
 * The text of the specification page for three-phase commit.
 *
 * @module
 */
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { onlyIf } from "../step-effects.ts"
import {
  aroundCoordinator,
  called,
  coordinatedWords,
  COORDINATOR,
  isVoteLogged,
  subject,
  transactionStyle,
} from "../transaction-style.ts"

const decided = (s: any, process: string): string => s.state[process].decision

const isReady = (s: any, process: string): boolean =>
  process === COORDINATOR ? s.state[process].phase === "preCommitted" : s.state[process].preCommitted

/** Narrates a timeout: the process either decides or suspects the leader. */
const afterTimeout = ({ after, before, process, timer }: StepDetails): string => {
  const decision = decided(after, process)
  if (decision === decided(before, process)) return `${subject(process)} suspects ${called(timer)}.`
  return `${subject(process)} ${decision === "committed" ? "commits" : "aborts"} without ${called(timer)}.`
}

/** The page of three-phase commit. */
export const threePhaseCommitPage: ProtocolPage = {
  group: "commit",
  keywords: ["3PC", "pre-commit"],
  purpose:
    "Three-phase commit (3PC) is a non-blocking atomic commit protocol: participants finish a distributed transaction without waiting for a crashed coordinator.",
  idea:
    "A pre-commit phase tells every participant that all voted yes before any of them commits. The surviving processes can then decide without the coordinator.",
  surprise: "Participants do not block, but under a network partition one side can commit while the other aborts.",
  promises:
    "No process commits while another aborts. Every live process decides, provided that one participant has never failed.",
  assumes:
    "No message is lost, and the network is never partitioned. Failure detection is perfect: suspecting a process that is only slow breaks the protocol.",
  doesNotPromise:
    "Nothing is guaranteed under a network partition. Two-phase commit and Paxos Commit remain safe there.",
  costs: "With n participants: 5n messages. The client waits for 4 rounds of messages and n + 1 disk writes.",
  good: {
    configuration: "nothing-fails-2",
    reaches: "mayCommit",
    title: "A run without failures, with two participants",
  },
  lanes: aroundCoordinator,
  look: (s, process) => transactionStyle(decided(s, process), s.vote[process] === "yes"),
  looks: { waits: "voted yes", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "pre-committed": (s, process) => isReady(s, process) ? "yes" : "–",
    decision: decided,
  },
  labels: { PreCommit: "Pre-commit", FallBack: "Fall back", TakeOver: "Take over" },
  words: {
    ...coordinatedWords,
    vote: onlyIf(isVoteLogged, ({ args, process }) => `${process} votes ${args["yes"] ? "yes" : "no, and aborts"}.`),
    Yes: ({ after, before, from }) =>
      isReady(after, COORDINATOR) && !isReady(before, COORDINATOR)
        ? `The coordinator receives a yes from ${from}, and pre-commits.`
        : `The coordinator receives a yes from ${from}.`,
    PreCommit: ({ process }) => `${process} pre-commits.`,
    Ack: ({ after, from, process }) =>
      decided(after, process) === "committed"
        ? `${subject(process)} receives the ack from ${from}, and commits.`
        : decided(after, process) === "aborted"
        ? `${process} receives the ack from ${from}, and aborts.`
        : `${subject(process)} receives the ack from ${from}.`,
    FallBack: ({ from, process }) => `${process} follows ${from}, which is not pre-committed.`,
    Commit: ({ process }) => `${subject(process)} commits.`,
    Abort: ({ process }) => `${subject(process)} aborts.`,
    timeout: onlyIf(({ after, timer }) => timer in after.state, afterTimeout),
    cut: ({ args }) => `A partition isolates ${args["side"].join(", ")}.`,
    loseUnsent: ({ message, process }) => `“${message._tag}” is never sent to ${called(process)}.`,
  },
  claims: {
    agreement: "all participants reach the same decision",
    validity: "commit only if all vote yes",
    truthful: "the client never receives a wrong decision",
    clientIsTold: "the client receives the decision",
    votedWhenAsked: "vote only when asked",
    blocksOnlyAfterTotalFailure: "block only after a total failure",
    terminates: "every participant eventually decides",
    abortsForCause: "abort only after a no vote or a failure",
    allDecideOnceBack: "once all are up and the client has a reply, all learn the decision",
    nobodyElseVotes: "only the intended participants vote",
    nonBlocking: "every live participant decides",
  },
  configurations: {
    "partition-2": {
      story: {
        id: "split-brain",
        title: "A network partition breaks atomicity",
        why: "Each side suspects the other. One side is pre-committed and the other is not.",
        end: "One side has committed, and the other has aborted.",
        helps:
          "Decide only with a majority, as [Paxos Commit](commit/paxos-commit) does. [Two-phase commit](commit/two-phase-commit) blocks instead.",
        troubles: ["Partially committed transaction", "Split brain: two leaders"],
      },
    },
    "impatient-2": {
      story: {
        id: "only-slow",
        title: "A false suspicion breaks atomicity",
        why: "Messages are delayed, so two processes suspect each other. Each decides from its own state.",
        end: "One participant has committed, and the other has aborted.",
        helps: "No timeout is safe, because a timeout cannot distinguish a slow process from a crashed one.",
        troubles: ["Partially committed transaction"],
      },
    },
    "message-lost-2": {
      story: {
        id: "message-lost",
        title: "One lost message blocks the transaction",
        why: "The sender is up, so no process takes over, and the message is never retransmitted.",
        end: "One participant waits for the vote request, and the others wait for its vote.",
        helps: "Retransmit until a response arrives.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "sabotage-no-pre-commit": {
      story: {
        id: "phase-left-out",
        title: "Skipping the pre-commit phase breaks atomicity",
        why: "The coordinator commits and crashes. The surviving participants do not know that all voted yes.",
        end: "One participant has committed, and the other has aborted.",
        rule: "Commit only when every participant is pre-committed.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "decides with a majority, and so tolerates partitions",
    "commit/two-phase-commit": "blocks, but is always safe",
  },
}
