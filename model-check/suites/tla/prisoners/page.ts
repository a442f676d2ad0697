/**
 * What the page of the prisoners says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the prisoners. */
export const prisonersPage: ProtocolPage = {
  group: "specifications",
  purpose: "Prisoners who never meet find out that all of them have been in the same room.",
  idea:
    "There are two switches in the room. Each prisoner moves switch A up twice. One of them, the counter, moves it down, and counts.",
  surprise: "Two switches, and in the end one prisoner knows that all were in the room.",
  promises: "When the counter says that all have been there, it is true. And in the end it says so.",
  assumes: "The warden leads each of them into the room again and again, in any order.",
  doesNotPromise: "That it is quick. The counter may come often, and find nothing new.",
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
    start: ({ after }) => `Switch A is ${after.switchAUp ? "up" : "down"}. Nobody was here.`,
    NonCounterStep: ({ after, args: { i }, before }) =>
      after.switchAUp === before.switchAUp ? `${i} moves switch B, which means nothing.` : `${i} moves switch A up.`,
    CounterStep: ({ after, before }) =>
      after.count === before.count
        ? "The counter moves B, which means nothing."
        : `The counter moves A down, and counts ${after.count}.`,
  },
  claims: { Safety: "what the counter says is true", Liveness: "in the end all know" },
  configurations: {
    "4-prisoners": { fails: "Four prisoners, and none is forgotten" },
    "forgotten-4": {
      fails: "The warden may forget a prisoner",
      story: {
        id: "forgotten",
        title: "A prisoner is forgotten, and none is free",
        why: "The warden leads only the counter into the room. It cannot count prisoners who never come.",
        end: "The counter comes again and again, and counts nobody.",
        rule: "Everybody has a turn again and again. Specifications call this fairness.",
        troubles: ["Somebody is never served: starvation"],
      },
    },
  },
  next: { "tla/huang": "how a program finds out that all is done" },
}
