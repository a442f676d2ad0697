/**
 * # The rotation of round robin
 *
 * `evenly` bounds only the counts. These properties say whose turn it is.
 *
 * @module
 */
import type { RoundRobinState } from "../../../src/balance/index.ts"
import { isSameValue, type Properties } from "../../../src/index.ts"
import { asLemma } from "../../lemma.ts"
import type { BalancedSystem } from "../load-balancing.ts"

/** The members in the order of their next turns. */
const queueOf = (balancer: unknown): ReadonlyArray<string> => {
  const { members, next } = balancer as typeof RoundRobinState.Type
  return members.map((_, offset) => members[(next + offset) % members.length])
}

/**
 * The properties of the rotation.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `takesTurns` | a request goes to the first candidate in the rotation, whose successor is then next | |
 * | `keepsTurn` | when a backend joins or leaves, the others keep their order, and the one whose turn was nearest is next | |
 */
export const rotation = ({ always, backends, outcomes, step }: BalancedSystem): Properties => {
  const weighted = new Set(backends.filter(({ weight }) => weight > 0).map(({ name }) => name))
  return {
    takesTurns: asLemma(always((s) => {
      const queue = queueOf(s.balancer)
      const turn = queue.findIndex((name) => weighted.has(name) && s.status[name] === "healthy")
      return outcomes(s).every(({ backend, state }) =>
        backend === (queue[turn] ?? null) &&
        isSameValue(queueOf(state), [...queue.slice(turn + 1), ...queue.slice(0, turn + 1)])
      )
    })),
    keepsTurn: step((s, t) => {
      const [before, after] = [queueOf(s.balancer), queueOf(t.balancer)]
      const staying = before.filter((name) => after.includes(name))
      if (before.length === after.length || staying.length === 0) return true
      return after[0] === staying[0] && isSameValue(after.filter((name) => before.includes(name)), staying)
    }),
  }
}
