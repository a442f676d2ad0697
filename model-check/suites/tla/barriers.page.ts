/**
 * The text of the specification page for barriers.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The processes at one of these labels. */
const at = ({ pc }: any, labels: ReadonlyArray<string>): string =>
  Object.keys(pc).filter((p) => labels.includes(pc[p])).join(", ") || "nobody"

/** The sentence for a step of a process. */
const does = (what: string) => ({ args }: { readonly args: { readonly [name: string]: any } }): string =>
  `Process ${args["p"]} ${what}.`

/** The page for barriers. */
export const barriersPage: ProtocolPage = {
  group: "specifications",
  purpose: "A reusable synchronization barrier, built from semaphores: no process proceeds until all have arrived.",
  idea:
    "There are two chambers, each with a gate. The last process to arrive opens the gate for all. The second chamber keeps a fast process from lapping the others.",
  surprise: "One gate is not enough, because a fast process can come around and pass it twice.",
  promises: "No process starts the next round until all have reached the barrier in this one.",
  assumes: "Processes share a lock, and counting semaphores as gates.",
  doesNotPromise: "If one process crashes, all others wait forever.",
  good: {
    configuration: "abstract-6",
    title: "All six processes arrive, and then proceed",
    reaches: ({ pc }) => Object.values(pc).every((at) => at === "b1"),
  },
  state: {
    "in the first chamber": (s) => at(s, ["a1", "a2", "a3", "a4", "a5", "a6", "b1"]),
    "in the second chamber": (s) => at(s, ["a7", "a8", "a9", "a10", "a11", "a12"]),
  },
  words: {
    start: "No process has arrived.",
    b0: ({ after, args }) =>
      Object.values(after.pc).every((at) => at === "b1")
        ? `Process ${args["p"]} arrives last, so all can proceed.`
        : `Process ${args["p"]} arrives, and waits.`,
    b1: "All processes proceed.",
    a0: does("comes"),
    a1: ({ args, before }) => `Process ${args["p"]} acquires the lock${before.free ? "" : ", which is already held"}.`,
    a2: ({ after, args }) => `Process ${args["p"]} increments the count to ${after.rdv}.`,
    a3: does("checks whether it is the last"),
    a4: does("opens the first gate for all"),
    a5: does("releases the lock"),
    a6: does("passes the first gate"),
    a7: does("acquires the lock"),
    a8: ({ after, args }) => `Process ${args["p"]} decrements the count to ${after.rdv}.`,
    a9: does("checks whether it is the last"),
    a10: does("opens the second gate for all"),
    a11: does("releases the lock"),
    a12: does("passes the second gate"),
  },
  claims: {
    LockInv: "at most one node holds the lock",
    BSpec: "no process proceeds until all have arrived",
    BarrierProperty: "no process proceeds until all have arrived",
  },
  configurations: {
    "sabotage-open-gate": {
      story: {
        id: "goes-on-alone",
        title: "A process proceeds before the other arrives",
        why:
          "The first gate is open, so process 1 passes it. It finds the first chamber empty, and concludes that all have passed.",
        end: "The second gate is open, and process 2 has not arrived.",
        rule: "Only the last process to arrive opens the gate.",
      },
    },
    "sabotage-unlocked": {
      story: {
        id: "count-together",
        title: "Two processes hold the lock together",
        why: "Process 2 does not wait for process 1 to finish updating the count.",
        end: "Both update the count concurrently, so one update can be lost.",
        rule: "Wait until the lock is free.",
      },
    },
  },
  next: {
    "stateright/increment": "the effect of concurrent updates to a counter",
    "tla/peterson": "how to implement a lock",
  },
}
