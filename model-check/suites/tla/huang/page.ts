/**
 * What the page of Huang's termination detection says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** A weight as a part of all that there is. */
const part = ({ msgs, weight }: any, own: number): string => {
  const all = [...Object.values<number>(weight), ...Object.values<any>(msgs).flat()].reduce((sum, one) => sum + one, 0)
  return own === 0 ? "0" : own === all ? "1" : all % own === 0 ? `1/${all / own}` : `${own}/${all}`
}

/** A process in the middle of a sentence. */
const called = (process: string): string => process === "leader" ? "the leader" : process

/** The page of Huang's termination detection. */
export const huangPage: ProtocolPage = {
  group: "specifications",
  purpose: "Processes give each other work, and a leader finds out when all is done.",
  idea:
    "The leader begins with a weight of 1. Half of a weight goes with each piece of work. A process that is done sends its weight to the leader.",
  surprise: "Divide 1 into halves, and you know when everybody is done.",
  promises:
    "When the leader says that all is done, no process works, and no work is on its way. And in the end it says so.",
  assumes: "No message is lost, and no process dies. Weights can be halved for ever.",
  doesNotPromise: "Anything if one message is lost: its weight is missing for ever, and the leader waits.",
  costs: "One message more for each time that a process is done.",
  good: {
    configuration: "4-processes",
    title: "Two still work, so weight is missing",
    reaches: ({ active }) => active.p1 && active.p2 && !active.leader,
  },
  state: {
    "still work": ({ active }) => Object.keys(active).filter((p) => active[p]).join(", ") || "nobody",
    weights: (s) =>
      Object.keys(s.weight).filter((p) => s.weight[p] > 0).map((p) => `${p}: ${part(s, s.weight[p])}`).join(", "),
  },
  words: {
    start: "The leader has all the work, and weight 1.",
    SendMsg: ({ args: { p, q } }) => `${p === "leader" ? "The leader" : p} sends work to ${called(q)}.`,
    RcvMsg: ({ args, before }) => `${args["p"]} gets work, with weight ${part(before, args["w"])}.`,
    Idle: ({ after, args: { p } }) =>
      after.weight[p] === 0 ? `${p} is done, and sends its weight back.` : `${p} is done, and keeps its weight.`,
    RcvLdr: ({ args, before }) => `The leader gets ${part(before, args["w"])} back.`,
    IdleLdr: "The leader has nothing left to do.",
  },
  claims: {
    Safe: "it is done when the leader says so",
    Stable: "what is done stays done",
    Live: "the leader finds out in the end",
  },
  configurations: {
    "4-processes": { fails: "Four processes give each other work" },
    "sabotage-weightless": {
      fails: "Work is sent without a weight",
      story: {
        id: "said-too-early",
        title: "The leader says “done”, and work arrives",
        why: "The work has no weight. So the leader still has all of it, and misses nothing.",
        end: "The leader has weight 1, and work is on its way to p1.",
        rule: "Send half of your weight with each piece of work.",
      },
    },
    "sabotage-keeps-weight": {
      fails: "A process that is done keeps its weight",
      story: {
        id: "never-noticed",
        title: "All is done, and the leader still waits",
        why: "p1 keeps its weight when it is done. For the leader, it looks as if p1 still worked.",
        end: "Nothing more happens, and the leader waits for ever.",
        rule: "A process that has nothing left to do sends all of its weight to the leader.",
      },
    },
  },
  next: { "tla/prisoners": "a puzzle about the same question" },
}
