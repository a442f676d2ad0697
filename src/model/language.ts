/**
 * The language of models: declared variables give the constructors of actions, properties and models.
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
} from "./action.ts"
import { isRecord, ModelTypeId, refuseWithoutDomain, withKnownKeys } from "./definition.ts"
import { InvalidDefinition } from "./errors.ts"
import { type LivenessLanguage, livenessLanguage } from "./liveness.ts"
import type { Milestone, Model, Properties, Property, Refines } from "./model.ts"
import type { Always, DeadlockFree, FaultsOnly, Reachable, Step, Stutters } from "./property.ts"
import type { Exact, Returnable, Returned } from "./returned.ts"
import { type Sequence, sequenceOf } from "./sequence.ts"
import { show } from "./show.ts"
import { symmetricIn } from "./symmetric.ts"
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
} from "./variable.ts"

/** An array, typed without the names of its methods: a variable may have one of those names. */
type Several<A> = Iterable<A> & { readonly [index: number]: A }

/** What may stand in a sequence. */
type InSequence<V, R> = (Exact<V, R> & Update<V>) | Sequence<V>

/** What {@link variables} gives: the constructors of actions, properties and models over these variables. */
export interface Language<V extends Variables> extends LivenessLanguage<V> {
  /**
   * An action: a pure function of the state (and of its arguments) that returns what changes, or `false` when the action
   * is not enabled. The checker tries it for every combination of arguments.
   */
  readonly action: {
    <const R extends Returnable<V>>(run: (state: State<V>) => Returned<V, R>): Action<V, {}>
    <const E, const P extends object, const R extends Returnable<V>>(
      parameters: P & ParametersOf<E>,
      run: (state: State<V>, args: Arguments<P>) => Returned<V, R>,
    ): Action<V, Arguments<P>>
  }

  /**
   * Updates that are made one after the other: a function in a later one sees what the earlier have written, and what is
   * added and removed is added and removed in this order. Use it wherever two keys may be equal, or two additions meet.
   *
   * A plain value for what an earlier update has written would lose that, so it is an error that names it. What `s` shows is
   * the state before the step, in a sequence too.
   *
   * The compiler checks the first six completely; if there are more, make a sequence of sequences.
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
   * A parameter that ranges over the members of a set or a bag, or over those that match a pattern. Of a set in a record or in
   * a struct, give the path to it: `each(["inbox", "p1"])`.
   */
  readonly each: {
    <const N extends keyof Sets<V> | PathToSet<StructOf<V>>>(of: N): Each<ElementOf<V, N>>
    <const N extends keyof Sets<V> | PathToSet<StructOf<V>>, const P extends Pattern<ElementOf<V, N>>>(
      of: N,
      pattern: Matched<ElementOf<V, N>, P>,
    ): Each<Matching<ElementOf<V, N>, P>>
  }

