/**
 * The specification of a load balancer that follows a given algorithm while backends fail and recover.
 *
 * @module
 */
import { Schema } from "effect"
import { isBuiltIn, markBuiltIn } from "../built-in.ts"
import { callPurely } from "../pure-call.ts"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link balanced} load balancer.
 *
 * @category Load balancers
 */
export const BalancedOperation = Schema.TaggedUnion({
  /** A backend fails or recovers. The balancer may notice at any later time. */
  SetHealth: { backend: Schema.String, healthy: Schema.Boolean },
  /** Chooses a backend for a request. The key is used by hashing algorithms. */
  Choose: { key: Schema.optionalKey(Schema.String) },
  /** A request to this backend has finished. It matters to algorithms that count active requests. */
  Release: { backend: Schema.String },
})
/**
 * The type of {@link BalancedOperation}.
 *
 * @category Load balancers
 */
export type BalancedOperation = typeof BalancedOperation.Type

/**
 * The results of a {@link balanced} load balancer.
 *
 * @category Load balancers
 */
export const BalancedResult = Schema.TaggedUnion({
  SetHealthOk: {},
  /** The backend that has served the request; `null` if none has. */
  ChooseOk: { backend: Schema.NullOr(Schema.String) },
  ReleaseOk: {},
})
/**
 * The type of {@link BalancedResult}.
 *
 * @category Load balancers
 */
export type BalancedResult = typeof BalancedResult.Type

/**
 * A load-balancing algorithm, as {@link balanced} needs it. Those of `touchstone/balance` have this shape.
 *
 * @category Load balancers
 */
export interface BalancingAlgorithm<S, C> {
  /** The state before the first request. */
  readonly start: (backends: ReadonlyArray<WeightedBackend>) => S
  /** The possible outcomes of its random choice, if it makes one. */
  readonly chances: (state: S, request: BalancingRequest) => ReadonlyArray<{ readonly choice: C }>
  /** Returns the backend for a request, and the next state. */
  readonly choose: (
    state: S,
    request: BalancingRequest,
    choice: C,
  ) => { readonly state: S; readonly backend: string | null }
  /** Returns the state after a backend has responded. */
  readonly release: (state: S, backend: string) => S
}

/**
 * A backend and its weight.
 *
 * @category Load balancers
 */
export interface WeightedBackend {
  readonly name: string
  readonly weight: number
}

/**
 * A request's key, and the backends that may serve it.
 *
 * @category Load balancers
 */
export interface BalancingRequest {
  readonly key: string
  readonly candidates: ReadonlyArray<WeightedBackend>
}

/**
 * The state of a {@link balanced} load balancer: that of its algorithm, the `failed` backends, and those that are
 * `back` but may not have been noticed yet.
 *
 * @category Load balancers
 */
export interface BalancedState<S> {
  readonly balancer: S
  readonly failed: ReadonlyArray<string>
  readonly back: ReadonlyArray<string>
}

/** All subsets of the names, starting with the empty one. */
const subsetsOf = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.reduce<ReadonlyArray<ReadonlyArray<string>>>(
    (some, name) => some.concat(some.map((names) => [...names, name])),
    [[]],
  )

const including = (names: ReadonlyArray<string>, name: string): ReadonlyArray<string> =>
  [...without(names, name), name].toSorted()
const without = (names: ReadonlyArray<string>, name: string): ReadonlyArray<string> =>
  names.filter((other) => other !== name)

/** A user's algorithm with pure calls. One step tries several choices in a state, so a guard of the step is too coarse. */
const withPureCalls = <S, C>(
  algorithm: BalancingAlgorithm<S, C>,
): Pick<BalancingAlgorithm<S, C>, "choose" | "release"> => ({
  choose: (before, request, choice) => {
    const choose = (...inputs: [S, BalancingRequest]) => {
      const { backend, state } = algorithm.choose(...inputs, choice)
      return [state, backend] as const
    }
    const [state, backend] = callPurely("apply", choose, before, request)
    return { state, backend }
  },
  release: (state, backend) => callPurely("step", (...inputs) => [algorithm.release(...inputs)], state, backend)[0],
})

