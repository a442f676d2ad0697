/**
 * What the page of transaction commit says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { allCommitted, RM_CLAIMS, RM_STATE, RM_WORDS } from "../../resource-manager-telling.ts"

/** The page of transaction commit. */
export const transactionCommitPage: ProtocolPage = {
  group: "specifications",
  purpose: "It says what every commit protocol must do: all databases commit a transaction, or none does.",
  idea:
    "There are no messages here. Each database is at work, then prepared, and in the end it has committed or aborted.",
  surprise: "What a commit protocol must do, without a single message.",
  promises:
    "No database commits while another one aborts. None commits before all are prepared. A decision is never taken back.",
  assumes: "A database can see what all others do. No real one can, and that is what protocols are for.",
  doesNotPromise: "That anybody decides. And it does not say how to do it.",
  good: { configuration: "2-rms", title: "Both databases commit", reaches: allCommitted },
  state: RM_STATE,
  words: {
    ...RM_WORDS,
    prepare: ({ args }) => `${args["rm"]} is prepared.`,
    commit: ({ args }) => `${args["rm"]} commits.`,
    abort: ({ args }) => `${args["rm"]} aborts.`,
  },
  claims: RM_CLAIMS,
  configurations: {
    ...Object.fromEntries(
      [1, 2, 3, 4, 5, 6, 7].map((rms) => [`${rms}-rms`, { fails: "Each may abort until all are prepared" }]),
    ),
    "sabotage-commit-alone": {
      fails: "A database commits without looking at the others",
      story: {
        id: "commits-alone",
        title: "One commits, and another has aborted",
        why: "A database commits as soon as it is ready itself. It has not looked at the other one.",
        end: "rm1 has committed, and rm2 has aborted.",
        rule: "Commit only when all are prepared.",
      },
    },
  },
  next: {
    "tla/two-phase": "how databases that have only messages do it",
    "commit/two-phase-commit": "the same, with crashes",
  },
}
