/**
 * # The herd effect
 *
 * Several balancers select the least loaded backend, using a shared load report that is updated only periodically.
 * Until the next report, the backend that was idle looks idle to all of them, and all send to it: the *herd effect*
 * (Mitzenmacher, *How useful is old information?*, 2000; Dahlin, *Interpreting stale load information*, 2000).
 *
 * Requests outlast the model's time span, so none completes.
 *
 * @module
 */
import { Schema } from "effect"
import { type Backend, type CountingState, leastConnections, outcomes } from "../../src/balance/index.ts"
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
 * The variables of {@link oldView}.
 *
 * @category Overload
 */
export type OldViewVariables = {
  /** The actual load of each backend. */
  readonly load: RecordOf<string, Schema.Int>
  /** Each balancer's view of each backend's load. */
  readonly view: RecordOf<string, RecordOf<string, Schema.Int>>
}

/**
 * The source of a balancer's view: the actual loads (`fresh`), the last report (`reported`), or only its own requests
 * (`own`).
 *
 * @category Overload
 */
export type View = "fresh" | "reported" | "own"

/**
 * The property constructors and model builder that {@link oldView} returns.
 *
 * @category Overload
 */
export interface OldViewSystem extends Omit<Language<OldViewVariables>, "model"> {
  /** Builds the model with these properties. */
  readonly model: (properties: Properties) => Model<OldViewVariables>
  /** The loads of two backends differ by at most `maxImbalance`. */
  readonly noHerd: (maxImbalance: number) => Always
}

/**
 * Models least-connections balancers that each have their own view of the load.
 *
 * @category Overload
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { backends } from "touchstone/balance"
 * import { oldView } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const system = oldView({ balancers: ["p", "q"], backends: backends({ a: 1, b: 1 }), view: "reported", requests: 4 })
 * Effect.runSync(check(system.model({ noHerd: system.noHerd(2) }))).verdict // => "violated"
 * ```
 */
export const oldView = (
  definition: {
    /** The names of the balancers. */
    readonly balancers: ReadonlyArray<string>
    /** The backends, with their weights. */
    readonly backends: ReadonlyArray<Backend>
    /** The balancers' view of the load. */
    readonly view: View
    /** The maximum number of requests. */
    readonly requests: number
  },
): OldViewSystem => {
  const { backends, balancers, requests, view } = knownOptions("oldView", definition, [
    "balancers",
    "backends",
    "view",
    "requests",
  ])
  validateLimits({ requests })
  const names = backends.map(({ name }) => name)
  const request = { key: "k", candidates: backends }
  const language: Language<OldViewVariables> = variables({
    load: record(names, Schema.Int),
    view: record(balancers, record(names, Schema.Int)),
  })
  const { action, always, model } = language
  const loads = (load: { readonly [backend: string]: number }): CountingState["connections"] =>
    Object.fromEntries(names.map((name) => [name, load[name]]))
  return {
    ...language,
    noHerd: (maxImbalance) => {
      validateLimits({ maxImbalance })
      return always((s) =>
        Math.max(...Object.values(loads(s.load))) - Math.min(...Object.values(loads(s.load))) <= maxImbalance
      )
    },
    model: (properties) =>
      model({
        name: `least connections, ${balancers.length} balancers, ${view} views`,
        initial: { load: () => 0, view: () => () => 0 },
        actions: {
          request: action({ balancer: balancers, outcome: range(0, names.length - 1) }, (s, { balancer, outcome }) => {
            if (names.reduce((sum, name) => sum + s.load[name], 0) >= requests) return false
            const connections = loads(view === "fresh" ? s.load : s.view[balancer])
            const backend = outcomes(leastConnections, { members: names, connections }, request)[outcome]?.backend
            if (backend === undefined || backend === null) return false
            return {
              load: { [backend]: s.load[backend] + 1 },
              ...(view === "own" && { view: { [balancer]: { [backend]: connections[backend] + 1 } } }),
            }
          }),
          ...(view === "reported" && {
            report: action((s) => ({ view: Object.fromEntries(balancers.map((name) => [name, loads(s.load)])) })),
          }),
        },
        properties,
      }),
  }
}
