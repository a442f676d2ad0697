/**
 * # Envoy's health checks
 *
 * Active health checking as Envoy does it. A timeout can be transient, so it takes several consecutive ones to mark a
 * backend unhealthy. An unexpected HTTP status is not transient: the backend itself is declining requests, and is
 * marked unhealthy immediately. A new backend's first probe decides its initial state.
 *
 * **Guarantees** that a backend is unhealthy until it has been probed, and then follows its first probe. It becomes
 * unhealthy exactly on an unexpected response or `unhealthyThreshold` consecutive failures, and healthy again exactly
 * on `healthyThreshold` consecutive successes.
 *
 * | Envoy's documentation | result | shown by |
 * |---|---|---|
 * | `unhealthy_threshold` probes must fail | confirmed, for timeouts, connection failures and the `retriable_statuses` | `counted`; otherwise `sabotage-hasty`, `sabotage-late` |
 * | the threshold is ignored if the status is neither expected nor retriable: the host is unhealthy immediately | confirmed | `counted`; otherwise `sabotage-counts-answers` |
 * | `healthy_threshold` probes must succeed | confirmed | `counted`; otherwise `sabotage-forgets-failures` |
 * | at startup one success is enough | confirmed, if it is the first probe; after a failure the threshold applies | `counted`; otherwise `sabotage-slow-start` |
 *
 * HAProxy treats all failures equally, and starts with healthy backends; see {@link healthCheck}.
 *
 * **Does not guarantee** that a dead backend receives no requests: it does until enough probes have failed.
 * {@link outlierEjection} addresses that.
 *
 * **Costs** a flag and a counter per backend, and one probe per backend, balancer and interval.
 *
 * **Not implemented**: *degraded* backends, and the response header with which a backend asks to be removed.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { type Health, healthCheck, validThresholds } from "./health-check.ts"

/**
 * The result of a probe: a `success`; a `failure` that may be transient, such as a timeout; or an `unexpected`
 * response, with which the backend declines requests.
 *
 * @category Health checks
 */
export const ProbeResult = Schema.Literals(["success", "failure", "unexpected"])

/**
 * The type of {@link ProbeResult}.
 *
 * @category Health checks
 */
export type ProbeResult = typeof ProbeResult.Type

/**
 * A health check, created by {@link envoyHealthCheck}.
 *
 * @category Health checks
 */
export interface EnvoyHealthCheck {
  /** The health of a backend before its first probe. */
  readonly start: Health
  /** The health after another probe. */
  readonly probed: (health: Health, result: ProbeResult) => Health
}

/**
 * Creates an Envoy-style health check.
 *
 * @throws InvalidDefinition when a threshold is not a positive integer.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { envoyHealthCheck } from "touchstone/balance"
 *
 * const { probed, start } = envoyHealthCheck({ unhealthyThreshold: 2, healthyThreshold: 3 })
 * const first = probed(start, "success")
 * first.healthy // => true
 * probed(first, "failure").healthy // => true
 * probed(first, "unexpected").healthy // => false
 * ```
 */
export const envoyHealthCheck = (
  thresholds: {
    /** The number of consecutive failures that make a backend unhealthy. */
    readonly unhealthyThreshold: number
    /** The number of consecutive successes that make it healthy. */
    readonly healthyThreshold: number
  },
): EnvoyHealthCheck => {
  knownOptions("envoyHealthCheck", thresholds, ["unhealthyThreshold", "healthyThreshold"])
  const { healthyThreshold, unhealthyThreshold } = validThresholds(thresholds)
  const counted = healthCheck({ fall: unhealthyThreshold, rise: healthyThreshold })
  return {
    // Start one success short of healthy, so that the first probe decides. A failure resets the count.
    start: { healthy: false, against: healthyThreshold - 1 },
    probed: (health, result) =>
      result === "unexpected" ? { healthy: false, against: 0 } : counted(health, result === "success"),
  }
}
