/**
 * # Health checks
 *
 * Active health checking with hysteresis. A single probe can fail or succeed by chance, so it takes several consecutive
 * results to change a backend's state. The thresholds are HAProxy's `fall` and `rise`.
 *
 * **Guarantees** that a healthy backend becomes unhealthy exactly after `fall` consecutive failures, and an unhealthy
 * one becomes healthy exactly after `rise` consecutive successes.
 *
 * | HAProxy | result | shown by |
 * |---|---|---|
 * | a server is down after `fall` consecutive failures (default: 3) | confirmed | `two`; otherwise `sabotage-hasty`, `sabotage-not-in-a-row`, `sabotage-late` |
 * | it is up again after `rise` consecutive successes (default: 2) | confirmed | `two`; otherwise `sabotage-for-good` |
 * | at startup a server is up, and one failure is enough | start with `{ healthy: true, against: fall - 1 }`; with `against: 0`, it takes `fall` failures | |
 *
 * Envoy removes a backend immediately on an error response, and starts with unhealthy backends; see
 * {@link envoyHealthCheck}.
 *
 * **Assumes** nothing about probes. A dead backend counts as healthy, and receives requests, until `fall` probes have
 * failed. {@link outlierEjection} addresses that.
 *
 * **Costs** a flag and a counter per backend, and one probe per backend, balancer and interval.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"

/**
 * A backend's health state, and the number of consecutive results that contradict it.
 *
 * @category Health checks
 */
export const Health = Schema.Struct({ healthy: Schema.Boolean, against: Schema.Int })

/**
 * A backend's health state, and the number of consecutive results that contradict it.
 *
 * @category Health checks
 */
export type Health = typeof Health.Type

/**
 * A function from a backend's health and a probe result to its new health.
 *
 * @category Health checks
 */
export type HealthCheck = (health: Health, succeeded: boolean) => Health

/**
 * Validates thresholds, and returns them.
 *
 * @throws InvalidDefinition when a threshold is not a positive integer.
 */
export const validThresholds = <T extends { readonly [name: string]: number }>(thresholds: T): T => {
  for (const [name, threshold] of Object.entries(thresholds)) wholeNumber(`the threshold ${name}`, threshold, 1)
  return thresholds
}

/**
 * Creates a health check with HAProxy-style thresholds.
 *
 * @throws InvalidDefinition when a threshold is not a positive integer.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { healthCheck } from "touchstone/balance"
 *
 * const check = healthCheck({ fall: 2, rise: 1 })
 * const failedOnce = check({ healthy: true, against: 0 }, false)
 * failedOnce // => { healthy: true, against: 1 }
 * check(failedOnce, false) // => { healthy: false, against: 0 }
 * check(failedOnce, true) // => { healthy: true, against: 0 }
 * ```
 */
export const healthCheck = (thresholds: {
  /** The number of consecutive failures that make a backend unhealthy. */
  readonly fall: number
  /** The number of consecutive successes that make it healthy. */
  readonly rise: number
}): HealthCheck => {
  knownOptions("healthCheck", thresholds, ["fall", "rise"])
  const { fall, rise } = validThresholds(thresholds)
  return ({ against, healthy }, succeeded) => {
    if (succeeded === healthy) return { healthy, against: 0 }
    return against + 1 === (healthy ? fall : rise)
      ? { healthy: succeeded, against: 0 }
      : { healthy, against: against + 1 }
  }
}
