/**
 * Symmetry reduction for the servers of Raft and Multi-Paxos that never lead.
 *
 * Only the searches of `--size` declare it. A stored checkpoint depends on a configuration's symmetric processes and on
 * the instances of its properties, but `--size` writes none.
 *
 * @module
 */
import { Record } from "effect"
import type { AnyModel } from "../../src/model/model.ts"
import { asIndependentAs } from "../../src/model/reduction/order-independent.ts"

type Property = AnyModel["properties"][string]

interface Pair {
  readonly one: string
  readonly other: string
}

/** The specifications list each pair of servers once, but a permutation must map each instance to an instance. */
const overOrderedPairs = (property: Property): Property => {
  if (property.about !== "states" || !("pair" in property.parameters)) return property
  const pairs = property.parameters["pair"] as ReadonlyArray<Pair>
  const reversed = pairs.map(({ one, other }) => ({ one: other, other: one }))
  return { ...property, parameters: { ...property.parameters, pair: [...pairs, ...reversed] } }
}

/** Declares these servers symmetric. The search verifies that they are. */
export const withSymmetricFollowers = (model: AnyModel, followers: ReadonlyArray<string>): AnyModel =>
  followers.length < 2
    ? model
    : asIndependentAs(model, {
      ...model,
      alike: [followers],
      properties: Record.map(model.properties, overOrderedPairs),
    })
