/**
 * View changes of Viewstamped Replication: the counts that TLC reports for `VR_INC_RESEND`; and ways to break it.
 *
 * @module
 */
import { VR_INC_RESEND, type VRConstants } from "../../../spec/tla/viewstamped-replication.ts"
import { add, type Model, variant } from "../../../src/index.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { viewstampedReplicationSpecificationPage } from "./viewstamped-replication/page.ts"

/** The last replica begins each view change, the second one before the first replica has heard of any: so it has to say again what was not understood. */
const beginsEarly = (constants: VRConstants): Model<VR_INC_RESEND> => {
  const model = VR_INC_RESEND(constants)
  const timer = model.actions["TimerSendSVC"]!
  return variant(model, `${model.name}, whose last replica begins early`, () => ({
    actions: {
      TimerSendSVC: {
        ...timer,
        run: (s, args) => args.r === constants.replicas && s.rep_view_number[1] === 1 && timer.run(s, args),
      },
    },
  }))
}

/** The first primary acknowledges what it alone has. */
const alone = (constants: VRConstants): Model<VR_INC_RESEND> =>
  variant(VR_INC_RESEND(constants), "VR_INC_RESEND, whose primary does not wait", ({ action }) => ({
    actions: {
      ExecuteOp: action((s) => {
        const entry = s.rep_log[1]![s.rep_commit_number[1]!]
        return entry !== undefined &&
          { rep_commit_number: { 1: s.rep_commit_number[1]! + 1 }, aux_client_acked: add(entry.operation) }
      }),
    },
  }))

/** Nobody leaves a view because somebody else has. */
const unheard = (constants: VRConstants): Model<VR_INC_RESEND> =>
  variant(VR_INC_RESEND(constants), "VR_INC_RESEND, where nobody follows", ({ action }) => ({
    actions: { ReceiveHigherSVC: action(() => false) },
  }))

const base = { replicas: 3, values: 1, startViewOnTimerLimit: 1 }

/** The suite `tla/viewstamped-replication`. */
export const viewstampedReplicationSpecificationSuite: Suite = suite({
  name: "tla/viewstamped-replication",
  page: viewstampedReplicationSpecificationPage,
  description: "Replicas of Viewstamped Replication that change the primary when it is silent",
  source:
    "specification VR_INC_RESEND by Jack Vanlightly, after Liskov and Cowling, Viewstamped Replication Revisited (2012)",
  constants: {
    replicas: atLeast(1, "replicas"),
    values: atLeast(0, "values that clients ask for"),
    startViewOnTimerLimit: atLeast(0, "how often replicas begin a view change by themselves"),
  },
  configurations: [
    holds("3-replicas", base, VR_INC_RESEND, 52635, 135162, 24),
    holds("begins-early", { ...base, values: 0, startViewOnTimerLimit: 2 }, beginsEarly, 247942, 727918, 29),
    {
      ...holds("2-view-changes", { ...base, values: 0, startViewOnTimerLimit: 2 }, VR_INC_RESEND, 2195938, 6620156, 31),
      long: true,
    },
    violated("sabotage-alone", base, alone, "AcknowledgedWritesExistOnMajority", 2),
    violated("sabotage-unheard", base, unheard, "ConvergenceToView", 5),
  ],
})
