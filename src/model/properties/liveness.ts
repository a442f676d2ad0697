/**
 * Liveness properties.
 *
 * | kind | holds if, in every fair behaviour, | in TLA+ |
 * |---|---|---|
 * | `eventually(p)` | `p` is true at some point | `<>p` |
 * | `leadsTo(p, q)` | whenever `p` is true, `q` is true then or later | `p ~> q` |
 * | `infinitelyOften(p)` | `p` is true infinitely often | `[]<>p` |
 * | `eventuallyAlways(p)` | `p` is true from some point on | `<>[]p` |
 * | `leadsToAlways(p, q)` | if `p` is ever true, `q` is true from some point on | `p ~> []q` |
 *
 * A behaviour is fair if it postpones no `fair` action forever. Without fairness a behaviour may stop at any point, so
 * no progress is guaranteed.
 *
 * @module
 */
import type { AnyState, Arguments, DependentParameters, ParametersOf } from "../actions/action.ts"
import { isEach, isParameter } from "../actions/parameter.ts"
import { invalid } from "../validation/definition.ts"
import { noted, rejectNested } from "../validation/predicates.ts"
import type { State, Variables } from "../variables/variable.ts"

/**
 * The kinds of liveness properties.
 *
 * @category Properties
 */
export type LivenessKind = "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways" | "leadsToAlways"

type Holds = (state: AnyState, args: any) => boolean

/**
 * A liveness property: a property of infinite behaviours. Its counterexample is a lasso, a trace that ends in a cycle.
 *
 * @category Properties
 */
export interface Liveness {
  readonly kind: LivenessKind
  readonly about: "cycles"
  readonly sought: "counterexample"
  readonly parameters: DependentParameters
  /** The predicate that must become true. */
  readonly holds: Holds
  /** The trigger of a `leadsTo` or `leadsToAlways` property. */
  readonly after?: Holds
}

/** Whether a property depends on fairness: a liveness property, or a refinement that includes liveness. */
export const isLiveness = (property: { readonly about: string; readonly liveness?: boolean }): boolean =>
  property.about === "cycles" || property.liveness === true

type LivenessConstructor<V extends Variables> = {
  (holds: (state: State<V>) => boolean): Liveness
  <const E, const P extends object>(
    parameters: P & ParametersOf<E>,
    holds: (state: State<V>, args: Arguments<P>) => boolean,
  ): Liveness
}

type LeadsToConstructor<V extends Variables> = {
  (after: (state: State<V>) => boolean, holds: (state: State<V>) => boolean): Liveness
  <const E, const P extends object>(
    parameters: P & ParametersOf<E>,
    after: (state: State<V>, args: Arguments<P>) => boolean,
    holds: (state: State<V>, args: Arguments<P>) => boolean,
  ): Liveness
}

/**
 * The constructors of liveness properties over the variables `V`; part of {@link Language}. Their parameters range over
 * arrays and finite Schemas, but not over the members of a set (`each`).
 *
 * @category Properties
 */
