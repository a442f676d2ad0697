/**
 * Models: variables, initial states, actions, and the properties that must hold. All that the checker explores is a
 * model. `language.ts` has the constructors.
 *
 * @module
 */
import type { Action, AnyState } from "./action.ts"
import { ModelTypeId } from "./definition.ts"
import type { FairnessRules } from "./fairness-rules.ts"
import type { Liveness } from "./liveness.ts"
import type { LoggedClocks } from "./logged-clocks.ts"
import type { NameEncoding } from "./name-encoding.ts"
import type { DeadlockFree, GraphProperty, StateProperty, StepProperty } from "./property.ts"
import type { Numbers } from "./renumbering.ts"
import type { Initial, Plain, Variables } from "./variable.ts"

/** Something that a model should do in some behaviour. */
export interface Milestone {
  /** Its name, which the update of a step that reaches it contains. */
  readonly name: string
  /** What a report says if no behaviour does it. */
  readonly otherwise: string
  /** The action or milestone without which it cannot be reached. */
  readonly needs?: string
}

/** Every behaviour of the model is, seen through the mapping, one of a more abstract model. */
export interface Refines {
  readonly kind: "refines"
  readonly about: "behaviours"
  readonly sought: "counterexample"
  readonly abstract: Model<any>
  /** One function per variable of the abstract model. */
  readonly mapping: {
    /** The value of the abstract variable in a state of the model. */
    readonly [variable: string]: (state: AnyState) => unknown
  }
  /** Whether fair behaviours are fair to the abstract actions too, and do in the end what must happen there. */
  readonly liveness?: boolean
}

/**
 * A check of another model on which a verdict rests, such as the refinement that lets a specification replace a part.
 * `check` runs it before it reports `holds`.
 */
export interface Obligation {
  /** The model whose properties must all hold. */
  readonly model: Model<any>
  /** Where those come from, for the report: a suite and its configuration. */
  readonly source: string
  /** The remark that reports contain until the obligation is discharged, and the one that replaces it then. */
  readonly assumed: string
  readonly checked: string
}

/** Something that a verdict takes for granted. Every report lists those of its model. */
export interface Assumption {
  /**
   * - `fairness`: which infinite behaviours count; only liveness and deadlock freedom depend on it;
   * - `guard`: steps that were ruled out, such as premature timeouts;
   * - `view`: which states count as one;
   * - `constraint`: which states are explored;
   * - `bound`: the network, the fault budgets, the failure detector and the clock of a system.
   */
  readonly kind: "fairness" | "guard" | "view" | "constraint" | "bound"
  readonly description: string
}

/** Any property. */
export type Property = StateProperty | StepProperty | DeadlockFree | Refines | Liveness | GraphProperty

/** The properties of a model, by name. */
export type Properties = { readonly [name: string]: Property }

/** A model with the variables `V`, whose actions have the arguments `A`, by name. Made by {@link Language.model}. */
export interface Model<V extends Variables, A = any> {
  readonly [ModelTypeId]: true
  readonly name: string
  readonly variables: V
  /** The initial states; there may be several. */
  readonly initial: ReadonlyArray<Initial<V>>
  readonly actions: { readonly [name in keyof A]: Action<V, A[name]> }
  readonly properties: Properties
  /** What some behaviour should do; none unless given. */
  readonly milestones?: ReadonlyArray<Milestone>
  /** What a report says if some behaviour does it: an update of a step that does contains this sentence, as if it were a milestone. */
  readonly remarks?: ReadonlyArray<string>
  /**
   * Checks of other models on which its verdict rests: see {@link standsFor}.
   *
   * @internal
   */
  readonly obligations?: ReadonlyArray<Obligation>
  /**
   * Which states are explored further; all unless given. A state in which it is false is *outside*: it is counted, and what is
   * claimed of states and of steps to them is checked there, but no step out of it is taken.
   */
  readonly constraint?: (state: AnyState) => boolean
  /**
   * Whether something follows on a state that is explored no further, such as a timer that is due after the horizon of a clock: then no
   * behaviour ends there.
   */
  readonly goesOn?: (state: AnyState) => boolean
  /** Which bound of the model alone ends a behaviour in a state, if one does: `the horizon of the clock`, or a budget. What must happen in the end is left open there. */
  readonly boundOf?: (state: AnyState) => string | undefined
  /**
   * What is taken for granted where something must happen in the end: that no `fault` happens again and again, and perhaps more. In the words of a
   * report. See {@link faultsEnd}.
   */
  readonly assumes?: string
  /** Assumptions that are built into its actions, such as guards and fault budgets. Reports list them. */
  readonly assumptions?: ReadonlyArray<Assumption>
  /**
   * The fairness of a system, given the model as it is checked: its actions may have been replaced.
   *
   * @internal
   */
  readonly fairnessRules?: (model: Model<any>) => FairnessRules
  /**
   * What timing assumptions need to know of a system: the names of its timers, and whether some message can be
   * delivered in a state. The latter is absent with a clock, and with unbounded duplication.
   *
   * @internal
   */
  readonly timing?: { readonly timers: ReadonlyArray<string>; readonly canDeliver?: (state: AnyState) => boolean }
  /** The names of the processes, where it is a system that compiles into the model. */
  readonly processes?: ReadonlyArray<string>
  /** Of a system: the functions that its actions call, by name. A checkpoint is rejected if their source text differs. */
  readonly handlers?: { readonly [name: string]: Function }
  /** The lists of names that it treats alike: see {@link symmetric}. */
  readonly symmetric?: ReadonlyArray<ReadonlyArray<string>>
  /** The same of processes of a system: these count only where a check is told so, by `symmetry: true`. */
  readonly alike?: ReadonlyArray<ReadonlyArray<string>>
  /**
   * Where its representation of states singles out one of those names.
   *
   * @internal
   */
  readonly nameEncoding?: NameEncoding
  /** What matters of numbers that grow: see {@link view}. All does, unless given. */
  readonly numbers?: Numbers
  /** The same model of a system whose time-outs are too early while a message can arrive. See {@link eventuallySynchronous}. */
  readonly patient?: () => Model<any>
  /**
   * The same model of a system with clocks, for a trace that tells what these have shown; its `clocks` say how they may run. Whoever has changed the `actions` of a
   * model has made another one, of which there is none.
   */
  readonly withLoggedClocks?: (actions: Model<any>["actions"]) => Model<any> | undefined
  readonly clocks?: LoggedClocks
  /** The same model for other properties, where these decide what its states must remember. */
  readonly withProperties?: (properties: Properties) => Model<any>
}

/** The states of a model as plain data, as traces show them. */
export type PlainStateOf<M> = M extends Model<infer V, any> ? Plain<V> : never

/**
 * Whether a value is a {@link Model}, made by this copy of the library or by another.
 *
 * @example
 * ```ts
 * import { isModel } from "touchstone"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * isModel(Consensus({ values: 3 })) // => true
 * isModel({ name: "Consensus" }) // => false
 * ```
 */
export const isModel = (value: unknown): value is Model<any> =>
  typeof value === "object" && value !== null && ModelTypeId in value
