/**
 * The suite for consensus, with TLC's counts for `Consensus`, and a seeded bug.
 *
 * @module
 */
import { Consensus } from "../../../spec/tla/consensus.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { consensusPage } from "./consensus.page.ts"

const constants = { values: atLeast(1, "values that can be chosen") }

type Constants = ConstantsOf<typeof constants>

/** A new value replaces the chosen one. The invariant still holds, but this is not consensus. */
const choosesAgain = ({ values }: Constants): Model<Consensus> =>
  variant(Consensus({ values }), "Consensus, choosing again", ({ action, refines }) => ({
    actions: { choose: action({ v: names("v", values) }, (_, { v }) => ({ chosen: [v] })) },
    properties: { stays: refines(Consensus({ values }), { chosen: (s) => s.chosen }) },
  }))

/** The suite `consensus`. */
export const consensusSuite: Suite = suite({
  name: "tla/consensus",
  page: consensusPage,
  description: "The abstract specification of consensus",
  source: "Lamport, The Paxos algorithm, or how to win a Turing Award (2019); specification Consensus",
  constants,
  // dprint-ignore
  configurations: [
    holds("3-values", "One of three values is chosen", {
      constants: { values: 3 }, model: Consensus, distinct: 4, generated: 4, depth: 2,
    }),
    violated("sabotage-choose-again", "A second value is chosen", {
      constants: { values: 3 }, model: choosesAgain, violates: "stays", steps: 2,
    }),
  ],
})
