/**
 * What the page of barriers says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** Who is at one of these labels. */
const at = ({ pc }: any, labels: ReadonlyArray<string>): string =>
  Object.keys(pc).filter((p) => labels.includes(pc[p])).join(", ") || "nobody"

/** What a process does, by its label. */
const does = (what: string) => ({ args }: { readonly args: { readonly [name: string]: any } }): string =>
  `Process ${args["p"]} ${what}.`

/** The page of barriers. */
export const barriersPage: ProtocolPage = {
  group: "specifications",
  purpose: "Processes wait for each other: none goes on before all have come. Then they begin again.",
  idea:
    "There are two rooms, each with a gate. The last process to come opens the gate for all. The second room keeps fast ones from coming around.",
  surprise: "One gate is not enough: a fast process comes around, and passes it twice.",
  promises: "No process begins the next round before all have come to this one.",
  assumes: "Processes have a lock, and gates that let a number of them pass.",
  doesNotPromise: "Anything if one of them dies: then all others wait for ever.",
  good: {
    configuration: "abstract-6",
    title: "All six come, and then they go on",
    reaches: ({ pc }) => Object.values(pc).every((at) => at === "b1"),
  },
  state: {
    "in the first room": (s) => at(s, ["a1", "a2", "a3", "a4", "a5", "a6", "b1"]),
    "in the second room": (s) => at(s, ["a7", "a8", "a9", "a10", "a11", "a12"]),
  },
  words: {
    start: "Nobody has come.",
    b0: ({ after, args }) =>
      Object.values(after.pc).every((at) => at === "b1")
        ? `Process ${args["p"]} comes. Now all may go on.`
        : `Process ${args["p"]} comes, and waits.`,
    b1: "All go on.",
    a0: does("comes"),
    a1: ({ args, before }) => `Process ${args["p"]} takes the lock${before.free ? "" : ", which is taken"}.`,
    a2: ({ after, args }) => `Process ${args["p"]} counts: ${after.rdv} in the room.`,
    a3: does("looks whether it is the last"),
    a4: does("opens the first gate for all"),
    a5: does("gives the lock back"),
    a6: does("passes the first gate"),
    a7: does("takes the lock"),
    a8: ({ after, args }) => `Process ${args["p"]} counts: ${after.rdv} in the first room.`,
    a9: does("looks whether it is the last"),
    a10: does("opens the second gate for all"),
    a11: does("gives the lock back"),
    a12: does("passes the second gate, and goes on"),
  },
  claims: {
    LockInv: "only one has the lock",
    BSpec: "no process goes on before all have come",
    BarrierProperty: "no process goes on before all have come",
  },
  configurations: {
    "abstract-6": { fails: "What a barrier must do" },
    "6-processes": { fails: "Two rooms and two gates" },
    "sabotage-open-gate": {
      fails: "The first gate is always open",
      story: {
        id: "goes-on-alone",
        title: "One goes on before the other has come",
        why: "The gate is open, so process 1 passes. It finds the first room empty, and believes that all have gone.",
        end: "The second gate is open, and process 2 has not come yet.",
        rule: "Only the last process to come opens the gate.",
      },
    },
    "sabotage-unlocked": {
      fails: "No process waits for the lock",
      story: {
        id: "count-together",
        title: "Two count at once, and hold one lock",
        why: "Process 2 does not wait until process 1 has counted.",
        end: "Both count at the same time, and one of them will be forgotten.",
        rule: "Wait until the lock is free.",
      },
    },
  },
  next: { "stateright/increment": "what happens when two count at once", "tla/peterson": "how to make a lock" },
}
