/**
 * The modelling language: `variables` declares the state, and returns typed constructors for actions, properties and
 * models.
 *
 * @module
 */
import type {
  Action,
  Actions,
  AnyState,
  Arguments,
  ArgumentsByAction,
  DependentParameters,
  Each,
  ParametersOf,
} from "./actions/action.ts"
import type { Exact, Returnable, Returned } from "./actions/returned.ts"
import { type Sequence, sequenceOf } from "./actions/sequence.ts"
import { modelOf } from "./model-definition.ts"
import type { Milestone, Model, Properties, Refines } from "./model.ts"
import type { FairGroups } from "./properties/fair-group.ts"
import { type LivenessLanguage, livenessLanguage } from "./properties/liveness.ts"
import type { Always, DeadlockFree, FaultsOnly, Reachable, Step, Stutters } from "./properties/property.ts"
import { invalid, withKnownKeys } from "./validation/definition.ts"
import { noted, rejectNested } from "./validation/predicates.ts"
import { show } from "./values/show.ts"
import type {
  ElementOf,
  Initial,
  InitialOf,
  Matched,
  Matching,
  PathToSet,
  Pattern,
  Sets,
  State,
  StructOf,
  Update,
  Variables,
} from "./variables/variable.ts"

/** An array, typed without the names of its methods: a variable may have one of those names. */
type Several<A> = Iterable<A> & { readonly [index: number]: A }

/** The names of all parameters of the actions `A`. */
type ParameterNames<A> = { [name in keyof A]: A[name] extends Action<any, infer P> ? keyof P & string : never }[keyof A]

/** An element of a sequence. */
type InSequence<V, R> = (Exact<V, R> & Update<V>) | Sequence<V>

/**
 * The constructors of actions, properties and models that {@link variables} returns, typed for the variables `V`.
 *
 * @category Models
 */
export interface Language<V extends Variables> extends LivenessLanguage<V> {
  /**
   * Defines an action: an atomic state transition, with its guard and its effect in one pure function.
   *
   * The function receives the state and returns only the variables that change, or `false` if the action is disabled.
   * `null` and `undefined` disable it too.
   * Optional parameters come first and express nondeterminism: the checker tries every combination of arguments.
   *
   * @example
   * ```ts
   * import { check, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, model } = variables({ count: range(0, 3) })
   * const add = action({ n: [1, 2] }, (s, { n }) => s.count + n <= 3 && { count: s.count + n })
   * const reset = action((s) => s.count === 3 && { count: 0 })
   *
   * const counter = model({ name: "counter", initial: { count: 0 }, actions: { add, reset } })
   * Effect.runSync(check(counter)).distinct // => 4
   * ```
   *
   * @category Models
   */
  readonly action: {
    <const R extends Returnable<V>>(run: (state: State<V>) => Returned<V, R>): Action<V, {}>
    <const E, const P extends object, const R extends Returnable<V>>(
      parameters: P & ParametersOf<E>,
      run: (state: State<V>, args: Arguments<P>) => Returned<V, R>,
    ): Action<V, Arguments<P>>
  }

  /**
   * Combines several updates into one atomic step, applying them in order. Use it when two computed keys may be equal,
   * or when two updates add to the same set: an object literal would keep only the last.
   *
   * An updater function sees the result of the earlier updates, and elements are added and removed in order. The state
   * `s` is still the state before the step. Overwriting an earlier update with a plain value is a
   * {@link touchstone!LostUpdate | LostUpdate} error.
   *
   * Only the first six updates are fully type-checked; nest sequences if you need more.
   *
   * @example
   * ```ts
   * import { check, record, variables } from "touchstone"
   * import { Effect, Schema } from "effect"
   *
   * const accounts = ["a", "b"] as const
   * const { action, always, model, sequence } = variables({ balance: record(accounts, Schema.Int) })
   *
   * // Correct even if `from` and `to` are the same account.
   * const transfer = action({ from: accounts, to: accounts }, (s, { from, to }) =>
   *   s.balance[from] > 0 &&
   *   sequence({ balance: { [from]: (n) => n - 1 } }, { balance: { [to]: (n) => n + 1 } }))
   *
   * const properties = { conserved: always((s) => s.balance.a + s.balance.b === 2) }
   * const bank = model({ name: "bank", initial: { balance: () => 1 }, actions: { transfer }, properties })
   * Effect.runSync(check(bank)).verdict // => "holds"
   * ```
   *
   * @category Updates
   */
  readonly sequence: <
    const A extends InSequence<V, A>,
    const B extends InSequence<V, B>,
    const C extends InSequence<V, C>,
    const D extends InSequence<V, D>,
    const E extends InSequence<V, E>,
    const F extends InSequence<V, F>,
  >(...updates: readonly [A?, B?, C?, D?, E?, F?, ...ReadonlyArray<Update<V> | Sequence<V>>]) => Sequence<V>

