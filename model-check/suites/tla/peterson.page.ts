/**
 * The text of the specification page for Peterson's algorithm.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const inside = (pc: string): boolean => pc === "cs" || pc === "a4"

/** The page for Peterson's algorithm. */
export const petersonPage: ProtocolPage = {
  group: "specifications",
  purpose: "Mutual exclusion of two processes with only reads and writes of shared memory.",
  idea:
    "Each process sets its flag, and gives the turn to the other. It waits only while the other's flag is set and the other has the turn.",
  surprise: "Swapping two lines lets both processes into the critical section.",
  promises:
    "At most one process is in the critical section. A waiting process enters after the other has entered at most once.",
  assumes: "Memory is sequentially consistent. Real processors need memory barriers for that.",
  doesNotPromise: "It does not work for more than two processes.",
  costs: "It needs three shared variables, and busy-waits.",
  good: {
    configuration: "2-processes",
    title: "Both processes try to enter",
    reaches: (s) => s.pc[1] === "a4" && s.pc[2] === "a3",
  },
  state: {
    inside: ({ pc }) => [1, 2].filter((process) => inside(pc[process])).join(" and ") || "nobody",
    "flag set": ({ flag }) => [1, 2].filter((process) => flag[process]).join(" and ") || "nobody",
    turn: ({ turn }) => String(turn),
  },
  words: {
    start: "Both processes are outside.",
    a0: ({ args }) => `Process ${args["p"]} wants to enter.`,
    a1: ({ after, args, before }) =>
      after.turn === before.turn && after.flag[args["p"]]
        ? `Process ${args["p"]} sets its flag.`
        : `Process ${args["p"]} gives the turn to the other.`,
    a2: ({ after, args, before }) =>
      after.flag[args["p"]] === before.flag[args["p"]]
        ? `Process ${args["p"]} gives the turn to the other.`
        : `Process ${args["p"]} sets its flag.`,
    a3: ({ args }) => `Process ${args["p"]} enters the critical section.`,
    cs: ({ args }) => `Process ${args["p"]} finishes its critical section.`,
    a4: ({ args }) => `Process ${args["p"]} clears its flag.`,
  },
  claims: {
    mutualExclusion: "at most one process is in the critical section",
    deadlockFree: "some process can always take a step",
  },
  configurations: {
    "sabotage-turn-first": {
      story: {
        id: "two-lines-exchanged",
        title: "Swapped writes let both processes enter",
        why: "Each process gives away the turn before it sets its flag, so one sees no flag and enters.",
        end: "Both are in the critical section.",
        rule: "Set the flag before giving away the turn.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-flags-only": {
      story: {
        id: "flags-only",
        title: "Both processes wait forever",
        why: "Each sees the other's flag, and waits for it to be cleared.",
        end: "No further step is possible: a deadlock.",
        rule: "Break the tie with the variable `turn`.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
}
