/**
 * The suite for Huang's termination detection, with two seeded bugs.
 *
 * @module
 */
import { Huang } from "../../../spec/tla/huang.ts"
import { add, fair, type Model, names, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { huangPage } from "./huang.page.ts"

type Constants = Parameters<typeof Huang>[0]

/** An idle process keeps its weight, so the leader waits forever. */
const keeping = (constants: Constants): Model<Huang> =>
  variant(Huang(constants), "Huang, whose idle processes keep their weight", ({ action }) => ({
    actions: {
      Idle: fair(
        action({ p: names("p", constants.processes) }, (s, { p }) => s.active[p] && { active: { [p]: false } }),
        "weak",
      ),
    },
  }))

/** Work is sent without a weight, so the leader does not account for it. */
const weightless = (constants: Constants): Model<Huang> =>
  variant(Huang(constants), "Huang, whose work has no weight", ({ action }) => ({
    actions: {
      SendMsg: action(
        { p: ["leader"], q: names("p", constants.processes) },
        (s, { p, q }) => s.active[p] && s.msgs[q].size === 0 && { msgs: { [q]: add(0) } },
      ),
    },
  }))

/** The suite `huang`. */
export const huangSuite: Suite = suite({
  name: "tla/huang",
  page: huangPage,
  description: "Termination detection by weight throwing",
  source: "Huang, Detecting termination of distributed computations by external agents (1989); specification Huang",
  constants: {
    processes: atLeast(1, "processes besides the leader"),
    parts: atLeast(1, "parts into which the weight is divided, a power of 2"),
  },
  // dprint-ignore
  configurations: [
    holds("4-processes", "Four processes send each other work", {
      constants: { processes: 4, parts: 8 }, model: Huang, distinct: 512820, depth: 21, long: true,
      constraint: "every weight can still be halved",
    }),
    violated("sabotage-keeps-weight", "An idle process keeps its weight", {
      constants: { processes: 1, parts: 2 }, model: keeping, violates: "Live", steps: 4,
    }),
    violated("sabotage-weightless", "Work is sent without a weight", {
      constants: { processes: 1, parts: 2 }, model: weightless, violates: "Safe", steps: 2,
    }),
  ],
})
