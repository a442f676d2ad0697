/**
 * Properties: what must hold of a model.
 *
 * | kind | holds exactly if |
 * |---|---|
 * | `always` | the predicate is true in every reachable state, for all arguments |
 * | `step` | the predicate is true of every step from a reachable state that changes something, for all arguments |
 * | `reachable` | the predicate is true in some reachable state, for some arguments |
 * | `deadlockFree` | in every reachable state some step that is no fault changes something, or the state may be final |
 * | `refines` | the mapping takes initial states to initial states, and every step to a step or to a stutter |
 * | `eventually`, `leadsTo`, `infinitelyOften`, `eventuallyAlways` | every fair behaviour does it: see {@link Liveness} |
 *
 * A property says itself what it is *about*, and what decides it. The checker needs to know no more, so a kind of one's own is an object of
 * this form: see {@link StateProperty}, {@link StepProperty} and {@link GraphProperty}.
 *
 * @module
 */
import type { AnyState, DependentParameters } from "./action.ts"

/** What decides a property: a case in which its predicate is false, or one in which it is true. */
export type Sought = "counterexample" | "example"

/** A predicate on states. */
export interface StateProperty {
  /** The word for it in reports. */
  readonly kind: string
  readonly about: "states"
  readonly sought: Sought
  readonly parameters: DependentParameters
  /** What is asked of a state, for these arguments. */
  readonly holds: (state: AnyState, args: any) => boolean
}

/** A predicate on the steps that change something. */
export interface StepProperty {
  /** The word for it in reports. */
  readonly kind: string
  readonly about: "steps"
  readonly sought: Sought
  readonly parameters: DependentParameters
  /** What is asked of a step from one state to the other, for these arguments. */
  readonly holds: (before: AnyState, after: AnyState, args: any) => boolean
}

/** An invariant. */
export interface Always extends StateProperty {
  readonly kind: "always"
  readonly sought: "counterexample"
}

/** A predicate on pairs of states. */
export interface Step extends StepProperty {
  readonly kind: "step"
  readonly sought: "counterexample"
}

/** A state that must be reachable. */
export interface Reachable extends StateProperty {
  readonly kind: "reachable"
  readonly sought: "example"
}

/** What `deadlockFree` says of a state in which only steps that change nothing can be taken: that it is stuck, or that it is allowed. */
export type Stutters = "stuck" | "allowed"

/**
 * What `deadlockFree` says of a state in which nothing changes any more unless something goes wrong: that it is stuck, or that it is
 * allowed.
 */
export type FaultsOnly = "stuck" | "allowed"

/** No reachable state in which nothing can change any more unless something goes wrong, apart from those that may be final. */
export interface DeadlockFree {
  readonly kind: "deadlockFree"
  readonly about: "ends"
  readonly sought: "counterexample"
  readonly stutters: Stutters
  /** `stuck` unless given. */
  readonly faults?: FaultsOnly
  /** Whether a state may be the last of a behaviour. */
  readonly mayEnd: (state: AnyState) => boolean
}

/**
 * Who follows an exploration, for a {@link GraphProperty}. States are numbered from 0, in the order in which they are found.
 */
export interface Follower {
  /** A state was found, of which this is true. */
  readonly state: (state: number, labels: ReadonlyArray<boolean>) => void
  /**
   * A step leads from one state to another, or to the same. Both have been found. Whether it is a fault says whether it may happen and need
   * not: what is to happen in the end must not rest on it.
   */
  readonly step: (
    from: number,
    to: number,
    action: string,
    parameters: { readonly [name: string]: unknown },
    isFault?: boolean,
  ) => void
  /** All steps out of a state are told. Of a state outside of the model's constraint, it is not known what follows: it is never expanded. */
  readonly expanded: (state: number) => void
  /** Called when everything is explored: the state to which a counterexample leads, if there is one. */
  readonly violatedIn: () => number | undefined
}

/**
 * A property of the whole state graph, for what no state and no step shows alone, such as what stays possible. It is decided only by a
 * search that explores everything; walks say nothing of it.
 *
 * @example From every state the light can be switched on again, whatever happened.
 * ```ts
 * import { type Follower, type GraphProperty, variables } from "touchstone"
 * import { check } from "touchstone"
 * import { Effect } from "effect"
 *
 * const { action, model } = variables({ light: ["on", "off", "broken"] })
 *
 * const canShine = (): Follower => {
 *   const shining = new Set<number>()
 *   const into = new Map<number, Array<number>>()
 *   let found = 0
 *   return {
 *     state: (state, [isOn]) => {
 *       found++
 *       if (isOn) shining.add(state)
 *     },
 *     step: (from, to) => into.set(to, [...into.get(to) ?? [], from]),
 *     expanded: () => {},
 *     violatedIn: () => {
 *       for (const state of shining) into.get(state)?.forEach((before) => shining.add(before))
 *       return Array.from({ length: found }, (_, state) => state).find((state) => !shining.has(state))
 *     },
 *   }
 * }
 * const canShineAgain: GraphProperty = {
 *   kind: "staysPossible",
 *   about: "graph",
 *   sought: "counterexample",
 *   labels: [(s) => s.light === "on"],
 *   follow: canShine,
 * }
 *
 * const lamp = model({
 *   name: "lamp",
 *   initial: { light: "off" },
 *   actions: {
 *     switch: action((s) => s.light !== "broken" && { light: s.light === "on" ? "off" : "on" }),
 *     fall: action(() => ({ light: "broken" })),
 *   },
 *   properties: { canShineAgain },
 * })
 * const { properties } = await Effect.runPromise(check(lamp))
 * properties[0]?.trace?.steps.map(({ action }) => action) // => [null, "fall"]
 * ```
 */
export interface GraphProperty {
  /** The word for it in reports. */
  readonly kind: string
  readonly about: "graph"
  readonly sought: "counterexample"
  /** Predicates whose answers the follower is told for every state. */
  readonly labels: ReadonlyArray<(state: AnyState) => boolean>
  /** Begins to follow an exploration. */
  readonly follow: () => Follower
}

/** Where the function of an {@link implies} keeps its left side, so that a check can tell whether that was ever true. */
export const PREMISE: unique symbol = Symbol.for("touchstone/premise")

/**
 * An implication, for properties: where the left side is true, the right one must be. Of a state (or a step, and arguments) in
 * which the left side is false it says nothing, so a report warns if it was never true.
 *
 * @typeParam F - the function of a property.
 *
 * @example
 * ```ts
 * import { implies, variables } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { always } = variables({ on: Schema.Boolean, level: Schema.Literals([0, 1, 2]) })
 * const bright = always(implies((s) => s.on, (s) => s.level > 0))
 * bright.holds({ on: true, level: 0 }, {}) // => false
 * bright.holds({ on: false, level: 0 }, {}) // => true
 * ```
 */
export const implies = <F extends (...asked: any) => boolean>(left: NoInfer<F>, right: NoInfer<F>): F => {
  const holds = (...asked: ReadonlyArray<unknown>): boolean => {
    // What is no boolean is given as it is, for whoever asks refuses it.
    const premise: unknown = left(...asked)
    return premise === false || (premise === true ? right(...asked) : premise as boolean)
  }
  // A checkpoint compares the source text of both sides.
  return Object.assign(holds, { [PREMISE]: left, conclusion: right }) as Function as F
}
