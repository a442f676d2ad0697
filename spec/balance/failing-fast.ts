/**
 * # A backend that fails fast
 *
 * A broken backend that responds to every request immediately with an error. It never has active requests, so a
 * load-aware balancer considers it the best backend and sends it everything: a black hole.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Backend,
  type Balancer,
  Ejections,
  type Membership,
  outcomes,
  type OutlierEjection,
} from "../../src/balance/index.ts"
import {
  type Always,
  type Language,
  type Model,
  type Properties,
  range,
  record,
  type RecordOf,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * The variables of {@link failingFast}.
 *
 * @category Overload
 */
export type FailingFastVariables = {
  readonly balancer: Schema.Schema<Membership>
  /** The number of active requests on each backend. */
  readonly load: RecordOf<string, Schema.Int>
  readonly ejections: typeof Ejections
  /** The number of consecutive failed requests, capped at one above the limit. */
  readonly failed: Schema.Int
}

/**
 * The property constructors and model builder that {@link failingFast} returns.
 *
 * @category Overload
 */
export interface FailingFastSystem extends Omit<Language<FailingFastVariables>, "model"> {
  /** Builds the model with these properties. */
  readonly model: (properties: Properties) => Model<FailingFastVariables>
  /** At most `mayFail` consecutive requests fail while another backend works. */
  readonly fewFail: Always
}

/**
 * Models a balancer with one backend that fails fast.
 *
 * @category Overload
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { backends, leastConnections } from "touchstone/balance"
 * import { failingFast } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const all = backends({ a: 1, b: 1 })
 * const system = failingFast({ balancer: leastConnections, backends: all, broken: "b", inFlight: 1, mayFail: 2 })
 * Effect.runSync(check(system.model({ fewFail: system.fewFail }))).verdict // => "violated"
 * ```
 */
export const failingFast = <S extends Membership, C>(
  definition: {
    /** The algorithm. */
    readonly balancer: Balancer<S, C>
    /** The backends, with their weights. */
    readonly backends: ReadonlyArray<Backend>
    /** The name of the backend that fails. */
    readonly broken: string
    /** The maximum number of active requests. */
    readonly inFlight: number
    /** The limit on consecutive failures. */
    readonly mayFail: number
    /** The policy for ejecting a backend, if any. */
    readonly ejection?: OutlierEjection
  },
): FailingFastSystem => {
  const { backends, balancer: given, broken, ejection, inFlight, mayFail } = knownOptions("failingFast", definition, [
    "balancer",
    "backends",
    "broken",
    "inFlight",
    "mayFail",
    "ejection",
  ])
  validateLimits({ inFlight, mayFail })
  /** The model never inspects the balancer's state, so its type is erased. */
  const balancer = given as Balancer<any, unknown> as Balancer<Membership, unknown>
  const names = backends.map(({ name }) => name)
  const language: Language<FailingFastVariables> = variables({
    balancer: balancer.state,
    load: record(names, Schema.Int),
    ejections: Ejections,
    failed: Schema.Int,
  })
  const { action, always, model } = language
  const start = balancer.start(backends)
  const key = "k"
  const maxOutcomes = outcomes(balancer, start, { key, candidates: backends }).length
  return {
    ...language,
    fewFail: always((s) => s.failed <= mayFail),
    model: (properties) =>
      model({
        name: `${balancer.name}, a backend that fails fast`,
        initial: {
          balancer: start,
          load: () => 0,
          ejections: ejection?.start(names) ?? { failures: {}, ejected: [] },
          failed: 0,
        },
        actions: {
          request: action({ outcome: range(0, maxOutcomes - 1) }, (s, { outcome }) => {
            if (names.reduce((sum, name) => sum + s.load[name], 0) >= inFlight) return false
            const candidates = backends.filter(({ name }) => !s.ejections.ejected.includes(name))
            const chosen = outcomes(balancer, s.balancer, { key, candidates })[outcome]
            if (chosen === undefined || chosen.backend === null) return false
            const { backend, state } = chosen
            return backend === broken
              ? {
                balancer: balancer.release(state, backend),
                ejections: ejection?.answered(s.ejections, backend, false) ?? s.ejections,
                failed: Math.min(mayFail + 1, s.failed + 1),
              }
              : { balancer: state, load: { [backend]: s.load[backend] + 1 }, failed: 0 }
          }),
          release: action({ backend: names }, (s, { backend }) =>
            s.load[backend] > 0 && {
              balancer: balancer.release(s.balancer, backend),
              load: { [backend]: s.load[backend] - 1 },
            }),
        },
        properties,
      }),
  }
}
