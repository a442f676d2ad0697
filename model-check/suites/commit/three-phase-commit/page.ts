/**
 * What the page of three-phase commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { called, COORDINATOR, transactionLook } from "../../transaction-look.ts"

const decided = (s: any, process: string): string => s.state[process].decision

const isReady = (s: any, process: string): boolean =>
  process === COORDINATOR ? s.state[process].phase === "preCommitted" : s.state[process].preCommitted

/** Who leads after a timeout, and what that comes to. */
const afterTimeout = (
  { after, before, process, timer }: { after: any; before: any; process: string; timer: string },
) => {
  const decision = decided(after, process)
  if (decision !== decided(before, process)) {
    return `${process === COORDINATOR ? "The coordinator" : process} ${
      decision === "committed" ? "commits" : "aborts"
    } without ${called(timer)}.`
  }
  return `${process === COORDINATOR ? "The coordinator" : process} believes that ${called(timer)} is dead.`
}

/** The page of three-phase commit. */
export const threePhaseCommitPage: ProtocolPage = {
  group: "commit",
  purpose: "Several databases commit one transaction or none does. None of them waits for a coordinator that has died.",
  idea:
    "Before any participant commits, all learn that all have voted yes. So the processes that are left can decide without the coordinator.",
  surprise: "No participant waits. But if the network splits, one side may commit and the other abort.",
  promises:
    "No process commits while another aborts. Each process that is up decides, as long as one participant has never failed.",
  assumes:
    "No message is lost, and the network never splits. A process that is taken for dead is dead: one that is only slow breaks the protocol.",
  doesNotPromise: "Anything where the network splits. Two-phase commit and Paxos Commit are safe there.",
  costs: "With n participants: 5n messages. The client waits for 4 rounds of messages, and n + 1 writes to disk.",
  good: { configuration: "nothing-fails-2", reaches: "mayCommit", title: "When nothing fails, with two participants" },
  lanes: ([coordinator = "", first = "", ...others]) => [first, coordinator, ...others],
  look: (s, process) => transactionLook(decided(s, process), s.vote[process] === "yes"),
  looks: { waits: "has voted yes", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "all are ready": (s, process) => isReady(s, process) ? "knows it" : "–",
    decision: decided,
  },
  labels: { PreCommit: "Ready", FallBack: "Back", TakeOver: "Lead" },
  words: {
    start: "The coordinator asks all to vote.",
    vote: ({ args, process }) => `${process} votes ${args["yes"] ? "yes" : "no, and aborts"}.`,
    Prepare: ({ process }) => `${process} is asked.`,
    Yes: ({ after, before, from }) =>
      isReady(after, COORDINATOR) && !isReady(before, COORDINATOR)
        ? "All votes are yes. Everybody shall know."
        : `The coordinator has the yes of ${from}.`,
    PreCommit: ({ process }) => `${process} knows that all have voted yes.`,
    Ack: ({ after, from, process }) =>
      decided(after, process) === "committed"
        ? "Everybody knows. It commits."
        : decided(after, process) === "aborted"
        ? `${process} has heard from ${from}, and aborts.`
        : `${called(process)} hears that ${from} knows.`.replace(/^t/, "T"),
    FallBack: ({ from, process }) => `${process} follows ${from}, which does not know.`,
    Commit: ({ process }) => `${called(process)} commits.`.replace(/^t/, "T"),
    Abort: ({ process }) => `${called(process)} aborts.`.replace(/^t/, "T"),
    timeout: afterTimeout,
    cut: ({ args }) => `The network splits: ${args["side"].join(", ")} is cut off.`,
    stop: ({ process }) => `${called(process)} stops for ever.`.replace(/^t/, "T"),
    lose: ({ message, process }) => `“${message._tag}” to ${called(process)} is lost.`,
    loseUnsent: ({ message, process }) => `So “${message._tag}” is never sent to ${called(process)}.`,
  },
  claims: {
    agreement: "all decide alike",
    validity: "commit only if all vote yes",
    truthful: "the client never hears a wrong decision",
    clientIsTold: "the client hears the decision",
    votedWhenAsked: "vote only when asked",
    blocksOnlyAfterTotalFailure: "wait only if all have failed",
    terminates: "everybody decides in the end",
  },
  configurations: {
    "failed-once-asking-again-3": { fails: "One process crashes, comes back, and asks twice" },
    "failed-never-asking-1": { fails: "One process crashes, comes back, and asks no other process" },
    "failed-once-fifo-2": { fails: "One process crashes and comes back; messages stay in order" },
    "failed-twice-2": { fails: "Two processes crash and come back" },
    "total-failure-1": { fails: "All crash and come back" },
    "total-failure-2": { fails: "All crash and come back" },
    "ends-2": { fails: "Two processes stop, and the others decide in the end" },
    "ends-after-recovery-2": { fails: "One process crashes and comes back, and all decide in the end" },
    "partition-fifo-2": { fails: "The network splits; messages stay in order" },
    "all-failed-1": { fails: "All have crashed, and are back" },
    "nothing-fails-2": { fails: "Nothing" },
    "nothing-fails-3": { fails: "Nothing" },
    "one-stops-2": { fails: "One process stops for ever" },
    "one-stops-3": { fails: "One process stops for ever" },
    "one-stops-fifo-3": { fails: "The same, and messages stay in order" },
    "one-stops-duplicated-2": { fails: "The same, and messages are repeated" },
    "two-stop-2": { fails: "Two processes stop for ever" },
    "two-stop-3": { fails: "Two processes stop for ever" },
    "three-stop-3": { fails: "Three processes stop for ever" },
    "failed-once-2": { fails: "One process crashes and comes back" },
    "failed-once-3": { fails: "One process crashes and comes back" },
    "recover-2": { fails: "Any process crashes and comes back" },
    "recover-3": { fails: "Any process crashes and comes back" },
    "partition-2": {
      fails: "The network splits",
      story: {
        id: "split-brain",
        title: "The network splits, and the data disagree",
        why: "Each side takes the other for dead. One knows that all have voted yes, and the other does not.",
        end: "One side has committed, and the other has aborted.",
        helps:
          "Decide only with a majority, as [Paxos Commit](commit/paxos-commit) does. [Two-phase commit](commit/two-phase-commit) waits instead.",
        troubles: ["Half of a transaction has happened", "There are two leaders: split brain"],
      },
    },
    "impatient-2": {
      fails: "A process is slow, and taken for dead",
      story: {
        id: "only-slow",
        title: "No process is dead, and the data disagree",
        why: "Messages are slow, so two processes give each other up. Each decides by what it knows.",
        end: "One has committed, and the other has aborted.",
        helps: "Nothing that a timeout can do: it cannot tell a slow process from a dead one.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "message-lost-2": {
      fails: "One message is lost",
      story: {
        id: "message-lost",
        title: "One message is lost, and everybody waits",
        why: "Its sender is alive. So no other process takes the lead, and no process sends it again.",
        end: "One waits to be asked, and the others wait for its vote.",
        helps: "Send again until there is an answer.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-no-pre-commit": {
      story: {
        id: "phase-left-out",
        title: "Without the phase in between, the data disagree",
        why: "The coordinator commits and dies. The participants that are left do not know that all have voted yes.",
        end: "One has committed, and the other has aborted.",
        rule: "Commit only when everybody knows that all have voted yes.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "decides with a majority, and so survives a split",
    "commit/two-phase-commit": "waits, and is never wrong",
  },
}