  /** An invariant: true in every reachable state, for all arguments. */
  readonly always: {
    (holds: (state: State<V>) => boolean): Always
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (state: State<V>, args: Arguments<P>) => boolean,
    ): Always
  }

  /** A predicate on the two states of every step that changes something. */
  readonly step: {
    (holds: (before: State<V>, after: State<V>) => boolean): Step
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (before: State<V>, after: State<V>, args: Arguments<P>) => boolean,
    ): Step
  }

  /** Some reachable state satisfies the predicate, for some arguments. The report shows a shortest path to it. */
  readonly reachable: {
    (holds: (state: State<V>) => boolean): Reachable
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      holds: (state: State<V>, args: Arguments<P>) => boolean,
    ): Reachable
  }

  /**
   * No reachable state is stuck, unless `mayEnd` says that it may be final. A state is stuck if no action is enabled in it, or if
   * all that are enabled change nothing; with `stutters: "allowed"` only if none is enabled, as in TLC.
   *
   * What may go wrong need not, so a `fault` is no way out of a state: one in which everybody waits for a crash is stuck. With
   * `faults: "allowed"` it is not.
   */
  readonly deadlockFree: (
    mayEnd?: (state: State<V>) => boolean,
    options?: { readonly stutters?: Stutters; readonly faults?: FaultsOnly },
  ) => DeadlockFree

  /**
   * Every step of this model is, seen through the mapping, a step of `abstract` or changes nothing there; and initial
   * states map to initial states. The mapping has a function for each variable of `abstract`; for a record it may return
   * a function of the key.
   *
   * With `liveness`, fair behaviours of this model must be fair to the abstract actions too, and do in the end what must happen there.
   */
  readonly refines: <W extends Variables>(
    abstract: Model<W>,
    mapping: { readonly [name in keyof W]: (state: State<V>) => InitialOf<W[name]> },
    options?: { readonly liveness?: boolean },
  ) => Refines

  /**
   * A model of these variables. `initial` is one initial state or an array of them. With a `constraint`, what is found out
   * is true within it alone: see {@link Model.constraint}.
   */
  readonly model: <A extends Actions<V>>(definition: {
    readonly name: string
    readonly initial: Initial<V> | Several<Initial<V>>
    readonly actions: A
    readonly properties?: Properties
    readonly milestones?: ReadonlyArray<Milestone>
    readonly remarks?: ReadonlyArray<string>
    readonly constraint?: (state: State<V>) => boolean
  }) => Model<V, ArgumentsByAction<A>>
}

type Run = (state: AnyState, args: any) => any

/** Per form of a property: the functions that it has. */
const FUNCTIONS: { readonly [about in Property["about"]]: ReadonlyArray<string> } = {
  states: ["holds"],
  steps: ["holds"],
  ends: ["mayEnd"],
  behaviours: [],
  cycles: ["holds"],
  graph: ["follow"],
}

/** Whether something is a property, which anybody may write down as an object. */
const isProperty = (given: unknown): boolean => {
  const parts: { readonly [part: string]: unknown } = Object(given)
  return Object.hasOwn(FUNCTIONS, String(parts["about"])) &&
    (parts["sought"] === "counterexample" || parts["sought"] === "example") &&
    FUNCTIONS[parts["about"] as Property["about"]].every((name) => typeof parts[name] === "function")
}

const parameterised = <F>(first: DependentParameters | F, second: F | undefined): readonly [DependentParameters, F] => {
  const [parameters, run] = second === undefined ? [{}, first as F] : [first as DependentParameters, second]
  if (typeof run !== "function") {
    throw new InvalidDefinition({
      reason: "an action or a property was made without a function of the state; give it one",
    })
  }
  return [parameters, run]
}

const isIterable = <A>(value: unknown): value is Iterable<A> => Symbol.iterator in Object(value)

/** What the compiler would say, for those who have none. */
const validate = (name: string, actions: Actions<any>, properties: Properties): void => {
  for (const [of, given] of Object.entries({ actions, properties })) {
    if (isRecord(given)) continue
    throw new InvalidDefinition({
      reason: `the ${of} of the model ${name} are ${show(given)}; give an object with a name for each`,
    })
  }
  for (const [action, given] of Object.entries(actions)) {
    if (typeof given?.run !== "function") {
      throw new InvalidDefinition({ reason: `in the model ${name}, ${action} is no action; make it with action(…)` })
    }
    refuseWithoutDomain(`action ${action}`, given.parameters, true)
    if (Object.hasOwn(properties, action)) {
      throw new InvalidDefinition({ reason: `the model ${name} has both an action and a property named ${action}` })
    }
  }
  for (const [property, given] of Object.entries(properties)) {
    if (!isProperty(given)) {
      throw new InvalidDefinition({
        reason: `in the model ${name}, ${property} is no property; make it with always(…), for example`,
      })
    }
    if ("parameters" in given) refuseWithoutDomain(`property ${property}`, given.parameters, true)
  }
}

