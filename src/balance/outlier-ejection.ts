/**
 * # Outlier ejection
 *
 * Passive health checking: a backend that fails several consecutive real requests is ejected for a while. Follows
 * Envoy's *outlier detection*, with its `consecutive_5xx` and `max_ejection_percent`.
 *
 * A balancer that ejects all backends serves nothing, and if all of them fail, the cause is probably elsewhere. The
 * percentage of ejected members is therefore capped. The first member is ejected regardless of the cap, as Envoy
 * originally did and now does with `always_eject_one_host`, unless it is the only member.
 *
 * **Guarantees** that a member is ejected immediately after `failures` consecutive failures, unless the cap is reached,
 * and that no ejection takes their number above `mostEjected`(members). The caller decides how long an ejection
 * lasts.
 *
 * | Envoy | result | shown by |
 * |---|---|---|
 * | a host is ejected after `consecutive_5xx` consecutive failures (default: 5) | confirmed | `health-check/three`; otherwise `health-check/sabotage-unforgiving`, `health-check/sabotage-slow-ejection` |
 * | at most `max_ejection_percent` are ejected (default: 10 %) | confirmed, except that the first always is | `health-check/three`; otherwise `health-check/sabotage-no-floor` |
 * |  | a backend that fails fast attracts all requests of a least-connections balancer, until it is ejected | `failing-fast/ejected`; otherwise `failing-fast/black-hole` |
 *
 * **Does not guarantee** that every failing member is ejected: once the cap is reached, it stays and receives its
 * share.
 *
 * **Costs** two numbers per backend, and no extra requests.
 *
 * **Differences from Envoy.** A sole member is ejected only at 100 %. The statistical methods (success rate, failure
 * percentage) are not implemented.
 *
 * @module
 */
import { Record, Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"

/**
 * The consecutive failures of each member, and the names of the ejected members.
 *
 * @category Health checks
 */
export const Ejections = Schema.Struct({
  failures: Schema.Record(Schema.String, Schema.Int),
  ejected: Schema.Array(Schema.String),
})

/**
 * The consecutive failures of each member, and the names of the ejected members.
 *
 * @category Health checks
 */
export type Ejections = typeof Ejections.Type

/**
 * An ejection policy, created by {@link outlierEjection}.
 *
 * @category Health checks
 */
export interface OutlierEjection {
  /** The initial state, with no failures. */
  readonly start: (members: ReadonlyArray<string>) => Ejections
  /** Records a backend's response to a request. A new backend becomes a member with its first response. */
  readonly answered: (state: Ejections, backend: string, succeeded: boolean) => Ejections
  /** Ends a member's ejection. */
  readonly readmit: (state: Ejections, backend: string) => Ejections
  /** The maximum number of ejected members, given the number of members. */
  readonly mostEjected: (members: number) => number
}

/**
 * Creates an outlier ejection policy.
 *
 * @throws InvalidDefinition when an option is out of range or not an integer.
 *
 * @category Health checks
 * @example
 * ```ts
 * import { outlierEjection } from "touchstone/balance"
 *
 * const { answered, mostEjected, start } = outlierEjection({ failures: 1, percent: 50 })
 * mostEjected(3) // => 1
 * const one = answered(start(["a", "b", "c"]), "a", false)
 * one.ejected // => ["a"]
 * answered(one, "b", false).ejected // => ["a"]
 * ```
 */
export const outlierEjection = (
  options: {
    /** The number of consecutive failures that eject a member, at least 1. */
    readonly failures: number
    /** The maximum percentage of ejected members, from 0 to 100. One of several members can always be ejected. */
    readonly percent: number
  },
): OutlierEjection & {
  /** Forgets a backend that has left, so that it no longer counts for the cap. Call it after its last response. */
  readonly leave: (state: Ejections, backend: string) => Ejections
} => {
  const { failures: threshold, percent } = knownOptions("outlierEjection", options, ["failures", "percent"])
  wholeNumber("failures", threshold, 1)
  wholeNumber("percent", percent, 0, { maximum: 100 })
  const mostEjected = (members: number): number =>
    Math.max(Math.min(1, members - 1), Math.floor((members * percent) / 100))
  return {
    mostEjected,
    start: (members) => ({ failures: Object.fromEntries(members.map((member) => [member, 0])), ejected: [] }),
    answered: ({ ejected, failures }, backend, succeeded) => {
      const before = Object.hasOwn(failures, backend) ? failures[backend] : 0
      // The count saturates at the threshold: while the cap prevents ejection, further failures change nothing.
      const consecutive = succeeded ? 0 : Math.min(threshold, before + 1)
      const next = { ...failures, [backend]: consecutive }
      const shouldEject = consecutive === threshold && !ejected.includes(backend) &&
        ejected.length < mostEjected(Object.keys(next).length)
      return { failures: next, ejected: shouldEject ? [...ejected, backend].toSorted() : ejected }
    },
    leave: ({ ejected, failures }, backend) => ({
      failures: Record.remove(failures, backend),
      ejected: ejected.filter((name) => name !== backend),
    }),
    readmit: ({ ejected, failures }, backend) => ({
      // The backend may have left during its ejection.
      failures: Object.hasOwn(failures, backend) ? { ...failures, [backend]: 0 } : failures,
      ejected: ejected.filter((name) => name !== backend),
    }),
  }
}
