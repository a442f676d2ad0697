/**
 * # Panic
 *
 * Panic mode handles the case in which few backends are healthy. Sending all requests to the remaining ones would
 * overload them too, and if all look unhealthy, the health checks are probably at fault. Below a threshold, the
 * balancer therefore ignores health and uses all members. Follows Envoy's *panic threshold*, whose default is 50 %.
 *
 * **Guarantees** that the candidates are the healthy members if they make up at least `percent` of all, and otherwise
 * all members. With a positive threshold there is always a candidate, and no backend receives more than 100/`percent`
 * times its usual share. A draining member, whose weight is 0, takes no requests, so it counts in neither number.
 *
 * | Envoy | result | shown by |
 * |---|---|---|
 * | if the healthy hosts are below the threshold (default: 50 %), all are candidates | confirmed | `health-check/two`; `health-check/sick-chosen` |
 * | a threshold of 0 disables panic mode | confirmed; there may then be no candidate | `health-check/calm`; `health-check/nobody-left` |
 *
 * **Does not guarantee** that only healthy backends are selected: in panic mode, some requests fail that could have
 * succeeded.
 *
 * @module
 */
import { wholeNumber } from "../model/validation/whole-number.ts"
import type { Backend } from "./balancer.ts"

const countServing = (backends: ReadonlyArray<Backend>): number => backends.filter(({ weight }) => weight > 0).length

/**
 * Creates a function that selects the candidates, with a panic threshold.
 *
 * @param percent - the percentage of members that must be healthy, from 0 (never panic) to 100.
 * @throws InvalidDefinition when `percent` is out of range or not an integer.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { backends, panicBelow } from "touchstone/balance"
 *
 * const candidates = panicBelow(50)
 * const all = backends({ a: 1, b: 1, c: 1 })
 * candidates(all, ["a", "b"]).map(({ name }) => name) // => ["a", "b"]
 * candidates(all, ["a"]).map(({ name }) => name) // => ["a", "b", "c"]
 * ```
 */
export const panicBelow = (
  percent: number,
): (members: ReadonlyArray<Backend>, healthy: ReadonlyArray<string>) => ReadonlyArray<Backend> => {
  wholeNumber("the percentage of a panic", percent, 0, { maximum: 100 })
  return (members, healthy) => {
    const healthyMembers = members.filter(({ name }) => healthy.includes(name))
    return countServing(healthyMembers) * 100 < percent * countServing(members) ? members : healthyMembers
  }
}
