/**
 * The suite for transaction commit, with TLC's counts for `TCommit`, and a seeded bug.
 *
 * @module
 */
import { TCommit } from "../../../spec/tla/transaction-commit.ts"
import { names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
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
  aliases: ["transaction-commit"],
  description: "The abstract specification of atomic commitment",
  source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 2; specification TCommit",
  constants,
  configurations: [
    holds("1-rms", { rms: 1 }, TCommit, 4, 5, 3),
    holds("2-rms", { rms: 2 }, TCommit, 12, 23, 5),
    holds("3-rms", { rms: 3 }, TCommit, 34, 94, 7),
    holds("4-rms", { rms: 4 }, TCommit, 96, 357, 9),
    holds("5-rms", { rms: 5 }, TCommit, 274, 1296, 11),
    holds("6-rms", { rms: 6 }, TCommit, 792, 4567, 13),
    holds("7-rms", { rms: 7 }, TCommit, 2314, 15758, 15),
    violated("sabotage-commit-alone", { rms: 2 }, hasty, "consistent", 3),
  ],
})
