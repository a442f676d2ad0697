/**
 * The suite for view changes in Viewstamped Replication, with TLC's counts for `VR_INC_RESEND`, and seeded bugs.
 *
 * @module
 */
import { VR_INC_RESEND, type VRConstants } from "../../../spec/tla/viewstamped-replication.ts"
import { add, type Model, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { viewstampedReplicationSpecificationPage } from "./viewstamped-replication.page.ts"

/**
 * The last replica starts every view change, and starts the second before the first replica has learned of any, so it
 * must resend its message.
 */
const startsEarly = (constants: VRConstants): Model<VR_INC_RESEND> => {
  const model = VR_INC_RESEND(constants)
  const timer = model.actions["TimerSendSVC"]
  return variant(model, `${model.name}, whose last replica begins early`, () => ({
    actions: {
      TimerSendSVC: {
        ...timer,
        run: (s, args) => args.r === constants.replicas && s.rep_view_number[1] === 1 && timer.run(s, args),
      },
    },
  }))
}

/** The first primary acknowledges an operation that only it has. */
const alone = (constants: VRConstants): Model<VR_INC_RESEND> =>
  variant(VR_INC_RESEND(constants), "VR_INC_RESEND, whose primary does not wait", ({ action }) => ({
    actions: {
      ExecuteOp: action((s) => {
        const entry = s.rep_log[1][s.rep_commit_number[1]]
        return entry !== undefined &&
          { rep_commit_number: { 1: s.rep_commit_number[1] + 1 }, aux_client_acked: add(entry.operation) }
      }),
    },
  }))

/** Replicas ignore the view changes that others start. */
const ignoresViewChanges = (constants: VRConstants): Model<VR_INC_RESEND> =>
  variant(VR_INC_RESEND(constants), "VR_INC_RESEND, where nobody follows", ({ action }) => ({
    actions: { ReceiveHigherSVC: action(() => false) },
  }))

const base = { replicas: 3, values: 1, startViewOnTimerLimit: 1 }

/** The suite `tla/viewstamped-replication`. */
export const viewstampedReplicationSpecificationSuite: Suite = suite({
  name: "tla/viewstamped-replication",
  page: viewstampedReplicationSpecificationPage,
  description: "View changes in Viewstamped Replication, which replace a silent primary",
  source:
    "specification VR_INC_RESEND by Jack Vanlightly, following Liskov and Cowling, Viewstamped Replication Revisited (2012)",
  constants: {
    replicas: atLeast(1, "replicas"),
    values: atLeast(0, "values that clients request"),
    startViewOnTimerLimit: atLeast(0, "the maximum number of view changes that timers start"),
  },
  // dprint-ignore
  configurations: [
    holds("3-replicas", "A replica suspects the primary", {
      constants: base, model: VR_INC_RESEND, distinct: 52635, generated: 135162, depth: 24,
    }),
    holds("begins-early", "A replica starts the next view change before all have learned of this one", {
      constants: { ...base, values: 0, startViewOnTimerLimit: 2 }, model: startsEarly,
      distinct: 247942, generated: 727918, depth: 29,
    }),
    holds("2-view-changes", "Replicas suspect the primary twice", {
      constants: { ...base, values: 0, startViewOnTimerLimit: 2 }, model: VR_INC_RESEND,
      distinct: 2195938, generated: 6620156, depth: 31, long: true,
    }),
    violated("sabotage-alone", "The primary does not wait for its backups", {
      constants: base, model: alone, violates: "AcknowledgedWritesExistOnMajority", steps: 2,
    }),
    violated("sabotage-unheard", "No replica joins a view change", {
      constants: base, model: ignoresViewChanges, violates: "ConvergenceToView", steps: 5,
    }),
  ],
})
