/**
 * The suite for atomic commitment, with TLC's counts for `ACP_SB` and `ACP_NB`. A simple broadcast can block. A
 * reliable one cannot, but it is safe only if participants forward the decision before they decide.
 *
 * @module
 */
import { type ACP, ACP_NB, ACP_NB_WRONG, ACP_SB, type ACPConstants } from "../../../spec/tla/acp.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { acpPage } from "./acp.page.ts"

/** The simple broadcast, checked for the property that every live participant decides. */
const blocking = (constants: ACPConstants): Model<ACP> =>
  variant(ACP_SB(constants), "ACP_SB, with AC5", () => ({
    properties: { AC5: ACP_NB(constants).properties["AC5"] },
  }))

/** The simple broadcast, checked for the property that a state without crashes leads to a decision. */
const dyingLater = (constants: ACPConstants): Model<ACP> => {
  const P = names("p", constants.participants)
  return variant(ACP_SB(constants), "ACP_SB, while nobody has died", ({ leadsTo }) => ({
    properties: {
      DecisionReachedNoFault: leadsTo(
        (s) => P.every((i) => s.alive[i]),
        (s) => P.every((i) => s.decision[i] !== "undecided"),
      ),
    },
  }))
}

/** The suite `acp`. */
export const acpSuite: Suite = suite({
  name: "tla/acp",
  page: acpPage,
  description: "Atomic commitment with a simple and with a reliable broadcast",
  source: "Babaoglu and Toueg, Non-Blocking Atomic Commitment (1993); specifications ACP_SB, ACP_NB and ACP_NB_WRONG",
  constants: { participants: atLeast(1, "participants") },
  // dprint-ignore
  configurations: [
    holds("simple-broadcast-3", "Simple broadcast; any process crashes", {
      constants: { participants: 3 }, model: ACP_SB, distinct: 54944, depth: 21,
    }),
    holds("reliable-broadcast-2", "Reliable broadcast; any process crashes", {
      constants: { participants: 2 }, model: ACP_NB, distinct: 4284, depth: 19,
    }),
    violated("simple-broadcast-blocks-2", "Simple broadcast, checked for non-blocking", {
      constants: { participants: 2 }, model: blocking, violates: "AC5", steps: 4,
    }),
    violated("dies-later-2", "All processes eventually crash", {
      constants: { participants: 2 }, model: dyingLater, violates: "DecisionReachedNoFault", steps: 3,
    }),
    violated("sabotage-decides-first", "A participant decides before it forwards the decision", {
      constants: { participants: 2 }, model: ACP_NB_WRONG, violates: "AC1", steps: 12,
    }),
  ],
})
