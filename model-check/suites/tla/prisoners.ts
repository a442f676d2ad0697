/**
 * The suite for the prisoners and two switches, with TLC's counts for `Prisoners`, and a variant with an unfair warden.
 *
 * @module
 */
import { Prisoners } from "../../../spec/tla/prisoners.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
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
  // dprint-ignore
  configurations: [
    holds("4-prisoners", "Four prisoners and a fair warden", {
      constants: { prisoners: 4 }, model: Prisoners, distinct: 214, generated: 860, depth: 14,
    }),
    violated("forgotten-4", "The warden is unfair", {
      constants: { prisoners: 4 }, model: forgetting, violates: "Liveness", steps: 2,
    }),
  ],
})