  /**
   * Declares a parameter that ranges over the current members of a set or a bag, like `\E m \in msgs` in TLA+.
   *
   * An optional pattern selects members by tag and fields. For a set nested in a record or a struct, pass its path:
   * `each(["inbox", "p1"])`.
   *
   * @example
   * ```ts
   * import { check, remove, set, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, each, model } = variables({ pending: set(["a", "b"]) })
   * const finish = action({ job: each("pending") }, (_, { job }) => ({ pending: remove(job) }))
   *
   * const jobs = model({ name: "jobs", initial: { pending: ["a", "b"] }, actions: { finish } })
   * Effect.runSync(check(jobs)).distinct // => 4
   * ```
   *
   * @category Models
   */
  readonly each: {
    <const N extends keyof Sets<V> | PathToSet<StructOf<V>>>(of: N): Each<ElementOf<V, N>>
    <const N extends keyof Sets<V> | PathToSet<StructOf<V>>, const P extends Pattern<ElementOf<V, N>>>(
      of: N,
      pattern: Matched<ElementOf<V, N>, P>,
    ): Each<Matching<ElementOf<V, N>, P>>
  }

  /**
   * Defines an invariant: a safety property that must be true in every reachable state (`[]P` in TLA+).
   *
   * With parameters, it must hold for all arguments. A violation is reported with a counterexample trace.
   *
   * @example
   * ```ts
   * import { check, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, always, model } = variables({ count: range(0, 3) })
   * const counter = model({
   *   name: "counter",
   *   initial: { count: 0 },
   *   actions: { increment: action((s) => s.count < 3 && { count: s.count + 1 }) },
   *   properties: { belowThree: always((s) => s.count < 3) },
   * })
   * Effect.runSync(check(counter)).verdict // => "violated"
   * ```
   *
   * @category Properties
   */
  readonly always: {
    (holds: (state: State<V>) => boolean): Always
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (state: State<V>, args: Arguments<P>) => boolean,
    ): Always
  }

  /**
   * Defines a step property (an action property, `[][A]_vars` in TLA+): a predicate on the states before and after
   * every step. Use it for monotonicity, or to say that a decision never changes.
   *
   * Stuttering steps are exempt. With parameters, it must hold for all arguments.
   *
   * @example
   * ```ts
   * import { check, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, model, step } = variables({ term: range(0, 3) })
   * const election = model({
   *   name: "election",
   *   initial: { term: 0 },
   *   actions: { timeout: action((s) => s.term < 3 && { term: s.term + 1 }) },
   *   properties: { monotonic: step((before, after) => after.term >= before.term) },
   * })
   * Effect.runSync(check(election)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly step: {
    (holds: (before: State<V>, after: State<V>) => boolean): Step
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (before: State<V>, after: State<V>, args: Arguments<P>) => boolean,
    ): Step
  }

  /**
   * Defines a reachability property: some reachable state must satisfy the predicate. Use it to show that a model
   * reaches the case that its invariants are about.
   *
   * With parameters, it must hold for some arguments. The report shows a shortest trace to such a state.
   *
   * @example
   * ```ts
   * import { check, range, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, model, reachable } = variables({ count: range(0, 3) })
   * const counter = model({
   *   name: "counter",
   *   initial: { count: 0 },
   *   actions: { increment: action((s) => s.count < 3 && { count: s.count + 1 }) },
   *   properties: { fills: reachable((s) => s.count === 3) },
   * })
   * Effect.runSync(check(counter)).properties[0]?.trace?.steps.length // => 4
   * ```
   *
   * @category Properties
   */
  readonly reachable: {
    (holds: (state: State<V>) => boolean): Reachable
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (state: State<V>, args: Arguments<P>) => boolean,
    ): Reachable
  }

  /**
   * Defines deadlock freedom: no reachable state is stuck, except the final states that `mayEnd` accepts.
   *
   * A state is stuck if no enabled action changes it. With `stutters: "allowed"` it is stuck only if no action is
   * enabled, as in TLC.
   *
   * Faults are optional, so a state that only a `fault` can leave is a deadlock, unless you pass
   * `faults: "allowed"`.
   *
   * A state beyond the `constraint` is no deadlock, nor is one at the clock's horizon with a timer or message due
   * later. A state with an `exhausted` process is checked like any other.
   *
   * @example
   * ```ts
   * import { check, variables } from "touchstone"
   * import { Effect } from "effect"
   *
   * const { action, deadlockFree, model } = variables({ job: ["running", "blocked", "done"] })
   * const worker = model({
   *   name: "worker",
   *   initial: { job: "running" },
   *   actions: { run: action({ to: ["blocked", "done"] }, (s, { to }) => s.job === "running" && { job: to }) },
   *   properties: { noDeadlock: deadlockFree((s) => s.job === "done") },
   * })
   * Effect.runSync(check(worker)).properties[0]?.trace?.steps.at(-1)?.state // => { job: "blocked" }
   * ```
   *
   * @category Properties
   */
  readonly deadlockFree: (
    mayEnd?: (state: State<V>) => boolean,
    options?: { readonly stutters?: Stutters; readonly faults?: FaultsOnly },
  ) => DeadlockFree

  /**
   * Defines a refinement property: this model implements the specification `abstract` under a refinement mapping.
   *
   * Initial states must map to initial states, and every step to a step of `abstract` or to a stutter. The mapping has
   * one function per abstract variable; for a record, it may return a function of the key.
   *
   * With `liveness: true`, every fair behaviour must also satisfy the fairness assumptions and the liveness properties
   * of `abstract`.
   *
   * @example
   * ```ts
   * import { check, range, variables } from "touchstone"
   * import { Effect, Schema } from "effect"
   *
   * const spec = variables({ done: Schema.Boolean })
   * const finish = spec.action((s) => !s.done && { done: true })
   * const task = spec.model({ name: "task", initial: { done: false }, actions: { finish } })
   *
   * const { action, model, refines } = variables({ left: range(0, 3) })
   * const countdown = model({
   *   name: "countdown",
   *   initial: { left: 3 },
   *   actions: { work: action((s) => s.left > 0 && { left: s.left - 1 }) },
   *   properties: { implementsTask: refines(task, { done: (s) => s.left === 0 }) },
   * })
   * Effect.runSync(check(countdown)).verdict // => "holds"
   * ```
   *
   * @category Properties
   */
  readonly refines: <W extends Variables>(
    abstract: Model<W>,
    mapping: { readonly [name in keyof W]: (state: State<V>) => InitialOf<W[name]> },
    options?: { readonly liveness?: boolean },
  ) => Refines

  /**
   * Defines a model: a state machine with initial states, actions and the properties to check.
   *
   * `initial` is one state or an array of states. A `constraint` bounds the search, and the verdict then applies only
   * within that bound: see {@link Model.constraint}. `fairness` names groups of actions that are fair together: see
   * {@link FairGroup}.
   *
   * @example
   * ```ts
   * import { check, variables } from "touchstone"
   * import { Effect, Schema } from "effect"
   *
   * const { action, always, model } = variables({ count: Schema.Int })
   * const counter = model({
   *   name: "counter",
   *   initial: [{ count: 0 }, { count: 2 }],
   *   actions: { addTwo: action((s) => ({ count: s.count + 2 })) },
   *   properties: { even: always((s) => s.count % 2 === 0) },
   *   constraint: (s) => s.count < 10,
   * })
   * Effect.runSync(check(counter)).distinct // => 6
   * ```
   *
   * @category Models
   */
  readonly model: <A extends Actions<V>>(definition: {
    readonly name: string
    readonly initial: Initial<V> | Several<Initial<V>>
    readonly actions: A
    readonly fairness?: NoInfer<FairGroups<keyof A & string, ParameterNames<A>>>
    readonly properties?: Properties
    readonly milestones?: ReadonlyArray<Milestone>
    readonly remarks?: ReadonlyArray<string>
    readonly constraint?: (state: State<V>) => boolean
  }) => Model<V, ArgumentsByAction<A>>
}

