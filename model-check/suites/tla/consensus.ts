/**
 * Consensus: the counts that TLC reports for `Consensus`, and a choice that is made again.
 *
 * @module
 */
import { Consensus } from "../../../spec/tla/consensus.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { consensusPage } from "./consensus/page.ts"

const constants = { values: atLeast(1, "values to choose from") }

type Constants = ConstantsOf<typeof constants>

/** A value replaces the one chosen before: the invariant holds, and yet this is no consensus. */
const choosesAgain = ({ values }: Constants): Model<Consensus> =>
  variant(Consensus({ values }), "Consensus, choosing again", ({ action, refines }) => ({
    actions: { choose: action({ v: names("v", values) }, (_, { v }) => ({ chosen: [v] })) },
    properties: { stays: refines(Consensus({ values }), { chosen: (s) => s.chosen }) },
  }))

/** The suite `consensus`. */
export const consensusSuite: Suite = suite({
  name: "tla/consensus",
  page: consensusPage,
  aliases: ["consensus"],
  description: "What a consensus algorithm must achieve",
  source: "Lamport, The Paxos algorithm, or how to win a Turing Award (2019); specification Consensus",
  constants,
  configurations: [
    holds("3-values", { values: 3 }, Consensus, 4, 4, 2),
    violated("sabotage-choose-again", { values: 3 }, choosesAgain, "stays", 2),
  ],
})
