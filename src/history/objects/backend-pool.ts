/**
 * The specification of a health-aware load balancer, independent of its algorithm.
 *
 * @module
 */
import { Schema } from "effect"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link backendPool}.
 *
 * @category Load balancers
 */
export const BackendPoolOperation = Schema.TaggedUnion({
  /** Marks a backend as healthy or unhealthy. */
  SetHealth: { backend: Schema.String, healthy: Schema.Boolean },
  /** Chooses a backend for a request. */
  Choose: {},
})
/**
 * The type of {@link BackendPoolOperation}.
 *
 * @category Load balancers
 */
export type BackendPoolOperation = typeof BackendPoolOperation.Type

/**
 * The results of a {@link backendPool}.
 *
 * @category Load balancers
 */
export const BackendPoolResult = Schema.TaggedUnion({
  SetHealthOk: {},
  /** The backend that gets the request; `null` if none does. */
  ChooseOk: { backend: Schema.NullOr(Schema.String) },
})
/**
 * The type of {@link BackendPoolResult}.
 *
 * @category Load balancers
 */
export type BackendPoolResult = typeof BackendPoolResult.Type

/**
 * The specification that every load balancer must meet, whatever its algorithm: a request goes to a healthy backend,
 * and is rejected only if there is none. {@link touchstone/oracle!unfairness | unfairness} measures how evenly it
 * spreads the load.
 *
 * A balancer that relies on health checks notices failures late: check it with `staleness: { time }`. The state is the
 * sorted list of healthy backends.
 *
 * @param healthy - the backends that are healthy initially.
 *
 * @example
 * ```ts
 * import { backendPool } from "touchstone/oracle"
 *
 * const { step } = backendPool()
 * step(["a"], { _tag: "Choose" }, { result: { _tag: "ChooseOk", backend: "a" } }) // => [["a"]]
 * step(["a"], { _tag: "Choose" }, { result: { _tag: "ChooseOk", backend: "b" } }) // => []
 * step(["a"], { _tag: "SetHealth", backend: "b", healthy: true }, undefined) // => [["a", "b"]]
 * ```
 *
 * @category Load balancers
 */
export const backendPool = (
  healthy: ReadonlyArray<string> = [],
): NondeterministicObject<ReadonlyArray<string>, BackendPoolOperation, BackendPoolResult> =>
  withResultTags({
    operations: BackendPoolOperation.cases,
    results: BackendPoolResult.cases,
    known: healthy,
    // `SetHealth` introduces a backend; `Choose` only refers to one.
    named: (operation: BackendPoolOperation, result: BackendPoolResult | undefined) => {
      if (operation._tag === "SetHealth") return { name: operation.backend, isNew: true }
      return result?._tag === "ChooseOk" && result.backend !== null ? { name: result.backend, isNew: false } : undefined
    },
  }, {
    initial: healthy.toSorted(),
    isQuery: ({ _tag }) => _tag === "Choose",
    step: (healthy, operation, answer) => {
      if (operation._tag === "SetHealth") {
        const others = healthy.filter((backend) => backend !== operation.backend)
        return [operation.healthy ? [...others, operation.backend].toSorted() : others]
      }
      if (answer?.result._tag !== "ChooseOk") return [healthy]
      const { backend } = answer.result
      return (backend === null ? healthy.length === 0 : healthy.includes(backend)) ? [healthy] : []
    },
  })