/**
 * The specification of a load balancer that follows an algorithm of `touchstone/balance`. Use it to check a real
 * balancer's log of which backend served each request. Concurrent requests may be assigned in any order.
 *
 * The balancer may notice a failure late. Until then it may choose the failed backend, and then either retry among the
 * others or give up. It may probe a failed backend again, and skip a recovered one for a while. Record an aborted
 * request without a result, because it may have used its turn.
 *
 * nginx temporarily lowers the weight of a backend that has recovered. The algorithm does not model this, so check its
 * log only up to that point.
 *
 * @param balancer - the algorithm.
 * @param weights - the weight of each backend, in the balancer's order.
 * @throws InvalidBackends of `touchstone/balance` if the algorithm does not accept these backends.
 *
 * @example
 * ```ts
 * import { smoothWeightedRoundRobin } from "touchstone/balance"
 * import { balanced, type BalancedOperation, type BalancedResult, judge, operationsOf } from "touchstone/oracle"
 *
 * const log = (backends: string) =>
 *   operationsOf<BalancedOperation, BalancedResult>([...backends].flatMap((backend) => [
 *     { process: "client", _tag: "Invoked", operation: { _tag: "Choose" } },
 *     { process: "client", _tag: "Ok", result: { _tag: "ChooseOk", backend } },
 *   ]))
 * const nginx = balanced(smoothWeightedRoundRobin, { a: 5, b: 1, c: 1 })
 * judge(nginx, log("aabacaa")).verdict // => "consistent"
 * judge(nginx, log("aaaaabc")).verdict // => "inconsistent"
 * ```
 *
 * @category Load balancers
 */
export const balanced = <S, C>(
  balancer: BalancingAlgorithm<S, C>,
  weights: { readonly [backend: string]: number },
): NondeterministicObject<BalancedState<S>, BalancedOperation, BalancedResult> => {
  const backends = Object.entries(weights).map(([name, weight]) => ({ name, weight }))
  const { choose, release } = isBuiltIn(balancer) ? balancer : withPureCalls(balancer)
  type Served = { readonly state: S; readonly backend: string | null }
  /** The possible outcomes of a request, including retries after a failed backend was chosen. */
  const served = (state: S, request: BalancingRequest, failed: ReadonlyArray<string>): ReadonlyArray<Served> => {
    const chances = request.candidates.some(({ weight }) => weight > 0) ? balancer.chances(state, request) : []
    if (chances.length === 0) return [{ state, backend: null }]
    return chances.flatMap(({ choice }): ReadonlyArray<Served> => {
      const chosen = choose(state, request, choice)
      const { backend } = chosen
      if (backend === null || !failed.includes(backend)) return [chosen]
      const released = release(chosen.state, backend)
      const candidates = request.candidates.filter(({ name }) => name !== backend)
      return [{ state: released, backend: null }, ...served(released, { ...request, candidates }, failed)]
    })
  }
  /** The possible outcomes of a request, for every view that the balancer may have of backend health. */
  const chosen = (state: BalancedState<S>, { key = "" }: typeof BalancedOperation.cases.Choose.Type) => {
    const { back, failed } = state
    const uncertain = [...failed, ...back]
    return subsetsOf(uncertain).flatMap((taken) => {
      const candidates = backends.filter(({ name }) => taken.includes(name) || !uncertain.includes(name))
      return served(state.balancer, { key, candidates }, failed).map(({ backend, state: balancer }) => ({
        backend,
        after: { balancer, failed, back: back.filter((name) => !taken.includes(name)) },
      }))
    })
  }
  const object = withResultTags<BalancedState<S>, BalancedOperation, BalancedResult>({
    operations: BalancedOperation.cases,
    results: BalancedResult.cases,
    known: backends.map(({ name }) => name),
    named: (operation: BalancedOperation, result: BalancedResult | undefined) => {
      const name = operation._tag === "Choose" ? result?._tag === "ChooseOk" && result.backend : operation.backend
      return typeof name === "string" ? { name, isNew: false } : undefined
    },
  }, {
    initial: { balancer: balancer.start(backends), failed: [], back: [] },
    answers: (state, operation) =>
      operation._tag === "Choose"
        ? chosen(state, operation).map(({ backend }) => ({ _tag: "ChooseOk", backend }))
        : [],
    step: (state, operation, answer) => {
      if (operation._tag === "Release") {
        return [{ ...state, balancer: release(state.balancer, operation.backend) }]
      }
      if (operation._tag === "SetHealth") {
        const { back, failed } = state
        const { backend, healthy } = operation
        if (!healthy) return [{ ...state, failed: including(failed, backend), back: without(back, backend) }]
        return [
          failed.includes(backend)
            ? { ...state, failed: without(failed, backend), back: including(back, backend) }
            : state,
        ]
      }
      return chosen(state, operation)
        .filter(({ backend }) => answer?.result._tag !== "ChooseOk" || answer.result.backend === backend)
        .map(({ after }) => after)
    },
  })
  return markBuiltIn(object, isBuiltIn(balancer))
}
