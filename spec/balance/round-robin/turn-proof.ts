/**
 * # Proof that round robin keeps the turn
 *
 * A backend joins or leaves any list of members, with the cursor at any of them. Each input tries one such change, and
 * records whether the result is right.
 *
 * @module
 */
import { Schema } from "effect"
import { roundRobin } from "../../../src/balance/round-robin.ts"
import { named } from "../../../src/system/blueprint.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { isUniqueBy } from "../../../src/system/proof/lists.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"

const { input, next, process } = machine({ durable: { isKept: Schema.Boolean }, messages: Schema.Never })

/**
 * The proof that a change of the membership does not restart the rotation, for any number of backends.
 *
 * @category Proofs
 */
export const roundRobinTurnProof: Proof = proof(
  { name: "balance/round-robin/turn", module: import.meta.url },
  (any) => {
    const members: ReadonlyArray<string> = any.names("b", "backends")
    const join = input({ due: members }, (_, { due }) => {
      const after = roundRobin.join({ members, next: members.indexOf(due) }, "joiner")
      const isAppended = after.members.length === members.length + 1 && after.members.includes("joiner") &&
        members.every((name, index) => after.members.indexOf(name) === index)
      return next({ isKept: isAppended && after.members.indexOf(due) === after.next })
    })
    // The prover knows the order of a filtered list, but not its positions, so these are stated in terms of the old ones.
    const leave = input(
      { due: members, gone: members, one: members, other: members },
      (_, { due, gone, one, other }) => {
        const cursor = members.indexOf(due)
        const after = roundRobin.leave({ members, next: cursor }, gone)
        const isEither = (name: string) => name === one || name === other
        const keepsOrder = isUniqueBy(after.members, (name) => name) &&
          after.members.every((name) => name !== gone && members.includes(name)) &&
          (isEither(gone) || after.members.find(isEither) === members.find(isEither))
        const wraps = gone === due && cursor === members.length - 1
        const expected = members.indexOf(gone) < cursor ? cursor - 1 : cursor
        return next({ isKept: keepsOrder && after.next === (wraps ? 0 : expected) })
      },
    )
    const { always } = any.system({
      processes: [named("router", process({ initial: { isKept: true }, inputs: { join, leave } }))],
    })
    return {
      keepsTurn: always(
        "When a backend joins or leaves, the others keep their order, and the one that was next stays next. " +
          "If that one leaves, its successor is next.",
        (s) => s.state("router").isKept,
      ),
    }
  },
)
