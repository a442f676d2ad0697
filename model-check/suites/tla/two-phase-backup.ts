/**
 * The suite for two-phase commit with a backup transaction manager, with TLC's counts for `2PCwithBTM`, and a seeded
 * bug.
 *
 * @module
 */
import { Schema } from "effect"
import { TwoPCwithBTM, type TwoPCwithBTMConstants } from "../../../spec/tla/two-phase-backup.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { twoPhaseBackupPage } from "./two-phase-backup.page.ts"

/** The backup aborts as soon as an RM has aborted or failed, without checking whether another has committed. */
const abortsBlindly = (constants: TwoPCwithBTMConstants): Model<TwoPCwithBTM> =>
  variant(TwoPCwithBTM(constants), "2PCwithBTM, aborting although somebody has committed", ({ action }) => ({
    actions: {
      btmDecideAbort: action(
        { witness: names("rm", constants.rms) },
        (s, { witness }) =>
          s.btmPc === "BTS" && s.tmState === "hidden" &&
          (s.rmState[witness] === "aborted" || s.rmState[witness] === "failed") && { btmPc: "BTA" },
      ),
    },
  }))

const constants = {
  rms: atLeast(1, "resource managers"),
  rmMayFail: Schema.Boolean.annotate({ description: "whether an RM may fail" }),
  tmMayFail: Schema.Boolean.annotate({ description: "whether the TM may fail after deciding" }),
}

/** The suite `two-phase-backup`. */
export const twoPhaseBackupSuite: Suite = suite({
  name: "tla/two-phase-backup",
  page: twoPhaseBackupPage,
  description: "Two-phase commit in which a second transaction manager takes over",
  source: "Demirbas, specification 2PCwithBTM (2017)",
  constants,
  // dprint-ignore
  configurations: [
    holds("3-rms", "The transaction manager and one resource manager fail", {
      constants: { rms: 3, rmMayFail: true, tmMayFail: true }, model: TwoPCwithBTM,
      distinct: 1245, generated: 5841, depth: 15,
    }),
    violated("sabotage-abort-blindly", "The backup does not check for commits", {
      constants: { rms: 3, rmMayFail: true, tmMayFail: true }, model: abortsBlindly, violates: "consistent", steps: 11,
    }),
  ],
})
