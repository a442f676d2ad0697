/**
 * What the page of the two-phase commit of tutorials says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { transactionLook } from "../../transaction-look.ts"

const isCoordinator = (process: string): boolean => process.startsWith("c")

/** The page of two-phase commit, as tutorials teach it. */
export const tutorialCommitPage: ProtocolPage = {
  group: "tutorials",
  purpose: "Several databases commit one transaction, in a page of asyncio. So it stands in many tutorials.",
  idea: "The coordinator gathers the votes of all participants. If all are yes, it tells them to commit.",
  surprise: "Everything is prepared, and nothing is ever committed.",
  promises:
    "If everything on this page is repaired, all participants decide alike, and in the end. One of them may stop for ever.",
  assumes: "The coordinator never crashes. Messages from one process to another stay in order.",
  doesNotPromise:
    "Anything after a crash of the coordinator. It has no log, so it forgets what it has told the client.",
  good: { configuration: "repaired-2", reaches: "mayCommit", title: "When all is repaired, and nothing fails" },
  lanes: ([first = "", second = "", ...others]) =>
    isCoordinator(second) ? [first, ...others, second] : [second, first, ...others],
  look: (s, process) =>
    isCoordinator(process) ? "free" : transactionLook(s.decision[process], s.vote[process] === "yes"),
  looks: { waits: "has prepared, holds its locks", done: "committed", undone: "rolled back" },
  state: {
    vote: (s, process) => isCoordinator(process) ? "–" : s.vote[process],
    decision: (s, process) => isCoordinator(process) ? "–" : s.decision[process],
    "answers missing": (s, process) =>
      isCoordinator(process) && s.status[process] !== "down" ? String(s.state[process].awaited.length) : "–",
  },
  words: {
    start: "All are asked to prepare.",
    Prepare: ({ after, before, from, process }) =>
      after.state[process].coordinator === before.state[process].coordinator
        ? `${process} is busy, and refuses ${from}.`
        : `${from} asks ${process} to prepare.`,
    answer: ({ args, before, process }) => {
      const isAskedAgain = before.vote[process] === "yes"
      if (args["answer"] === "Yes") return isAskedAgain ? `${process} commits.` : `${process} prepares, and says yes.`
      if (args["answer"] === "Exception") return `${process} throws an exception.`
      return isAskedAgain ? `${process} refuses to commit.` : `${process} says no.`
    },
    Yes: ({ after, from, process }) =>
      after.state[process].awaited.length === 0 ? `${process} has all answers.` : `${process} has the yes of ${from}.`,
    No: ({ from, process }) => `${process} has the no of ${from}.`,
    Exception: ({ from, process }) => `The exception of ${from} reaches ${process}.`,
    Commit: ({ after, before, process }) =>
      after.state[process].isAskedAgain && !before.state[process].isAskedAgain
        ? `${process} is to commit.`
        : after.decision[process] === before.decision[process]
        ? `${process} knows of no transaction.`
        : `${process} commits.`,
    Rollback: ({ from, process }) => `${process} rolls back, as ${from} says.`,
    timeout: ({ process }) => `${process} has waited long enough, and rolls back.`,
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes, and forgets everything.`,
    restart: ({ process }) => `${process} is back, and knows of nothing.`,
    loseUnsent: ({ process }) => `The message to ${process} was never sent.`,
  },
  claims: {
    agreement: "all decide alike",
    validity: "commit only if all vote yes",
    stability: "a decision is never taken back",
    truthful: "the client never hears a wrong decision",
    votedWhenAsked: "vote only when asked",
    terminates: "everybody decides in the end",
    kept: "what the client hears is done in the end",
  },
  configurations: {
    "nothing-fails-2": { fails: "Nothing" },
    "repaired-2": { fails: "All is repaired, and a participant stops for ever" },
    "two-at-once-2": { fails: "All is repaired, and there are two transactions" },
    "coordinator-crashes-2": {
      fails: "All is repaired, and the coordinator crashes: the data agree, but some may wait",
    },
    "asks-again-2": { fails: "The answers to `commit` decide again: the data may disagree, but none waits" },
    "nobody-commits": {
      fails: "`self.coordinator` is `None`",
      story: {
        id: "nobody-commits",
        title: "All have prepared, and nothing is committed",
        why: "The function gathers the votes. Then it calls an object that no line of the program has set.",
        end: "Both wait, and hold their locks.",
        rule: "Test the way to the end: one transaction that commits.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "commit-not-awaited": { fails: "`node.commit()` without `await`" },
    "rollback-not-awaited": { fails: "`node.rollback()` without `await`" },
    "decides-again": {
      fails: "The answers to `commit` decide again",
      story: {
        id: "decides-again",
        title: "The client hears “aborted”, and one has committed",
        why: "A participant refuses after it has said yes. The other one has committed already.",
        end: "One has committed, and the other has not.",
        rule: "A yes is a promise. After it, a participant may not refuse.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "exception-escapes": { fails: "`gather` passes on an exception" },
    "no-time-out": { fails: "A participant stops, and there is no time-out" },
    "no-identifier": {
      fails: "`commit` and `rollback` do not say which transaction they mean",
      story: {
        id: "no-identifier",
        title: "One transaction rolls back another",
        why:
          "A participant was busy, so the second transaction is rolled back. The participant takes that for its own.",
        end: "One has committed the first transaction, and the other has rolled it back.",
        rule: "Give each transaction an identifier, and send it with every message.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "no-log": {
      fails: "All is repaired, and the coordinator crashes",
      story: {
        id: "no-log",
        title: "The client hears “committed”, and it is forgotten",
        why: "The coordinator crashes before all participants know. After its restart it knows nothing either.",
        end: "A participant waits for ever, and holds its locks.",
        rule: "Write the decision to the disk first. Only then tell anybody.",
        helps: "[Two-phase commit](commit/two-phase-commit) has that log, and participants that ask.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "no-log-of-participant": { fails: "All is repaired, and a participant crashes" },
  },
  next: {
    "commit/two-phase-commit": "the same, done right",
    "commit/paxos-commit": "and it goes on without its coordinator",
  },
}
