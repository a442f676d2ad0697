/**
 * What the page of atomic commitment by broadcasts says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of atomic commitment by broadcasts. */
export const acpPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several databases commit a transaction, or none does. It compares two ways to tell them.",
  idea:
    "A coordinator collects the votes and tells its decision. With the reliable way, each database first passes on what it hears, and only then decides.",
  surprise: "Pass on the decision before you follow it, and no database needs to wait.",
  promises:
    "No database commits while another one aborts. With the reliable way, every database that lives decides in the end.",
  assumes: "A process taken for dead is dead, and stays dead. On a real network nobody can know that.",
  doesNotPromise: "With the simple way, that everybody decides. If the coordinator dies, some may wait for ever.",
  costs: "The reliable way takes a message from each database to each other one.",
  good: {
    configuration: "reliable-broadcast-2",
    title: "Each database passes on what it hears",
    reaches: ({ decision }) => Object.values(decision).every((decision) => decision === "commit"),
  },
  state: {
    decisions: ({ decision }) => Object.keys(decision).map((p) => `${p}: ${decision[p]}`).join(", "),
    dead: ({ alive, coordinator }) =>
      [...coordinator.alive ? [] : ["coordinator"], ...Object.keys(alive).filter((p) => !alive[p])].join(", ") ||
      "nobody",
  },
  words: {
    start: "Nobody has decided.",
    request: ({ args }) => `The coordinator asks ${args["i"]}.`,
    sendVote: ({ args, before }) => `${args["i"]} votes ${before.vote[args["i"]]}.`,
    getVote: ({ args }) => `The coordinator has the vote of ${args["i"]}.`,
    detectFault: ({ args }) => `${args["i"]} is dead. The coordinator aborts.`,
    makeDecision: ({ after }) => `The coordinator decides: ${after.coordinator.decision}.`,
    coordBroadcast: ({ args }) => `The coordinator tells ${args["i"]}.`,
    coordDie: "The coordinator dies.",
    parDie: ({ args }) => `${args["i"]} dies.`,
    abortOnVote: ({ args }) => `${args["i"]} has voted no, and aborts.`,
    abortOnTimeoutRequest: ({ args }) => `${args["i"]} was never asked, and aborts.`,
    abortOnTimeout: ({ args }) => `Nobody can tell ${args["i"]} anything. It aborts.`,
    decide: ({ after, args }) => `${args["i"]} decides: ${after.decision[args["i"]]}.`,
    decideNB: ({ after, args }) => `${args["i"]} has told all, and decides: ${after.decision[args["i"]]}.`,
    decideOnForward: ({ args }) => `${args["i"]} hears it from ${args["j"]}, and decides.`,
    preDecide: ({ args }) => `${args["i"]} knows the decision, and waits.`,
    preDecideOnForward: ({ args }) => `${args["i"]} hears the decision from ${args["j"]}.`,
    forward: ({ args }) => `${args["i"]} tells ${args["j"]}.`,
  },
  claims: {
    AC1: "no database commits while another aborts",
    AC2: "commit only if all vote yes",
    AC4: "no database decides twice",
    AC5: "every database that lives decides in the end",
    DecisionReachedNoFault: "all decide if none has died yet",
  },
  configurations: {
    "simple-broadcast-3": { fails: "The simple way: anybody dies" },
    "reliable-broadcast-2": { fails: "The reliable way: anybody dies" },
    "simple-broadcast-blocks-2": {
      fails: "The simple way, and all that live must decide",
      story: {
        id: "everybody-waits",
        title: "The coordinator dies, and p1 waits for ever",
        why: "p1 has voted yes, so it may not decide alone. And no process is left that could tell it.",
        end: "p1 waits, and holds its locks.",
        helps: "Pass on what you hear before you decide. Then every database that lives learns of it, or may abort.",
      },
    },
    "sabotage-decides-first": {
      fails: "A database decides before it passes the decision on",
      story: {
        id: "decides-first",
        title: "One commits, tells nobody, and dies",
        why: "Only p1 has heard the decision. p2 believes that nobody can know it, and aborts.",
        end: "p1 has committed, and p2 has aborted.",
        rule: "First tell all others. Only then decide.",
      },
    },
    "dies-later-2": { fails: "All die after a while" },
  },
  next: {
    "commit/two-phase-commit": "the simple way, as code that you can run",
    "commit/three-phase-commit": "another way not to wait",
  },
}
