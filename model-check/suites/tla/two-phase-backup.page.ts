/**
 * The text of the specification page for two-phase commit with a backup transaction manager.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { allCommitted, RM_PROPERTIES, RM_STATE, RM_WORDS } from "../resource-manager-narration.ts"

/** The page for two-phase commit with a backup transaction manager. */
export const twoPhaseBackupPage: ProtocolPage = {
  group: "specifications",
  purpose: "Two-phase commit with a backup transaction manager, which takes over if the first one fails.",
  idea: "The backup cannot see the failed manager's decision, so it decides from the states of the resource managers.",
  surprise: "A backup that checks only for aborts, and not for commits, violates atomicity.",
  promises:
    "No resource manager commits while another aborts, even if the transaction manager and one resource manager fail.",
  assumes:
    "The backup reads the states of all resource managers atomically, and never wrongly suspects the manager. Neither is possible with asynchronous messages.",
  doesNotPromise: "It does not work on a real network. Use [Paxos Commit](commit/paxos-commit) there.",
  good: { configuration: "3-rms", title: "Without failures, all three commit", reaches: allCommitted },
  state: {
    ...RM_STATE,
    decision: ({ tmState }) => tmState === "init" ? "none yet" : tmState === "hidden" ? "hidden" : tmState,
  },
  words: {
    ...RM_WORDS,
    rmCommit: ({ args }) => `${args["rm"]} commits.`,
    rmAbort: ({ args }) => `${args["rm"]} aborts${args["because"] === "told" ? ", as decided" : " unilaterally"}.`,
    rmFail: ({ after, args }) =>
      after.rmState[args["rm"]] === "failed" ? `${args["rm"]} fails.` : `${args["rm"]} continues.`,
    rmDone: ({ args }) => `${args["rm"]} is done.`,
    tmDecideCommit: "The manager sees that all are prepared.",
    tmDecideAbort: "The manager sees that a resource manager has aborted.",
    tmCommit: "The manager tells all to commit.",
    tmAbort: "The manager tells all to abort.",
    tmFail: ({ after }) =>
      after.tmState === "hidden" ? "The manager fails, and its decision is hidden." : "The manager is done.",
    btmDecideCommit: "The backup finds that it can commit.",
    btmDecideAbort: ({ after, args }) =>
      after.rmState[args["witness"]] === "failed"
        ? `The backup sees that ${args["witness"]} has failed.`
        : `The backup sees that ${args["witness"]} has aborted.`,
    btmCommit: "The backup tells all to commit.",
    btmAbort: "The backup tells all to abort.",
  },
  claims: RM_PROPERTIES,
  configurations: {
    "sabotage-abort-blindly": {
      story: {
        id: "second-manager",
        title: "The backup contradicts the first manager",
        why: "The backup sees a failed resource manager and aborts, without noticing that another one has committed.",
        end: "rm2 has committed, and rm3 has aborted.",
        rule: "Before aborting, the backup checks that no resource manager has committed.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "a correct version with messages",
    "commit/three-phase-commit": "an extra phase that gives a successor enough information",
  },
}