type Run = (state: AnyState, args: any) => any

const parameterised = <F>(
  constructor: string,
  first: DependentParameters | F,
  second: F | undefined,
): readonly [DependentParameters, F] => {
  rejectNested(constructor, second === undefined ? [first] : [first, second])
  const [parameters, run] = second === undefined ? [{}, first as F] : [first as DependentParameters, second]
  if (typeof run !== "function") {
    throw invalid("an action or a property is missing its function; pass a function of the state")
  }
  return [parameters, run]
}

/**
 * Declares the state variables of a model, and returns the constructors for its actions and properties: `action`,
 * `always`, `eventually`, `model` and the rest of {@link Language}.
 *
 * The constructors are typed for these variables, so a misspelled variable, parameter or tag is a compile error.
 *
 * @param variables - the domain of each variable: an array of values, a Schema, or a {@link record}, {@link struct},
 *   {@link set}, {@link bag} or {@link list}.
 *
 * @example
 * ```ts
 * import { variables } from "touchstone"
 *
 * const { action, always, model } = variables({ hour: [1, 2, 3] })
 *
 * const clock = model({
 *   name: "clock",
 *   initial: { hour: 1 },
 *   actions: {
 *     tick: action((s) => ({ hour: s.hour === 3 ? 1 : s.hour === 1 ? 2 : 3 })),
 *   },
 *   properties: { early: always((s) => s.hour <= 3) },
 * })
 * clock.name // => "clock"
 * ```
 *
 * @category Models
 */
