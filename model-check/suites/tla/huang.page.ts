/**
 * The text of the specification page for Huang's termination detection.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** A weight as a fraction of the total. */
const part = ({ msgs, weight }: any, own: number): string => {
  const all = [...Object.values<number>(weight), ...Object.values<any>(msgs).flat()].reduce((sum, one) => sum + one, 0)
  return own === 0 ? "0" : own === all ? "1" : all % own === 0 ? `1/${all / own}` : `${own}/${all}`
}

/** The name of a process in the middle of a sentence. */
const called = (process: string): string => process === "leader" ? "the leader" : process

/** The page for Huang's termination detection. */
export const huangPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Termination detection by weight throwing: processes send each other work, and a leader detects when the distributed computation has finished.",
  idea:
    "The leader starts with weight 1. Each message with work carries half of the sender's weight. A process that becomes idle returns its weight to the leader.",
  surprise: "The leader detects termination by adding up fractions of 1.",
  promises:
    "When the leader detects termination, no process is active and no work is in flight. Termination is eventually detected.",
  assumes: "No message is lost, and no process crashes. Weights can be halved without limit.",
  doesNotPromise: "If one message is lost, its weight is never returned, and the leader waits forever.",
  costs: "Each time a process becomes idle, it sends one extra message.",
  good: {
    configuration: "4-processes",
    title: "Two processes are active, so weight is missing",
    reaches: ({ active }) => active.p1 && active.p2 && !active.leader,
  },
  state: {
    active: ({ active }) => Object.keys(active).filter((p) => active[p]).join(", ") || "nobody",
    weights: (s) =>
      Object.keys(s.weight).filter((p) => s.weight[p] > 0).map((p) => `${p}: ${part(s, s.weight[p])}`).join(", "),
  },
  words: {
    start: "The leader has all the work, and weight 1.",
    SendMsg: ({ args: { p, q } }) => `${p === "leader" ? "The leader" : p} sends work to ${called(q)}.`,
    RcvMsg: ({ args, before }) => `${args["p"]} receives work with weight ${part(before, args["w"])}.`,
    Idle: ({ after, args: { p } }) =>
      after.weight[p] === 0 ? `${p} becomes idle, and returns its weight.` : `${p} becomes idle, and keeps its weight.`,
    RcvLdr: ({ args, before }) => `The leader receives weight ${part(before, args["w"])}.`,
    IdleLdr: "The leader becomes idle.",
  },
  claims: {
    Safe: "termination is detected only after it has occurred",
    Stable: "termination is stable",
    Live: "termination is eventually detected",
  },
  configurations: {
    "sabotage-weightless": {
      story: {
        id: "said-too-early",
        title: "Termination is detected while work is in flight",
        why: "The message carries no weight, so the leader still has all of it.",
        end: "The leader has weight 1, and work is in flight to p1.",
        rule: "Attach half of the sender's weight to each message with work.",
      },
    },
    "sabotage-keeps-weight": {
      story: {
        id: "never-noticed",
        title: "Termination is never detected",
        why: "p1 keeps its weight when it becomes idle, so the leader considers it active.",
        end: "No further step is possible, and the leader waits forever.",
        rule: "A process that becomes idle returns all of its weight to the leader.",
      },
    },
  },
  next: { "tla/prisoners": "a puzzle about the same problem" },
}
