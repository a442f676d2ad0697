/**
 * The text of the specification page for atomic commitment with broadcasts.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for atomic commitment with broadcasts. */
export const acpPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Atomic commitment in TLA+: all participants commit a transaction, or none does. It compares a simple broadcast of the decision with a reliable one.",
  idea:
    "A coordinator collects the votes and broadcasts its decision. With a reliable broadcast, each participant forwards the decision before it decides.",
  surprise: "If participants forward the decision before they apply it, none blocks.",
  promises:
    "No participant commits while another aborts. With a reliable broadcast, every live participant eventually decides.",
  assumes:
    "The failure detector is perfect, and crashed processes never recover. A real network cannot provide such a detector.",
  doesNotPromise: "With a simple broadcast, participants can block forever if the coordinator crashes.",
  costs: "A reliable broadcast needs a message from each participant to each other one.",
  good: {
    configuration: "reliable-broadcast-2",
    title: "Each participant forwards the decision",
    reaches: ({ decision }) => Object.values(decision).every((decision) => decision === "commit"),
  },
  state: {
    decisions: ({ decision }) => Object.keys(decision).map((p) => `${p}: ${decision[p]}`).join(", "),
    dead: ({ alive, coordinator }) =>
      [...coordinator.alive ? [] : ["coordinator"], ...Object.keys(alive).filter((p) => !alive[p])].join(", ") ||
      "nobody",
  },
  words: {
    start: "No participant has decided.",
    request: ({ args }) => `The coordinator requests the vote of ${args["i"]}.`,
    sendVote: ({ args, before }) => `${args["i"]} votes ${before.vote[args["i"]]}.`,
    getVote: ({ args }) => `The coordinator receives the vote of ${args["i"]}.`,
    detectFault: ({ args }) => `${args["i"]} has crashed, so the coordinator aborts.`,
    makeDecision: ({ after }) => `The coordinator decides: ${after.coordinator.decision}.`,
    coordBroadcast: ({ args }) => `The coordinator sends the decision to ${args["i"]}.`,
    coordDie: "The coordinator crashes.",
    parDie: ({ args }) => `${args["i"]} crashes.`,
    abortOnVote: ({ args }) => `${args["i"]} has voted no, and aborts.`,
    abortOnTimeoutRequest: ({ args }) => `${args["i"]} received no vote request, and aborts.`,
    abortOnTimeout: ({ args }) => `${args["i"]} times out without a decision, and aborts.`,
    decide: ({ after, args }) => `${args["i"]} decides: ${after.decision[args["i"]]}.`,
    decideNB: ({ after, args }) => `${args["i"]} has forwarded it, and decides: ${after.decision[args["i"]]}.`,
    decideOnForward: ({ args }) => `${args["i"]} receives it from ${args["j"]}, and decides.`,
    preDecide: ({ args }) => `${args["i"]} receives the decision.`,
    preDecideOnForward: ({ args }) => `${args["i"]} receives the decision from ${args["j"]}.`,
    forward: ({ args }) => `${args["i"]} forwards it to ${args["j"]}.`,
  },
  claims: {
    AC1: "no participant commits while another aborts",
    AC2: "a participant commits only if all voted yes",
    AC4: "a decision never changes",
    AC5: "every live participant eventually decides",
    DecisionReachedNoFault: "a state without crashes leads to a decision",
  },
  configurations: {
    "simple-broadcast-blocks-2": {
      story: {
        id: "everybody-waits",
        title: "The coordinator crashes, and p1 blocks forever",
        why: "p1 has voted yes, so it cannot decide alone, and no live process knows the decision.",
        end: "p1 waits, and holds its locks.",
        helps: "Forward the decision before applying it. Every live participant then learns it, or can safely abort.",
      },
    },
    "sabotage-decides-first": {
      story: {
        id: "decides-first",
        title: "A participant commits, then crashes before forwarding",
        why: "Only p1 has received the decision. p2 concludes that no participant has it, and aborts.",
        end: "p1 has committed, and p2 has aborted.",
        rule: "Forward the decision to all other participants before deciding.",
      },
    },
  },
  next: {
    "commit/two-phase-commit": "a runnable implementation with a simple broadcast",
    "commit/three-phase-commit": "another non-blocking protocol",
  },
}
