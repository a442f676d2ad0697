/**
 * The suite for the prisoners and two switches, with TLC's counts for `Prisoners`, and a variant with an unfair warden.
 *
 * @module
 */
import { Prisoners } from "../../../spec/tla/prisoners.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { prisonersPage } from "./prisoners.page.ts"

/** Only the counter's visits are fair. */
const forgetting = (constants: { readonly prisoners: number }): Model<Prisoners> =>
  variant(Prisoners(constants), "Prisoners, of whom some may be forgotten", ({ action }) => ({
    actions: {
      NonCounterStep: action(
        { i: names("p", constants.prisoners - 1) },
        (s, { i }) =>
          !s.switchAUp && s.timesSwitched[i] < 2
            ? { switchAUp: true, timesSwitched: { [i]: s.timesSwitched[i] + 1 } }
            : { switchBUp: !s.switchBUp },
      ),
    },
  }))

/** The suite `prisoners`. */
export const prisonersSuite: Suite = suite({
  name: "tla/prisoners",
  page: prisonersPage,
  description: "A puzzle whose solution is a liveness property",
  source: "specification Prisoners",
  constants: { prisoners: atLeast(2, "prisoners, of whom one counts") },
  configurations: [
    holds("4-prisoners", { prisoners: 4 }, Prisoners, 214, 860, 14),
    violated("forgotten-4", { prisoners: 4 }, forgetting, "Liveness", 2),
  ],
})
