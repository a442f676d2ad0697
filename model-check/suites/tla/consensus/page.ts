/**
 * What the page of consensus says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of consensus. */
export const consensusPage: ProtocolPage = {
  group: "specifications",
  purpose: "It says what every consensus algorithm must do: choose one value, and never another.",
  idea:
    "There are no servers and no messages here. At first nothing is chosen. Then one value is, and that is the end.",
  surprise: "That at most one value is chosen says nothing of one that replaces another.",
  promises: "At most one value is chosen, and it stays.",
  assumes: "Nothing. It says what must be, and not how.",
  doesNotPromise: "That anything is chosen at all.",
  good: { configuration: "3-values", title: "A value is chosen", reaches: ({ chosen }) => chosen.size === 1 },
  state: { chosen: ({ chosen }) => chosen.join(", ") || "nothing" },
  words: {
    start: "Nothing is chosen.",
    choose: ({ args, before }) =>
      before.chosen.length === 0 ? `${args["v"]} is chosen.` : `${args["v"]} takes the place of ${before.chosen[0]}.`,
  },
  claims: { atMostOne: "at most one value is chosen", stays: "what is chosen stays" },
  configurations: {
    "3-values": { fails: "One of three values is chosen" },
    "sabotage-choose-again": {
      fails: "A value is chosen again",
      story: {
        id: "chosen-again",
        title: "Another value takes its place",
        why: "There is never more than one value. But a reader that looked earlier knows another one.",
        end: "v2 is chosen, and that reader still believes in v1.",
        rule: "What is chosen never changes. To count the chosen values is not enough.",
      },
    },
  },
  next: {
    "tla/voting": "how to choose, by votes",
    "consensus/single-decree-paxos": "how to choose, with servers that crash",
  },
}
