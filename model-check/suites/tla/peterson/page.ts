/**
 * What the page of Peterson's algorithm says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const inside = (pc: string): boolean => pc === "cs" || pc === "a4"

/** The page of Peterson's algorithm. */
export const petersonPage: ProtocolPage = {
  group: "specifications",
  purpose: "Two processes take turns with something that only one may use, without any lock.",
  idea:
    "Each raises its flag, and lets the other go first. It waits only if the other has a flag too, and it is not its own turn.",
  surprise: "Exchange two lines, and both are inside.",
  promises: "Never are both inside. A process that wants to go in gets in, at the latest after the other one.",
  assumes:
    "Reads and writes take place one after the other, as they are written. Processors do that only when they are told to.",
  doesNotPromise: "Anything to a third process.",
  costs: "Three variables, and waiting by looking again and again.",
  good: {
    configuration: "2-processes",
    title: "Both want to go in",
    reaches: (s) => s.pc[1] === "a4" && s.pc[2] === "a3",
  },
  state: {
    inside: ({ pc }) => [1, 2].filter((process) => inside(pc[process])).join(" and ") || "nobody",
    "has a flag": ({ flag }) => [1, 2].filter((process) => flag[process]).join(" and ") || "nobody",
    turn: ({ turn }) => String(turn),
  },
  words: {
    start: "Both are outside.",
    a0: ({ args }) => `Process ${args["p"]} wants to go in.`,
    a1: ({ after, args, before }) =>
      after.turn === before.turn && after.flag[args["p"]]
        ? `Process ${args["p"]} raises its flag.`
        : `Process ${args["p"]} lets the other go first.`,
    a2: ({ after, args, before }) =>
      after.flag[args["p"]] === before.flag[args["p"]]
        ? `Process ${args["p"]} lets the other go first.`
        : `Process ${args["p"]} raises its flag.`,
    a3: ({ args }) => `Process ${args["p"]} may go in, and is inside.`,
    cs: ({ args }) => `Process ${args["p"]} is done.`,
    a4: ({ args }) => `Process ${args["p"]} takes its flag down.`,
  },
  claims: { mutualExclusion: "never are both inside", deadlockFree: "one of them can always go on" },
  configurations: {
    "2-processes": { fails: "Nothing" },
    "sabotage-turn-first": {
      story: {
        id: "two-lines-exchanged",
        title: "Two lines are exchanged, and both are inside",
        why: "Each lets the other go first, and only then raises its flag. So one sees no flag, and goes in.",
        end: "Both are inside.",
        rule: "Raise the flag first. Then let the other go.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-flags-only": {
      story: {
        id: "flags-only",
        title: "Both are polite, and wait for ever",
        why: "Each sees the flag of the other, and waits until it is down.",
        end: "Nothing more can happen. Both wait.",
        rule: "One of them has to go first: that is what the turn is for.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
  },
}
