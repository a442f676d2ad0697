/**
 * What the page of two-phase commit with a second manager says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { allCommitted, RM_CLAIMS, RM_STATE, RM_WORDS } from "../../resource-manager-telling.ts"

/** The page of two-phase commit with a second manager. */
export const twoPhaseBackupPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several databases commit a transaction, or none does, although the one that decides may fail.",
  idea:
    "When the manager has failed, a second one decides. It cannot see what the first has decided, but it sees what the databases have done.",
  surprise: "A second manager that looks for aborts, and not for commits, gets it wrong.",
  promises: "No database commits while another one aborts, although the manager and one database fail.",
  assumes:
    "The second manager sees what all databases do, at once. And it never takes the first one for dead wrongly. With messages, neither is so.",
  doesNotPromise: "Anything on a real network. There, [Paxos Commit](commit/paxos-commit) does this.",
  good: { configuration: "3-rms", title: "When nothing fails, all three commit", reaches: allCommitted },
  state: {
    ...RM_STATE,
    decision: ({ tmState }) => tmState === "init" ? "none yet" : tmState === "hidden" ? "nobody can see it" : tmState,
  },
  words: {
    ...RM_WORDS,
    rmCommit: ({ args }) => `${args["rm"]} commits.`,
    rmAbort: ({ args }) => `${args["rm"]} aborts${args["because"] === "told" ? ", as it was decided" : " on its own"}.`,
    rmFail: ({ after, args }) =>
      after.rmState[args["rm"]] === "failed" ? `${args["rm"]} fails.` : `${args["rm"]} goes on.`,
    rmDone: ({ args }) => `${args["rm"]} is done.`,
    tmDecideCommit: "The manager sees that all are prepared.",
    tmDecideAbort: "The manager sees that a database has aborted.",
    tmCommit: "The manager tells all to commit.",
    tmAbort: "The manager tells all to abort.",
    tmFail: ({ after }) =>
      after.tmState === "hidden" ? "The manager fails, and its decision is gone." : "The manager is done.",
    btmDecideCommit: "The second manager sees a reason to commit.",
    btmDecideAbort: ({ after, args }) =>
      after.rmState[args["witness"]] === "failed"
        ? `The second manager sees that ${args["witness"]} has failed.`
        : `The second manager sees that ${args["witness"]} aborted.`,
    btmCommit: "The second manager tells all to commit.",
    btmAbort: "The second manager tells all to abort.",
  },
  claims: RM_CLAIMS,
  configurations: {
    "3-rms": { fails: "The manager fails, and one database" },
    "sabotage-abort-blindly": {
      fails: "The second manager does not look for commits",
      story: {
        id: "second-manager",
        title: "The second manager decides otherwise",
        why: "It sees that a database has failed, and aborts. It does not see that another one has committed.",
        end: "rm2 has committed, and rm3 has aborted.",
        rule: "A manager that takes over first looks whether a database has committed.",
      },
    },
  },
  next: {
    "commit/paxos-commit": "the same with messages, and right",
    "commit/three-phase-commit": "one more round, so that the second one knows enough",
  },
}
