/**
 * The text of the specification page for the prisoners and two switches.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for the prisoners and two switches. */
export const prisonersPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "A puzzle about fairness: prisoners who communicate only through two switches must detect that all of them have visited a room.",
  idea: "Each prisoner moves switch A up twice. One designated prisoner, the counter, moves it down and counts.",
  surprise: "Two switches are enough for one prisoner to learn that all have visited the room.",
  promises:
    "If the counter announces that all have visited the room, they have. It eventually makes this announcement.",
  assumes: "The warden leads each prisoner into the room infinitely often, in any order.",
  doesNotPromise: "There is no time bound. The counter can visit many times without learning anything.",
  good: {
    configuration: "4-prisoners",
    title: "Three move switch A twice, and one counts to six",
    reaches: ({ count }) => count === 6,
  },
  state: {
    "switch A": ({ switchAUp }) => switchAUp ? "up" : "down",
    counted: ({ count }) => String(count),
    "have moved A": ({ timesSwitched }) =>
      Object.keys(timesSwitched).map((p) => `${p}: ${timesSwitched[p]}`).join(", "),
  },
  words: {
    start: ({ after }) => `Switch A is ${after.switchAUp ? "up" : "down"}. No prisoner has visited.`,
    NonCounterStep: ({ after, args: { i }, before }) =>
      after.switchAUp === before.switchAUp ? `${i} moves switch B, which means nothing.` : `${i} moves switch A up.`,
    CounterStep: ({ after, before }) =>
      after.count === before.count
        ? "The counter moves B, which means nothing."
        : `The counter moves A down, and counts ${after.count}.`,
  },
  claims: { Safety: "the counter's announcement is true", Liveness: "the counter eventually makes its announcement" },
  configurations: {
    "forgotten-4": {
      story: {
        id: "forgotten",
        title: "An unfair warden keeps everyone imprisoned",
        why: "The warden leads only the counter into the room, and it cannot count prisoners who never visit.",
        end: "The counter visits forever, and its count stays the same.",
        rule: "Assume fairness: every prisoner visits the room infinitely often.",
        troubles: ["Starvation"],
      },
    },
  },
  next: { "tla/huang": "termination detection in a distributed computation" },
}
