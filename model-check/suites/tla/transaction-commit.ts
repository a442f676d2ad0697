/**
 * The suite for transaction commit, with TLC's counts for `TCommit`, and a seeded bug.
 *
 * @module
 */
import { TCommit } from "../../../spec/tla/transaction-commit.ts"
import { names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { transactionCommitPage } from "./transaction-commit.page.ts"

const constants = { rms: atLeast(1, "resource managers") }

type Constants = ConstantsOf<typeof constants>

/** An RM commits without checking the others. */
const hasty = ({ rms }: Constants) =>
  variant(TCommit({ rms }), "TCommit, committing alone", ({ action }) => ({
    actions: {
      commit: action(
        { rm: names("rm", rms) },
        (s, { rm }) => s.rmState[rm] === "prepared" && { rmState: { [rm]: "committed" } },
      ),
    },
  }))

/** The suite `transaction-commit`. */
export const transactionCommitSuite: Suite = suite({
  name: "tla/transaction-commit",
  page: transactionCommitPage,
  description: "The abstract specification of atomic commitment",
  source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 2; specification TCommit",
  constants,
  // dprint-ignore
  configurations: [
    holds("1-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 1 }, model: TCommit, distinct: 4, generated: 5, depth: 3,
    }),
    holds("2-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 2 }, model: TCommit, distinct: 12, generated: 23, depth: 5,
    }),
    holds("3-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 3 }, model: TCommit, distinct: 34, generated: 94, depth: 7,
    }),
    holds("4-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 4 }, model: TCommit, distinct: 96, generated: 357, depth: 9,
    }),
    holds("5-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 5 }, model: TCommit, distinct: 274, generated: 1296, depth: 11,
    }),
    holds("6-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 6 }, model: TCommit, distinct: 792, generated: 4567, depth: 13,
    }),
    holds("7-rms", "Any resource manager can abort until one commits", {
      constants: { rms: 7 }, model: TCommit, distinct: 2314, generated: 15758, depth: 15,
    }),
    violated("sabotage-commit-alone", "A resource manager commits without checking the others", {
      constants: { rms: 2 }, model: hasty, violates: "consistent", steps: 3,
    }),
  ],
})