/**
 * Declares the variables of a model, and gives the constructors of its actions and properties, which know their types:
 * a typo in a variable, a parameter or a tag does not compile.
 *
 * @param variables - the variables by name, each a list of its values, a Schema, a `record`, a `struct`, a `set` or a `bag`.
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
 */
export const variables = <const V extends Variables>(variables: V): Language<V> => ({
  action: (first: DependentParameters | Run, second?: Run): Action<V> => {
    const [parameters, run] = parameterised(first, second)
    return { parameters, run }
  },
  sequence: (...updates: ReadonlyArray<unknown>): Sequence<V> => sequenceOf(updates as ReadonlyArray<Sequence<V>>),
  each: (of: unknown, pattern: Each<unknown>["pattern"] = {}): Each<any> => {
    const [variable, ...keys] = Array.isArray(of) ? of as ReadonlyArray<string | number> : [of]
    return { kind: "each", variable: String(variable), keys: keys as ReadonlyArray<string | number>, pattern }
  },
  always: (first: DependentParameters | Run, second?: Run): Always => {
    const [parameters, holds] = parameterised(first, second)
    return { kind: "always", about: "states", sought: "counterexample", parameters, holds }
  },
  step: (first: DependentParameters | Step["holds"], second?: Step["holds"]): Step => {
    const [parameters, holds] = parameterised(first, second)
    return { kind: "step", about: "steps", sought: "counterexample", parameters, holds }
  },
  reachable: (first: DependentParameters | Run, second?: Run): Reachable => {
    const [parameters, holds] = parameterised(first, second)
    return { kind: "reachable", about: "states", sought: "example", parameters, holds }
  },
  ...livenessLanguage<V>(),
  deadlockFree: (mayEnd = () => false, { faults = "stuck", stutters = "stuck" } = {}): DeadlockFree => {
    for (const [name, given] of Object.entries({ faults, stutters })) {
      if (given === "stuck" || given === "allowed") continue
      throw new InvalidDefinition({ reason: `${name} are ${show(given)}; let them be "stuck" or "allowed"` })
    }
    return { kind: "deadlockFree", about: "ends", sought: "counterexample", stutters, faults, mayEnd }
  },
  refines: (abstract, mapping, options = {}): Refines => {
    const { liveness = false } = withKnownKeys(`the refinement of ${abstract.name}`, options, ["liveness"])
    withKnownKeys(`the mapping to ${abstract.name}`, mapping, Object.keys(abstract.variables))
    const missing = Object.keys(abstract.variables).find((name) => !Object.hasOwn(mapping, name))
    if (missing !== undefined) {
      throw new InvalidDefinition({ reason: `the mapping to ${abstract.name} says nothing of its variable ${missing}` })
    }
    return { kind: "refines", about: "behaviours", sought: "counterexample", abstract, mapping, liveness }
  },
  model: (definition): Model<V> => {
    const { actions, constraint, initial, milestones = [], name, properties = {}, remarks = [] } = withKnownKeys(
      definition?.name === undefined ? "the definition of a model" : `the definition of the model ${definition.name}`,
      definition,
      [
        "name",
        "initial",
        "actions",
        "properties",
        "milestones",
        "remarks",
        "constraint",
      ],
    )
    validate(name, actions, properties)
    if (constraint !== undefined && typeof constraint !== "function") {
      const reason = `the constraint of the model ${name} is ${show(constraint)}; give a function of the state`
      throw new InvalidDefinition({ reason })
    }
    const states = isIterable<Initial<V>>(initial) ? [...initial] : [initial]
    const symmetric = symmetricIn(
      variables,
      [...Object.values(actions), ...Object.values(properties)]
        .flatMap((given) => "parameters" in given ? [given.parameters] : []),
    )
    return {
      [ModelTypeId]: true,
      name,
      variables,
      initial: states,
      actions,
      properties,
      milestones,
      remarks,
      ...(constraint !== undefined && { constraint }),
      ...(symmetric.length > 0 && { symmetric }),
    }
  },
})

