/**
 * The types that describe a walk, which is a single behaviour of a model, and its results.
 *
 * @module
 */
import type { AnyModel, Property } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"

/**
 * A property that a walk violates.
 *
 * @category Fuzzing
 */
export interface Violation {
  readonly property: string
  readonly kind: Property["kind"]
  /** The arguments for which the property is violated. */
  readonly parameters: { readonly [name: string]: unknown }
}

/**
 * One behaviour of a model, with the verdicts of the properties on it.
 *
 * @category Fuzzing
 */
export interface Walk {
  /** The number of steps taken. */
  readonly length: number
  /** The first violation; the walk ends with it. */
  readonly violation: Violation | undefined
  /** The properties of kind `reachable` that some state of the walk satisfies. */
  readonly reached: ReadonlySet<string>
  /** The states and steps of the walk, computed on demand. */
  readonly trace: Trace
}

/** The path of a walk: the index of its initial state, and the IDs of its action instances. */
export interface WalkPath {
  readonly start: number
  readonly taken: ReadonlyArray<number>
}

/** Whether a finite path can decide a property. Liveness needs a lasso (`lasso-finder.ts`). */
export const isDecidedByWalks = ({ about }: Property): boolean => about !== "graph" && about !== "cycles"

/** Whether a model has a deadlock or liveness property. Their violations show in the fair suffix of a walk. */
export const isAboutProgress = ({ properties }: AnyModel): boolean =>
  Object.values(properties).some(({ about }) => about === "ends" || about === "cycles")