export const variables = <const V extends Variables>(variables: V): Language<V> => ({
  action: (first: DependentParameters | Run, second?: Run): Action<V> => {
    const [parameters, run] = parameterised("action", first, second)
    return { parameters, run }
  },
  sequence: (...updates: ReadonlyArray<unknown>): Sequence<V> => sequenceOf(updates as ReadonlyArray<Sequence<V>>),
  each: (of: unknown, pattern: Each<unknown>["pattern"] = {}): Each<any> => {
    const [variable, ...keys] = Array.isArray(of) ? of : [of]
    return { kind: "each", variable: String(variable), keys, pattern }
  },
  always: (first: DependentParameters | Run, second?: Run): Always => {
    const [parameters, holds] = parameterised("always", first, second)
    return noted({ kind: "always", about: "states", sought: "counterexample", parameters, holds })
  },
  step: (first: DependentParameters | Step["holds"], second?: Step["holds"]): Step => {
    const [parameters, holds] = parameterised("step", first, second)
    return noted({ kind: "step", about: "steps", sought: "counterexample", parameters, holds })
  },
  reachable: (first: DependentParameters | Run, second?: Run): Reachable => {
    const [parameters, holds] = parameterised("reachable", first, second)
    return noted({ kind: "reachable", about: "states", sought: "example", parameters, holds })
  },
  ...livenessLanguage<V>(),
  deadlockFree: (mayEnd = () => false, { faults = "stuck", stutters = "stuck" } = {}): DeadlockFree => {
    rejectNested("deadlockFree", [mayEnd])
    for (const [name, given] of Object.entries({ faults, stutters })) {
      if (given === "stuck" || given === "allowed") continue
      throw invalid(`the option ${name} is ${show(given)}; expected "stuck" or "allowed"`)
    }
    return { kind: "deadlockFree", about: "ends", sought: "counterexample", stutters, faults, mayEnd }
  },
  refines: (abstract, mapping, options = {}): Refines => {
    const { liveness = false } = withKnownKeys(`the refinement of ${abstract.name}`, options, ["liveness"])
    withKnownKeys(`the mapping to ${abstract.name}`, mapping, Object.keys(abstract.variables))
    const missing = Object.keys(abstract.variables).find((name) => !Object.hasOwn(mapping, name))
    if (missing !== undefined) {
      throw invalid(`the mapping to ${abstract.name} has no function for its variable ${missing}`)
    }
    return { kind: "refines", about: "behaviours", sought: "counterexample", abstract, mapping, liveness }
  },
  model: (definition): Model<V> => modelOf(variables, definition),
})
