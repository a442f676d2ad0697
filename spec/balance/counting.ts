/**
 * # Counting connections
 *
 * A load-aware balancer must know the load. It counts each request until the request ends, including when the backend
 * dies, or leaves and rejoins in the meantime.
 *
 * @module
 */
import type { CountingState } from "../../src/balance/index.ts"
import { type Always, implies, type State, type Step } from "../../src/index.ts"
import type { BalancedSystem, LoadBalancingVariables } from "./load-balancing.ts"

/**
 * The balancer's connection count for each backend equals that backend's actual load.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `accounted` | the balancer's counts match the actual load | `∀ b : connections[b] = load[b]` |
 *
 * @category Load balancing
 */
export const accounted = ({ always, backends }: BalancedSystem): Always =>
  always({ backend: backends.map(({ name }) => name) }, (s, { backend }) => {
    const { connections } = s.balancer as CountingState
    return (connections[backend] ?? 0) === s.load[backend]
  })

/** Compares the loads of two backends per unit of weight, by cross-multiplying. */
const hasLess = (
  load: State<LoadBalancingVariables>["load"],
  one: BalancedSystem["backends"][number],
  other: BalancedSystem["backends"][number],
): boolean => load[one.name] * other.weight < load[other.name] * one.weight

/**
 * The selected backend had the lowest load per unit of weight among the healthy backends.
 *
 * @category Load balancing
 */
export const leastLoaded = ({ backends, step }: BalancedSystem): Step =>
  step(
    { chosen: backends },
    implies(
      (before, after, { chosen: { name } }) => after.load[name] > before.load[name],
      (before, _, { chosen }) =>
        !backends.some((other) =>
          before.status[other.name] === "healthy" && other.weight > 0 && hasLess(before.load, other, chosen)
        ),
    ),
  )
