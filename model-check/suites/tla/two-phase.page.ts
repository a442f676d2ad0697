/**
 * The text of the specification page for the TLA+ specification of two-phase commit.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { allCommitted, RM_PROPERTIES, RM_STATE, RM_WORDS } from "../resource-manager-narration.ts"

/** The page for the TLA+ specification of two-phase commit. */
export const twoPhasePage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Gray and Lamport's TLA+ specification of two-phase commit: all resource managers commit a transaction, or none does.",
  idea:
    "The transaction manager commits once every resource manager has reported that it is prepared. Until then, it can abort.",
  surprise: "Lost and duplicated messages cannot make two resource managers disagree.",
  promises: "No resource manager commits while another aborts, despite lost, delayed and duplicated messages.",
  assumes: "No process loses its state. A prepared resource manager follows the transaction manager's decision.",
  doesNotPromise:
    "It does not guarantee a decision. If the transaction manager crashes, prepared resource managers block, which this specification does not model.",
  good: { configuration: "3-rms", title: "All three resource managers commit", reaches: allCommitted },
  state: {
    ...RM_STATE,
    "the manager": ({ tmState }) => tmState === "init" ? "has not decided" : tmState,
    "known to be prepared": ({ tmPrepared }) => tmPrepared.join(", ") || "nobody",
  },
  words: {
    ...RM_WORDS,
    tmRcvPrepared: ({ args }) => `The manager learns that ${args["rm"]} is prepared.`,
    tmCommit: "The manager decides to commit.",
    tmAbort: ({ before }) =>
      before.tmState === "committed"
        ? "The manager reverses its decision, and aborts."
        : "The manager decides to abort.",
  },
  claims: RM_PROPERTIES,
  configurations: {
    "sabotage-one-missing-2-rms": {
      story: {
        id: "one-missing",
        title: "The manager commits while a resource manager aborts",
        why: "The manager does not wait for all votes, and the last resource manager can still abort unilaterally.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "Commit only when every resource manager has reported that it is prepared.",
      },
    },
    "sabotage-abort-after-preparing-2-rms": {
      story: {
        id: "breaks-its-word",
        title: "A prepared resource manager aborts, and another commits",
        why: "It reports that it is prepared, and then aborts. The manager has already counted its vote.",
        end: "rm1 has aborted, and rm2 has committed.",
        rule: "A prepared resource manager only follows the manager's decision.",
      },
    },
    "sabotage-abort-after-committing-2-rms": {
      story: {
        id: "changes-its-mind",
        title: "The manager reverses its decision",
        why: "The manager sends commit, and then abort. Each resource manager follows the message that arrives first.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "A decision never changes.",
      },
    },
  },
  next: {
    "commit/two-phase-commit": "an implementation with crashes, which shows the blocking problem",
    "tla/paxos-commit": "a protocol that does not depend on one transaction manager",
  },
}
