/**
 * A limit on the size of a state. With the limit on their number, it bounds the engine's own work without a clock.
 *
 * A limit on the depth would lose the run in which a counter overflows, although its states cost almost nothing.
 *
 * @module
 */
import { Predicate } from "effect"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { Always } from "../../../src/model/properties/property.ts"
import type { ProofSystem } from "../../../src/system/proof/language.ts"

/** The limit under the default `maxStates`. */
const MIN_LIMIT = 2_000

/** A message counts as several entries, since a claim is evaluated again with every message repeated. */
const MESSAGE_WEIGHT = 8

/** The number of entries in the largest list, set or record within a value. */
const sizeOf = (value: unknown): number => {
  if (typeof value !== "object" || value === null) return 0
  const entries = Predicate.isIterable(value) ? Array.from(value) : Object.values(value)
  return entries.reduce<number>((largest, entry) => Math.max(largest, sizeOf(entry)), entries.length)
}

/**
 * An invariant that a state violates if it is too large. The limit grows with `maxStates`, as reports advise.
 *
 * It is no statement, because the view of one rejects a message with a field named `from`.
 */
export const staysSmall = ({ ghosts = {}, processes }: ProofSystem, maxStates: number): Always => {
  const limit = Math.max(MIN_LIMIT, maxStates / 5)
  const holds = (s: AnyState): boolean => {
    const values = [
      ...processes.flatMap(({ name }) => Object.values<unknown>(s.state[name])),
      ...Object.entries(ghosts).flatMap(([ghost, { of }]) => of.map((owner): unknown => s[ghost][owner])),
    ]
    return Array.from(s.network).length * MESSAGE_WEIGHT <= limit && values.every((value) => sizeOf(value) <= limit)
  }
  return { kind: "always", about: "states", sought: "counterexample", parameters: {}, holds }
}
