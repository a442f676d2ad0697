/**
 * The text of the specification page for consensus.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for consensus. */
export const consensusPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "The abstract TLA+ specification that every consensus algorithm must refine: one value is chosen, and it never changes.",
  idea: "There are no processes and no messages. Initially no value is chosen, and a single step chooses one.",
  surprise: "The invariant that at most one value is chosen still allows one value to replace another.",
  promises: "At most one value is chosen, and it never changes.",
  assumes: "It makes no assumptions, because it specifies the result and not an algorithm.",
  doesNotPromise: "It does not require that a value is ever chosen.",
  good: { configuration: "3-values", title: "A value is chosen", reaches: ({ chosen }) => chosen.size === 1 },
  state: { chosen: ({ chosen }) => chosen.join(", ") || "nothing" },
  words: {
    start: "No value is chosen.",
    choose: ({ args, before }) =>
      before.chosen.length === 0 ? `${args["v"]} is chosen.` : `${args["v"]} replaces ${before.chosen[0]}.`,
  },
  claims: { atMostOne: "at most one value is chosen", stays: "a chosen value never changes" },
  configurations: {
    "sabotage-choose-again": {
      story: {
        id: "chosen-again",
        title: "A new value replaces the chosen one",
        why: "No state has two chosen values, but a reader that looked earlier has seen a different one.",
        end: "v2 is chosen, although a reader may have seen v1.",
        rule: "A chosen value never changes. An invariant on the number of chosen values is not enough.",
      },
    },
  },
  next: {
    "tla/voting": "an abstract algorithm that refines it",
    "consensus/single-decree-paxos": "an implementation that tolerates crashes",
  },
}
