/**
 * The text of the specification page for transaction commit.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { allCommitted, RM_PROPERTIES, RM_STATE, RM_WORDS } from "../resource-manager-narration.ts"

/** The page for transaction commit. */
export const transactionCommitPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "The abstract TLA+ specification that every atomic commit protocol must refine: all resource managers commit a transaction, or none does.",
  idea:
    "There are no messages. Each resource manager is working, then possibly prepared, and finally committed or aborted.",
  surprise: "Atomic commitment can be specified without a single message.",
  promises: "No resource manager commits while another aborts, or before all are prepared. A decision never changes.",
  assumes: "A resource manager can read the states of all others. Real ones cannot, which is why they need a protocol.",
  doesNotPromise: "It does not require a decision, or say how to reach one.",
  good: { configuration: "2-rms", title: "Both resource managers commit", reaches: allCommitted },
  state: RM_STATE,
  words: {
    ...RM_WORDS,
    prepare: ({ args }) => `${args["rm"]} is prepared.`,
    commit: ({ args }) => `${args["rm"]} commits.`,
    abort: ({ args }) => `${args["rm"]} aborts.`,
  },
  claims: RM_PROPERTIES,
  configurations: {
    "sabotage-commit-alone": {
      story: {
        id: "commits-alone",
        title: "One resource manager commits, and another aborts",
        why: "A resource manager commits as soon as it is prepared, regardless of the other.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "Commit only when all resource managers are prepared.",
      },
    },
  },
  next: {
    "tla/two-phase": "a protocol that refines it with messages",
    "commit/two-phase-commit": "an implementation that tolerates crashes",
  },
}
