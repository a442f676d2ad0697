/**
 * The suite for two-phase commit, with TLC's counts for `TwoPhase`, and four seeded bugs.
 *
 * @module
 */
import { Abort, Commit, TwoPhase } from "../../../spec/tla/two-phase.ts"
import { add, type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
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
  description: "Two-phase commit with messages that may be lost and duplicated",
  source: "Gray and Lamport, Consensus on Transaction Commit (2006), section 3; specification TwoPhase",
  constants,
  // dprint-ignore
  configurations: [
    holds("3-rms", "Lost, delayed and duplicated messages", {
      constants: { rms: 3 }, model: TwoPhase, distinct: 288, generated: 1146, depth: 11,
    }),
    holds("5-rms", "Lost, delayed and duplicated messages", {
      constants: { rms: 5 }, model: TwoPhase, distinct: 8832, generated: 58146, depth: 17,
    }),
    holds("7-rms", "Lost, delayed and duplicated messages", {
      constants: { rms: 7 }, model: TwoPhase, distinct: 296448, generated: 2744706, depth: 23,
    }),
    violated("sabotage-one-missing-2-rms", "The manager commits with one vote missing", {
      constants: { rms: 2 }, model: commitsOneMissing, violates: "consistent", steps: 5,
    }),
    violated("sabotage-one-missing-3-rms", "The manager commits with one of three votes missing", {
      constants: { rms: 3 }, model: commitsOneMissing, violates: "consistent", steps: 7,
    }),
    violated("sabotage-abort-after-preparing-2-rms", "A prepared resource manager aborts unilaterally", {
      constants: { rms: 2 }, model: abortsAfterPreparing, violates: "consistent", steps: 7,
    }),
    violated("sabotage-abort-after-preparing-3-rms", "One of three prepared resource managers aborts unilaterally", {
      constants: { rms: 3 }, model: abortsAfterPreparing, violates: "consistent", steps: 9,
    }),
    violated("sabotage-abort-after-committing-2-rms", "The manager aborts after it has committed", {
      constants: { rms: 2 }, model: abortsAfterCommitting, violates: "consistent", steps: 8,
    }),
    violated(
      "sabotage-abort-after-committing-3-rms",
      "The manager aborts after it has committed, with three resource managers",
      { constants: { rms: 3 }, model: abortsAfterCommitting, violates: "consistent", steps: 10 },
    ),
    violated("sabotage-misread-abort", "A resource manager treats “abort” as “commit”", {
      constants: { rms: 3 }, model: misreadsAbort, violates: "commits", steps: 2,
    }),
  ],
})
