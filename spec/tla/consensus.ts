/**
 * # Consensus
 *
 * The abstract specification of consensus: at most one value is ever chosen. Follows Lamport, *The Paxos algorithm, or
 * how to win a Turing Award* (lectures, 2019), and its TLA+ specification `Consensus`.
 *
 * There are no processes and no failures, only the set of chosen values. It starts empty, can become a singleton, and
 * then never changes. This is why consensus is specified by steps: the invariant that at most one value is chosen would
 * allow one value to replace another.
 *
 * @module
 */
import { type Model, names, set, type SetOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The variables of {@link Consensus}.
 *
 * @category Consensus
 */
export type Consensus = { readonly chosen: SetOf<`v${number}`> }

/**
 * The specification of consensus.
 *
 * | property | formula |
 * |---|---|
 * | `atMostOne` | `‖chosen‖ ≤ 1` |
 *
 * @param constants - `values`: the number of values that can be chosen.
 * @category Consensus
 */
export const Consensus = (constants: { readonly values: number }): Model<Consensus> => {
  const { values } = knownOptions("Consensus", constants, ["values"])
  const Value = names("v", values)
  const { action, always, model } = variables({ chosen: set(Value) })
  return model({
    name: "Consensus",
    initial: { chosen: [] },
    actions: {
      choose: action({ v: Value }, (s, { v }) => s.chosen.size === 0 && { chosen: [v] }),
    },
    properties: { atMostOne: always((s) => s.chosen.size <= 1) },
  })
}
