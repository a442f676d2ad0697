/**
 * Liveness: what must happen in the end.
 *
 * | kind | holds exactly if in every fair behaviour | in TLA+ |
 * |---|---|---|
 * | `eventually(p)` | `p` is true at some time | `<>p` |
 * | `leadsTo(p, q)` | whenever `p` is true, `q` is true then or later | `p ~> q` |
 * | `infinitelyOften(p)` | `p` is true again and again | `[]<>p` |
 * | `eventuallyAlways(p)` | `p` is true from some moment on | `<>[]p` |
 *
 * A behaviour is fair if no action that is `fair` is put off for ever. Every behaviour may stop otherwise: so without fairness, nothing
 * happens in the end.
 *
 * @module
 */
import type { AnyState, Arguments, DependentParameters, ParametersOf } from "./action.ts"
import { isEach, isParameter } from "./definition.ts"
import { InvalidDefinition } from "./errors.ts"
import type { State, Variables } from "./variable.ts"

/** The kinds of liveness. */
export type LivenessKind = "eventually" | "leadsTo" | "infinitelyOften" | "eventuallyAlways"

type Holds = (state: AnyState, args: any) => boolean

/** A claim about behaviours that go on for ever. A counterexample is one that ends in a cycle. */
export interface Liveness {
  readonly kind: LivenessKind
  readonly about: "cycles"
  readonly sought: "counterexample"
  readonly parameters: DependentParameters
  /** What must happen. */
  readonly holds: Holds
  /** Of `leadsTo`: after what. */
  readonly after?: Holds
}

/** Whether a property is judged on fair behaviours: a liveness property, or a refinement that includes liveness. */
export const isLiveness = (property: { readonly about: string; readonly liveness?: boolean }): boolean =>
  property.about === "cycles" || property.liveness === true

type Claim<V extends Variables> = {
  (holds: (state: State<V>) => boolean): Liveness
  <const E, const P extends object>(
    parameters: P & ParametersOf<E>,
    holds: (state: State<V>, args: Arguments<P>) => boolean,
  ): Liveness
}

/** The constructors of liveness properties over the variables `V`. Their parameters range over lists and finite Schemas, not over the members of a set. */
export interface LivenessLanguage<V extends Variables> {
  /** In every fair behaviour the predicate is true at some time, for all arguments. */
  readonly eventually: Claim<V>
  /** Whenever the first predicate is true, the second is true then or later, for all arguments. */
  readonly leadsTo: {
    (after: (state: State<V>) => boolean, holds: (state: State<V>) => boolean): Liveness
    <const E, const P extends object>(
      parameters: P & ParametersOf<E>,
      after: (state: State<V>, args: Arguments<P>) => boolean,
      holds: (state: State<V>, args: Arguments<P>) => boolean,
    ): Liveness
  }
  /** In every fair behaviour the predicate is true again and again, for all arguments. */
  readonly infinitelyOften: Claim<V>
  /** In every fair behaviour the predicate is true from some moment on, for all arguments. */
  readonly eventuallyAlways: Claim<V>
}

/** Those who come and go cannot be followed for ever: what is claimed of them would have to be asked of states in which they are not. */
const refuseEach = (kind: LivenessKind, parameters: DependentParameters): void => {
  const name = Object.keys(parameters).find((name) => isEach(parameters[name]))
  if (name === undefined) return
  throw new InvalidDefinition({
    reason:
      `the parameter ${name} of ${kind}(…) ranges over the members of a set, which come and go; give a list of all values, and ask in the predicate whether one is there`,
  })
}

/** Makes a property of this kind from what a constructor was given. */
const claim = (kind: LivenessKind, given: ReadonlyArray<unknown>): Liveness => {
  const wanted = kind === "leadsTo" ? 2 : 1
  const predicates = given.flatMap((part) => typeof part === "function" ? [part as Holds] : [])
  const [parameters = {}, ...others] = given.filter((part) => typeof part !== "function")
  if (predicates.length !== wanted || others.length > 0 || isParameter(parameters)) {
    const functions = wanted === 1 ? "a function" : "two functions"
    throw new InvalidDefinition({
      reason: `${kind}(…) takes ${functions} of the state, and before that, if it has any, its parameters`,
    })
  }
  refuseEach(kind, parameters as DependentParameters)
  const [first, last] = [predicates[0], predicates.at(-1)] as readonly [Holds, Holds]
  return {
    kind,
    about: "cycles",
    sought: "counterexample",
    parameters: parameters as DependentParameters,
    holds: last,
    ...(kind === "leadsTo" && { after: first }),
  }
}

/** The constructors of liveness properties. */
export const livenessLanguage = <V extends Variables>(): LivenessLanguage<V> => ({
  eventually: (...given: ReadonlyArray<unknown>) => claim("eventually", given),
  leadsTo: (...given: ReadonlyArray<unknown>) => claim("leadsTo", given),
  infinitelyOften: (...given: ReadonlyArray<unknown>) => claim("infinitelyOften", given),
  eventuallyAlways: (...given: ReadonlyArray<unknown>) => claim("eventuallyAlways", given),
})
