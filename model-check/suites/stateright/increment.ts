/**
 * The suite for a counter without a lock, with Stateright's counts for `increment`, and the lost update.
 *
 * @module
 */
import { type Increment, increment } from "../../../spec/stateright/increment.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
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
  aliases: ["increment"],
  description: "Threads increment a shared counter without a lock",
  source: "the public example increment.rs of Stateright",
  constants,
  configurations: [
    holds("2-threads", { threads: 2 }, increment, 13),
    holds("3-threads", { threads: 3 }, increment, 84),
    holds("4-threads", { threads: 4 }, increment, 755),
    holds("5-threads", { threads: 5 }, increment, 8638),
    violated("sabotage-no-lock", { threads: 2 }, withNothingLost, "nothingLost", 4),
  ],
})
