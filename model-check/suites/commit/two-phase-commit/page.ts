/**
 * What the page of two-phase commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { called, COORDINATOR, transactionLook } from "../../transaction-look.ts"

const decided = (s: any, process: string): string => {
  if (process !== COORDINATOR) return s.decision[process]
  const { aborted, committed } = s.state.coordinator
  return committed ? "committed" : aborted ? "aborted" : "none"
}

/** The page of two-phase commit. */
export const twoPhaseCommitPage: ProtocolPage = {
  group: "commit",
  purpose: "Several databases take part in one transaction. Either all of them commit it, or none does.",
  idea:
    "A coordinator asks every participant to vote. If all vote yes, it tells them to commit. If not, it tells them to abort.",
  surprise: "One crash of the coordinator, and everybody waits.",
  promises:
    "It never happens that one process commits and another aborts. No process commits unless all have voted yes. A decision is never taken back.",
  assumes:
    "Each process writes to its log before it sends, and reads the log when it restarts. Messages may be lost, late or repeated, and everybody may crash.",
  doesNotPromise:
    "That the transaction ever ends. A participant that has voted yes must wait for the decision, if necessary for ever.",
  costs:
    "With n participants: 3n messages. The client waits for 2 rounds of messages and 2 writes to disk, of n + 1 in all.",
  good: { configuration: "nothing-fails-2", reaches: "mayCommit", title: "When nothing fails, with two participants" },
  lanes: ([coordinator = "", first = "", ...others]) => [first, coordinator, ...others],
  look: (s, process) => transactionLook(decided(s, process), s.vote[process] === "yes"),
  looks: { waits: "must wait, holds its locks", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    vote: (s, process) => {
      if (process !== COORDINATOR) return s.vote[process]
      return decided(s, process) === "none" ? `${s.state.coordinator.awaited.length} missing` : "–"
    },
    decision: decided,
  },
  labels: { DecisionRequest: "Decision?" },
  words: {
    start: "The coordinator asks all to vote.",
    vote: ({ args, process }) =>
      args["yes"] ? `${process} votes yes. Now it must wait.` : `${process} votes no, and aborts.`,
    Prepare: ({ process }) => `${process} is asked.`,
    Yes: ({ after, before, from }) => {
      if (decided(before, COORDINATOR) !== "none") return `The yes of ${from} comes too late.`
      return decided(after, COORDINATOR) === "committed"
        ? "All votes are yes. The coordinator commits."
        : `The coordinator has the yes of ${from}.`
    },
    No: ({ from }) => `The coordinator has the no of ${from}.`,
    Commit: ({ process }) => `${process} commits.`,
    Abort: ({ process }) => `${process} aborts.`,
    DecisionRequest: ({ after, process }) =>
      decided(after, process) === "none"
        ? `${process} does not know either.`
        : `${called(process)} tells what it knows.`,
    timeout: ({ after, before, process }) => {
      if (process === COORDINATOR) return "The coordinator misses a vote, and aborts."
      if (after.decision[process] !== "aborted") return `${process} has waited long. It asks the others.`
      return before.vote[process] === "yes"
        ? `${process} takes back its yes, and aborts.`
        : `${process} has not been asked, and aborts.`
    },
    lose: ({ from, message, process }) =>
      message._tag === "DecisionRequest"
        ? `The question of ${from} is lost.`
        : `“${message._tag}” to ${called(process)} is lost.`,
    stop: ({ process }) => process === COORDINATOR ? "The coordinator stops for ever." : `${process} stops for ever.`,
    crash: ({ process }) => process === COORDINATOR ? "The coordinator crashes." : `${process} crashes.`,
    restart: ({ after, process }) =>
      process === COORDINATOR && decided(after, process) === "aborted"
        ? "It restarts, finds no decision, and aborts."
        : `${called(process)} restarts, and reads its log.`,
  },
  claims: {
    agreement: "all decide alike",
    validity: "commit only if all vote yes",
    stability: "a decision is never taken back",
    truthful: "the client never hears a wrong decision",
    votedWhenAsked: "vote only when asked",
    abortsForCause: "abort only for a reason",
    blocksOnlyIfUncertain: "wait only if no process knows",
    nonBlocking: "everybody decides",
    terminates: "everybody decides in the end",
    everybodyIsTold: "everybody hears the decision",
  },
  configurations: {
    "nothing-fails-2": { fails: "Nothing" },
    "nothing-fails-3": { fails: "Nothing" },
    "impatient-2": { fails: "A timer fires too early" },
    "impatient-3": { fails: "A timer fires too early" },
    "all-recover-2": { fails: "Any number of crashes; messages lost, late or repeated" },
    "all-recover-3": { fails: "Any number of crashes; messages lost, late or repeated" },
    "participant-stops-2": { fails: "A participant stops for ever" },
    "participant-stops-3": { fails: "A participant stops for ever" },
    "coordinator-stops-2": { fails: "The coordinator stops for ever" },
    "coordinator-stops-3": { fails: "The coordinator stops for ever" },
    "uncertain-2": { fails: "The same, and early questions are kept" },
    "uncertain-3": { fails: "The same, and early questions are kept" },
    "participant-back-2": { fails: "A participant crashes and comes back" },
    "never-asks-2": { fails: "One crash, and no participant asks" },
    "recovers-1": { fails: "One crash, with only one participant" },
    "recovers-2": { fails: "One crash, one message lost" },
    "fifo-2": { fails: "The same, and messages stay in order" },
    "recovers-duplicated-2": { fails: "One crash, one message repeated" },
    "two-crashes-2": { fails: "Two crashes" },
    "asks-again-2": { fails: "Two messages lost" },
    "ends-2": { fails: "The coordinator crashes again and again, and comes back" },
    "ends-lossy-1": { fails: "The same, and messages are lost again and again" },
    "blocked-2": {
      fails: "The coordinator stops for ever",
      story: {
        id: "everybody-waits",
        title: "The coordinator dies, and everybody waits",
        why: "Both have voted yes, so neither may decide alone. Only the coordinator could tell them.",
        end: "Nothing more can happen. Both wait, and hold their locks.",
        helps:
          "Start the coordinator again: its log says what to do. Or use [Paxos Commit](commit/paxos-commit), which goes on without it.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "blocked-3": { fails: "The coordinator stops for ever, 3 participants" },
    "blocked-forever-2": { fails: "The coordinator stops, and all ask again and again" },
    "never-up-together-1": { fails: "The process that asks and the one that knows are never up together" },
    "asked-too-early-2": { fails: "A question comes too early, and is not kept" },
    "asked-too-seldom-2": {
      fails: "Questions are lost, and no participant asks again",
      story: {
        id: "question-lost",
        title: "No process crashes, but one waits for ever",
        why: "The network loses the decision, and then the question about it. Each participant asks only once.",
        end: "Nothing more can happen. One waits, and holds its locks.",
        helps: "Ask again until an answer comes.",
      },
    },
    "sabotage-impatient-abort": {
      fails: "A participant aborts although it has voted yes",
      story: {
        id: "one-aborts-one-commits",
        title: "One stops waiting, and the data disagree",
        why: "It seems harmless to abort after a timeout. But the others may have committed already.",
        end: "One has committed, and the other has aborted.",
        rule: "After a yes, a timeout may only ask. It may never decide.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-unlogged-commit": {
      fails: "The coordinator sends the commit before it logs it",
      story: {
        id: "speaks-before-it-writes",
        title: "The coordinator speaks before it writes",
        why: "It announces the commit, crashes, and remembers nothing. After the restart it says the opposite.",
        end: "One has committed, and the other has aborted.",
        rule: "Write the decision to the disk first. Only then send it.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-one-vote-missing": { fails: "The coordinator commits with one vote missing" },
    "sabotage-presumed-commit": { fails: "A coordinator without a record commits" },
    "sabotage-second-thoughts": { fails: "The coordinator changes its mind" },
    "sabotage-forgotten-vote": { fails: "A participant forgets its vote in a crash" },
    "sabotage-bad-advice": { fails: "A participant that does not know answers “Abort”" },
    "sabotage-forgotten-decision": { fails: "A participant forgets its decision in a crash" },
    "sabotage-hasty-answer": { fails: "The client gets its answer before any participant has voted" },
    "sabotage-silent-peer": { fails: "A participant that knows does not answer" },
    "sabotage-silent-restart": { fails: "After a crash, a no is not said again" },
    "sabotage-forgotten-client": { fails: "After a crash, the client gets no answer" },
    "sabotage-asked-once": { fails: "A participant asks once, and not again" },
    "sabotage-unasked-vote": { fails: "A participant votes before it is asked" },
    "sabotage-misheard-vote": { fails: "The coordinator takes a yes for a no" },
  },
  next: {
    "commit/three-phase-commit": "no participant waits, unless the network splits",
    "commit/paxos-commit": "goes on without its coordinator",
  },
}
