/**
 * The suite for two-phase commit, with TLC's counts for `TwoPhase`, and four seeded bugs.
 *
 * @module
 */
import { Abort, Commit, TwoPhase } from "../../../spec/tla/two-phase.ts"
import { add, type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { twoPhasePage } from "./two-phase.page.ts"

const constants = { rms: atLeast(1, "resource managers") }

type Constants = ConstantsOf<typeof constants>

/** Checks only the invariant, because a step that is merely premature would violate the refinement first. */
const consistent = ({ properties }: Model<TwoPhase>) => ({
  consistent: properties["consistent"],
})

/** The TM commits although the message of one RM is missing. */
const commitsOneMissing = ({ rms }: Constants): Model<TwoPhase> => {
  const RM = names("rm", rms)
  const model = TwoPhase({ rms })
  return variant(model, "TwoPhase, committing with one prepared RM missing", ({ action }) => ({
    actions: {
      tmCommit: action((s) =>
        s.tmState === "init" && RM.filter((rm) => s.tmPrepared.has(rm)).length >= rms - 1 && {
          tmState: "committed",
          messages: add(Commit.make({})),
        }
      ),
    },
    properties: consistent(model),
  }))
}

/** A prepared RM aborts unilaterally. */
const abortsAfterPreparing = ({ rms }: Constants): Model<TwoPhase> => {
  const model = TwoPhase({ rms })
  return variant(model, "TwoPhase, an RM aborting on its own after preparing", ({ action }) => ({
    actions: {
      rmChooseToAbort: action(
        { rm: names("rm", rms) },
        (s, { rm }) =>
          (s.rmState[rm] === "working" || s.rmState[rm] === "prepared") && { rmState: { [rm]: "aborted" } },
      ),
    },
    properties: consistent(model),
  }))
}

/** The TM aborts although it has committed. */
const abortsAfterCommitting = ({ rms }: Constants): Model<TwoPhase> => {
  const model = TwoPhase({ rms })
  return variant(model, "TwoPhase, the TM aborting after committing", ({ action }) => ({
    actions: {
      tmAbort: action((s) => s.tmState !== "aborted" && { tmState: "aborted", messages: add(Abort.make({})) }),
    },
    properties: consistent(model),
  }))
}

/** An RM commits when it receives `Abort`. */
const misreadsAbort = ({ rms }: Constants): Model<TwoPhase> =>
  variant(TwoPhase({ rms }), "TwoPhase, an RM taking abort for commit", ({ action }) => ({
    actions: {
      rmRcvAbort: action(
        { rm: names("rm", rms) },
        (s, { rm }) => s.messages.has(Abort.make({})) && { rmState: { [rm]: "committed" } },
      ),
    },
  }))

/** The suite `two-phase`. */
export const twoPhaseSuite: Suite = suite({
  name: "tla/two-phase",
  page: twoPhasePage,
  aliases: ["two-phase"],
  description: "Two-phase commit with messages that may be lost and duplicated",
  source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 3; specification TwoPhase",
  constants,
  configurations: [
    holds("3-rms", { rms: 3 }, TwoPhase, 288, 1146, 11),
    holds("5-rms", { rms: 5 }, TwoPhase, 8832, 58146, 17),
    holds("7-rms", { rms: 7 }, TwoPhase, 296448, 2744706, 23),
    violated("sabotage-one-missing-2-rms", { rms: 2 }, commitsOneMissing, "consistent", 5),
    violated("sabotage-one-missing-3-rms", { rms: 3 }, commitsOneMissing, "consistent", 7),
    violated("sabotage-abort-after-preparing-2-rms", { rms: 2 }, abortsAfterPreparing, "consistent", 7),
    violated("sabotage-abort-after-preparing-3-rms", { rms: 3 }, abortsAfterPreparing, "consistent", 9),
    violated("sabotage-abort-after-committing-2-rms", { rms: 2 }, abortsAfterCommitting, "consistent", 8),
    violated("sabotage-abort-after-committing-3-rms", { rms: 3 }, abortsAfterCommitting, "consistent", 10),
    violated("sabotage-misread-abort", { rms: 3 }, misreadsAbort, "commits", 2),
  ],
})
