/**
 * The suite for a counter without a lock, with Stateright's counts for `increment`, and the lost update.
 *
 * @module
 */
import { type Increment, increment } from "../../../spec/stateright/increment.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { incrementPage } from "./increment.page.ts"

const constants = { threads: atLeast(1, "threads") }

type Constants = ConstantsOf<typeof constants>

/** The same threads, checked for the property that no update is lost. */
const withNothingLost = ({ threads }: Constants): Model<Increment> =>
  variant(increment({ threads }), "Increment, nothing lost", ({ always }) => ({
    properties: {
      nothingLost: always((s) => s.counter === names("t", threads).filter((t) => s.pc[t] === "done").length),
    },
  }))

/** The suite `increment`. */
export const incrementSuite: Suite = suite({
  name: "stateright/increment",
  page: incrementPage,
  description: "Threads increment a shared counter without a lock",
  source: "the public example increment.rs of Stateright",
  constants,
  // dprint-ignore
  configurations: [
    holds("2-threads", "Threads interleave in any order", {
      constants: { threads: 2 }, model: increment, distinct: 13,
    }),
    holds("3-threads", "Threads interleave in any order", {
      constants: { threads: 3 }, model: increment, distinct: 84,
    }),
    holds("4-threads", "Threads interleave in any order", {
      constants: { threads: 4 }, model: increment, distinct: 755,
    }),
    holds("5-threads", "Threads interleave in any order", {
      constants: { threads: 5 }, model: increment, distinct: 8638,
    }),
    violated("sabotage-no-lock", "The counter is checked for lost updates", {
      constants: { threads: 2 }, model: withNothingLost, violates: "nothingLost", steps: 4,
    }),
  ],
})
