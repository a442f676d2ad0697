/**
 * The text of the specification page for the two-phase commit of tutorials.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { transactionStyle } from "../transaction-style.ts"

const isCoordinator = (process: string): boolean => process.startsWith("c")

/** The page for the two-phase commit of tutorials. */
export const tutorialCommitPage: ProtocolPage = {
  group: "tutorials",
  nodes: { c: "coordinator" },
  purpose:
    "Two-phase commit as many tutorials write it in a page of Python asyncio, with its common bugs and their fixes.",
  idea: "The coordinator gathers the votes of all participants. If all vote yes, it tells them to commit.",
  surprise: "All participants prepare, and none ever commits.",
  promises:
    "With every fix applied, all participants eventually reach the same decision, even if one of them crashes permanently.",
  assumes: "The coordinator never crashes. Channels are FIFO.",
  doesNotPromise:
    "It does not survive a crash of the coordinator, which has no log and forgets what it told the client.",
  good: { configuration: "repaired-2", reaches: "mayCommit", title: "A run with all fixes and no failures" },
  lanes: ([first = "", second = "", ...others]) =>
    isCoordinator(second) ? [first, ...others, second] : [second, first, ...others],
  look: (s, process) =>
    isCoordinator(process) ? "free" : transactionStyle(s.decision[process], s.vote[process] === "yes"),
  looks: { waits: "prepared, holds its locks", done: "committed", undone: "rolled back" },
  state: {
    vote: (s, process) => isCoordinator(process) ? "–" : s.vote[process],
    decision: (s, process) => isCoordinator(process) ? "–" : s.decision[process],
    "pending responses": (s, process) =>
      isCoordinator(process) && s.status[process] !== "down" ? String(s.state[process].awaited.length) : "–",
  },
  words: {
    start: "The coordinator sends Prepare to all.",
    Prepare: ({ after, before, from, process }) =>
      after.state[process].coordinator === before.state[process].coordinator
        ? `${process} is busy, and rejects ${from}.`
        : `${from} asks ${process} to prepare.`,
    answer: ({ args, before, process }) => {
      const isAskedAgain = before.vote[process] === "yes"
      if (args["answer"] === "Yes") return isAskedAgain ? `${process} commits.` : `${process} prepares, and votes yes.`
      if (args["answer"] === "Exception") return `${process} throws an exception.`
      return isAskedAgain ? `${process} rejects the commit.` : `${process} votes no.`
    },
    Yes: ({ after, from, process }) =>
      after.state[process].awaited.length === 0
        ? `${process} has all responses.`
        : `${process} receives yes from ${from}.`,
    No: ({ from, process }) => `${process} receives no from ${from}.`,
    Exception: ({ from, process }) => `The exception of ${from} reaches ${process}.`,
    Commit: ({ after, before, process }) =>
      after.state[process].isAskedAgain && !before.state[process].isAskedAgain
        ? `${process} receives Commit.`
        : after.decision[process] === before.decision[process]
        ? `${process} has no transaction.`
        : `${process} commits.`,
    Rollback: ({ from, process }) => `${process} receives Rollback from ${from}, and rolls back.`,
    timeout: ({ process }) => `${process} times out, and rolls back.`,
    stop: ({ process }) => `${process} crashes permanently.`,
    crash: ({ process }) => `${process} crashes, and loses its state.`,
    restart: ({ process }) => `${process} restarts without its state.`,
    loseUnsent: ({ process }) => `The message to ${process} was never sent.`,
  },
  claims: {
    agreement: "all participants reach the same decision",
    validity: "a participant commits only if all voted yes",
    stability: "a decision is irrevocable",
    truthful: "the client never receives a wrong decision",
    votedWhenAsked: "a participant votes only when asked",
    terminates: "every participant eventually decides",
    kept: "a reported commit eventually happens",
    abortsForCause: "abort only after a no vote or a failure",
  },
  configurations: {
    "nobody-commits": {
      story: {
        id: "nobody-commits",
        title: "All participants prepare, and none commits",
        why: "The function gathers the votes, and then calls an attribute that the program never sets.",
        end: "Both participants block, and hold their locks.",
        rule: "Test the happy path: one transaction that commits.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "decides-again": {
      story: {
        id: "decides-again",
        title: "The client receives “aborted”, but a participant has committed",
        why: "A participant rejects the commit after it has voted yes. The other has already committed.",
        end: "One participant has committed, and the other has not.",
        rule: "A participant that has voted yes must follow the coordinator's decision.",
        troubles: ["Partially committed transaction"],
      },
    },
    "no-identifier": {
      story: {
        id: "no-identifier",
        title: "One transaction rolls back another",
        why:
          "A participant was busy, so the second transaction is rolled back. The participant applies this rollback to the first transaction.",
        end: "One participant has committed the first transaction, and the other has rolled it back.",
        rule: "Give each transaction an identifier, and send it with every message.",
        troubles: ["Partially committed transaction"],
      },
    },
    "no-log": {
      story: {
        id: "no-log",
        title: "The coordinator reports a commit, and forgets it",
        why: "The coordinator crashes before it has notified all participants, and restarts without the decision.",
        end: "A participant blocks forever, and holds its locks.",
        rule: "Persist the decision before sending it to anyone.",
        helps:
          "[Two-phase commit](commit/two-phase-commit) has such a log, and participants that request the decision.",
        troubles: ["Partially committed transaction"],
      },
    },
  },
  next: {
    "commit/two-phase-commit": "a correct implementation",
    "commit/paxos-commit": "a protocol that survives the loss of its coordinator",
  },
}