/**
 * A model with some of its actions replaced, or with other initial states or properties: for example, a sabotaged variant.
 *
 * @param model - the model to start from.
 * @param change - given the constructors over the model's variables, returns what differs: actions to replace or add, and
 *   all properties, all initial states and the constraint, where these are given. What replaces a fault is one; what replaces a
 *   `fair` action is fair only if it says so. `assumption` says in words what the changed actions take for granted, for reports;
 *   `null` says that they assume nothing.
 *
 * @example
 * ```ts
 * import { variables, variant } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { action, model } = variables({ on: Schema.Boolean })
 * const lamp = model({ name: "lamp", initial: { on: false }, actions: { switch: action((s) => ({ on: !s.on })) } })
 *
 * const stuck = variant(lamp, "a lamp that stays on", ({ action, always }) => ({
 *   actions: { switch: action(() => ({ on: true })) },
 *   properties: { dark: always((s) => !s.on) },
 * }))
 * Object.keys(stuck.properties) // => ["dark"]
 * ```
 */
export const variant = <V extends Variables>(
  model: Model<V>,
  name: string,
  change: (language: Language<V>) => {
    readonly actions?: Actions<V>
    readonly properties?: Properties
    readonly initial?: ReadonlyArray<Initial<V>>
    readonly constraint?: (state: State<V>) => boolean
    readonly assumption?: string | null
  },
): Model<V> => {
  const language = variables(model.variables)
  const { actions, assumption, constraint = model.constraint, initial = model.initial, properties = model.properties } =
    withKnownKeys(
      `what differs in the model ${name}`,
      change(language),
      ["actions", "properties", "initial", "constraint", "assumption"],
    )
  // Whoever has changed the actions of a model has made another one.
  const isAsMade = model.withProperties?.(model.properties).actions === model.actions
  const base: Model<V> = isAsMade ? model.withProperties?.(properties) ?? model : model
  // What went wrong goes wrong still: as any other action, it would be a way out of a deadlock.
  const replaced = Object.entries(actions ?? {}).map(([of, action]) => {
    const how = base.actions[of]?.fault
    return [of, how === undefined ? action : { fault: how, ...action }] as const
  })
  const changed = variables(base.variables).model({
    name,
    initial: initial === model.initial ? base.initial : initial,
    actions: { ...base.actions, ...Object.fromEntries(replaced) },
    properties,
    milestones: base.milestones ?? [],
    remarks: base.remarks ?? [],
    ...(constraint !== undefined && { constraint }),
  })
  const { assumes, boundOf, fairnessRules, goesOn, numbers, processes, symmetric, timing, alike } = base
  // A verdict on a system is about the system as defined, so any change to its actions is an assumption.
  const unexplained = processes === undefined || replaced.length === 0
    ? null
    : `the variant "${name}" changes these actions of the system: ${replaced.map(([of]) => of).join(", ")}`
  const guard = assumption === undefined ? unexplained : assumption
  const assumptions = [
    ...base.assumptions ?? [],
    ...guard === null ? [] : [{ kind: "guard", description: guard } as const],
  ]
  return {
    ...changed,
    ...(goesOn !== undefined && { goesOn }),
    ...(boundOf !== undefined && { boundOf }),
    ...(assumes !== undefined && { assumes }),
    ...(assumptions.length > 0 && { assumptions }),
    ...(fairnessRules !== undefined && { fairnessRules }),
    ...(timing !== undefined && { timing }),
    ...(processes !== undefined && { processes }),
    ...(base.handlers !== undefined && { handlers: base.handlers }),
    ...(numbers !== undefined && { numbers }),
    ...(symmetric !== undefined && { symmetric }),
    ...(alike !== undefined && { alike }),
    ...(base.obligations !== undefined && { obligations: base.obligations }),
    ...(base.nameEncoding !== undefined && { nameEncoding: base.nameEncoding }),
  }
}
