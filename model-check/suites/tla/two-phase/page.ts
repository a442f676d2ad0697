/**
 * What the page of the specification of two-phase commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { allCommitted, RM_CLAIMS, RM_STATE, RM_WORDS } from "../../resource-manager-telling.ts"

/** The page of the specification of two-phase commit. */
export const twoPhasePage: ProtocolPage = {
  group: "specifications",
  purpose: "Several databases take part in one transaction. Either all of them commit it, or none does.",
  idea:
    "A manager waits until all databases say that they are prepared. Then it tells them to commit. Until then it may abort.",
  surprise: "Messages may be lost or come twice, and no database decides otherwise.",
  promises: "No database commits while another one aborts, whatever is lost, late or repeated.",
  assumes: "Nobody forgets anything. A database that is prepared does what the manager says.",
  doesNotPromise:
    "That anybody decides. If the manager crashes, all databases that are prepared wait: that cannot be seen in this specification.",
  good: { configuration: "3-rms", title: "All three databases commit", reaches: allCommitted },
  state: {
    ...RM_STATE,
    "the manager": ({ tmState }) => tmState === "init" ? "has not decided" : tmState,
    "has heard of": ({ tmPrepared }) => tmPrepared.join(", ") || "nobody",
  },
  words: {
    ...RM_WORDS,
    tmRcvPrepared: ({ args }) => `The manager hears that ${args["rm"]} is prepared.`,
    tmCommit: "The manager decides to commit.",
    tmAbort: ({ before }) =>
      before.tmState === "committed" ? "The manager changes its mind, and aborts." : "The manager decides to abort.",
  },
  claims: RM_CLAIMS,
  configurations: {
    "3-rms": { fails: "Messages are lost, late or repeated" },
    "5-rms": { fails: "Messages are lost, late or repeated" },
    "7-rms": { fails: "Messages are lost, late or repeated" },
    "sabotage-one-missing-2-rms": {
      fails: "The manager commits although one has not answered",
      story: {
        id: "one-missing",
        title: "One has not answered, and it has aborted",
        why: "The manager does not wait for all. The last one may still abort on its own.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "Commit only when all have said that they are prepared.",
      },
    },
    "sabotage-abort-after-preparing-2-rms": {
      fails: "A database aborts although it was prepared",
      story: {
        id: "breaks-its-word",
        title: "One breaks its word, and the data disagree",
        why: "It has said that it is prepared, and then aborts. The manager has counted on it.",
        end: "rm1 has aborted, and rm2 has committed.",
        rule: "Once you are prepared, do what the manager says, and nothing else.",
      },
    },
    "sabotage-abort-after-committing-2-rms": {
      fails: "The manager aborts after it has committed",
      story: {
        id: "changes-its-mind",
        title: "The manager changes its mind",
        why: "It says commit, and then abort. Each database does what arrives first.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "Decide once.",
      },
    },
    "sabotage-one-missing-3-rms": { fails: "The same, with three databases" },
    "sabotage-abort-after-preparing-3-rms": { fails: "The same, with three databases" },
    "sabotage-abort-after-committing-3-rms": { fails: "The same, with three databases" },
    "sabotage-misread-abort": { fails: "A database takes “abort” for “commit”" },
  },
  next: {
    "commit/two-phase-commit": "the protocol with crashes, and what it is famous for: everybody waits",
    "tla/paxos-commit": "does not depend on one manager",
  },
}
