/**
 * # Slow start
 *
 * A new backend is cold: its caches are empty, its code is not yet compiled, and its connections are not open. Slow
 * start increases its weight linearly over a window. Follows Envoy's *slow start*, with the default aggression of 1,
 * and nginx's `slow_start`.
 *
 * **Guarantees** that a backend that joined `age` steps ago has the weight `weight · max(minimum, age)` up to the age
 * `window`, and `weight · window` afterwards. Among equal backends, a new one thus ramps up monotonically from
 * `minimum/window` of a share to a full share. A positive weight never becomes 0.
 *
 * **Assumes** a weighted balancer, and that other backends are warm. If all are new, all have the same small weight,
 * and none is spared.
 *
 * **Differences from Envoy.** Weights are integers, so all are multiplied by the number of steps in the window.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import type { Backend } from "./balancer.ts"

/**
 * Creates a function that computes a backend's weight from its age.
 *
 * @throws InvalidDefinition unless both are integers with 1 ≤ `minimum` ≤ `window`.
 *
 * @category Balancers
 * @example
 * ```ts
 * import { slowStart } from "touchstone/balance"
 *
 * const warmed = slowStart({ window: 4, minimum: 1 })
 * const weights = [0, 1, 2, 3, 4, 5].map((age) => warmed({ name: "a", weight: 1 }, age).weight)
 * weights // => [1, 1, 2, 3, 4, 4]
 * ```
 */
export const slowStart = (
  options: {
    /** The number of steps until a backend has its full weight. */
    readonly window: number
    /** The step at which it starts. */
    readonly minimum: number
  },
): (backend: Backend, age: number) => Backend => {
  const { minimum, window } = knownOptions("slowStart", options, ["window", "minimum"])
  wholeNumber("the window of a slow start", window, 1)
  wholeNumber("the minimum of a slow start", minimum, 1, { maximum: window })
  return ({ name, weight }, age) => ({ name, weight: weight * Math.max(minimum, Math.min(age, window)) })
}