export interface LivenessLanguage<V extends Variables> {
  /**
   * Defines a liveness property: in every fair behaviour, the predicate is true at some point (`<>P` in TLA+). Use it
   * for termination.
   *
   * With parameters, it must hold for all arguments. Mark the actions that make progress with `fair`.
   *
   * @example
   * ```ts
   * import { check, fair, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, eventually, model } = variables({ left: range(0, 3) })
   * const countdown = model({
   *   name: "countdown",
   *   initial: { left: 3 },
   *   actions: { work: fair(action((s) => s.left > 0 && { left: s.left - 1 }), "weak") },
   *   properties: { terminates: eventually((s) => s.left === 0) },
   * })
   * Effect.runSync(check(countdown)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly eventually: LivenessConstructor<V>
  /**
   * Defines a leads-to (response) property: in every fair behaviour, whenever the first predicate is true, the second
   * is true then or later (`P ~> Q` in TLA+). Use it for starvation freedom, or to say that every request gets a
   * response.
   *
   * With parameters, it must hold for all arguments.
   *
   * @example
   * ```ts
   * import { check, fair, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, leadsTo, model } = variables({ client: ["idle", "waiting", "served"] })
   * const service = model({
   *   name: "service",
   *   initial: { client: "idle" },
   *   actions: {
   *     request: action((s) => s.client !== "waiting" && { client: "waiting" }),
   *     respond: fair(action((s) => s.client === "waiting" && { client: "served" }), "weak"),
   *   },
   *   properties: { responds: leadsTo((s) => s.client === "waiting", (s) => s.client === "served") },
   * })
   * Effect.runSync(check(service)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly leadsTo: LeadsToConstructor<V>
  /**
   * Defines a recurrence property: in every fair behaviour, the predicate is true infinitely often (`[]<>P` in TLA+).
   * Use it to rule out livelock.
   *
   * With parameters, it must hold for all arguments.
   *
   * @example
   * ```ts
   * import { check, fair, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, infinitelyOften, model } = variables({ token: range(0, 2) })
   * const ring = model({
   *   name: "ring",
   *   initial: { token: 0 },
   *   actions: { pass: fair(action((s) => ({ token: (s.token + 1) % 3 })), "weak") },
   *   properties: { getsTurn: infinitelyOften({ node: range(0, 2) }, (s, { node }) => s.token === node) },
   * })
   * Effect.runSync(check(ring)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly infinitelyOften: LivenessConstructor<V>
  /**
   * Defines a stability property: in every fair behaviour, the predicate is true from some point on (`<>[]P` in TLA+).
   * Use it for convergence and eventual consistency.
   *
   * With parameters, it must hold for all arguments.
   *
   * @example
   * ```ts
   * import { check, fair, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, eventuallyAlways, model } = variables({ primary: range(0, 2), backup: range(0, 2) })
   * const replicas = model({
   *   name: "replicas",
   *   initial: { primary: 0, backup: 0 },
   *   actions: {
   *     write: action((s) => s.primary < 2 && { primary: s.primary + 1 }),
   *     copy: fair(action((s) => ({ backup: s.primary })), "weak"),
   *   },
   *   properties: { converges: eventuallyAlways((s) => s.backup === s.primary) },
   * })
   * Effect.runSync(check(replicas)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly eventuallyAlways: LivenessConstructor<V>
  /**
   * Defines a conditional stability property: in every fair behaviour in which the first predicate is ever true, the
   * second is true from some point on (`P ~> []Q` in TLA+). Use it to say that a request has a lasting effect.
   *
   * With parameters, it must hold for all arguments.
   *
   * @example A server may run forever, but once it drains, it eventually stays off.
   * ```ts
   * import { check, fair, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, leadsToAlways, model } = variables({ server: ["running", "draining", "off"] })
   * const shutdown = model({
   *   name: "shutdown",
   *   initial: { server: "running" },
   *   actions: {
   *     drain: action((s) => s.server === "running" && { server: "draining" }),
   *     stop: fair(action((s) => s.server === "draining" && { server: "off" }), "weak"),
   *   },
   *   properties: { staysOff: leadsToAlways((s) => s.server === "draining", (s) => s.server === "off") },
   * })
   * Effect.runSync(check(shutdown)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly leadsToAlways: LeadsToConstructor<V>
}

/**
 * Rejects `each` parameters: set membership changes, so the property would be evaluated in states that lack its
 * argument.
 */
const rejectEachParameters = (kind: LivenessKind, parameters: DependentParameters): void => {
  const name = Object.keys(parameters).find((name) => isEach(parameters[name]))
  if (name === undefined) return
  throw invalid(
    `the parameter ${name} of ${kind}(…) ranges over the members of a set, which change over time; range over all possible values, and test membership in the predicate`,
  )
}

/** Builds a liveness property from the arguments of its constructor. */
const livenessProperty = (kind: LivenessKind, args: ReadonlyArray<unknown>): Liveness => {
  rejectNested(kind, args)
  const arity = kind === "leadsTo" || kind === "leadsToAlways" ? 2 : 1
  const predicates = args.flatMap((part) => typeof part === "function" ? [part as Holds] : [])
  const [parameters = {}, ...others] = args.filter((part) => typeof part !== "function")
  if (predicates.length !== arity || others.length > 0 || isParameter(parameters)) {
    const functions = arity === 1 ? "a function" : "two functions"
    throw invalid(`${kind}(…) takes ${functions} of the state, optionally preceded by its parameters`)
  }
  rejectEachParameters(kind, parameters as DependentParameters)
  const [first, last] = [predicates[0], predicates.at(-1)] as readonly [Holds, Holds]
  return noted({
    kind,
    about: "cycles",
    sought: "counterexample",
    parameters: parameters as DependentParameters,
    holds: last,
    ...(arity === 2 && { after: first }),
  })
}

/** The constructors of liveness properties. */
export const livenessLanguage = <V extends Variables>(): LivenessLanguage<V> => ({
  eventually: (...args: ReadonlyArray<unknown>) => livenessProperty("eventually", args),
  leadsTo: (...args: ReadonlyArray<unknown>) => livenessProperty("leadsTo", args),
  infinitelyOften: (...args: ReadonlyArray<unknown>) => livenessProperty("infinitelyOften", args),
  eventuallyAlways: (...args: ReadonlyArray<unknown>) => livenessProperty("eventuallyAlways", args),
  leadsToAlways: (...args: ReadonlyArray<unknown>) => livenessProperty("leadsToAlways", args),
})
