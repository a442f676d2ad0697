/**
 * What a decider is. `plan.ts` lists them all.
 *
 * @module
 */
import type { Transitions } from "../../../../src/history/transitions.ts"
import type { Consistency, Criterion, JudgedObject, Threads } from "../consistency.ts"
import type { Listing } from "./program-order.ts"
import type { ZoneVerdict } from "./zones.ts"

/** Where a decider applies, and which verdicts it can give. It may always give none. */
export interface Scope {
  readonly levels: ReadonlyArray<Consistency>
  readonly objects: (object: JudgedObject) => boolean
  readonly can: "confirm" | "refute" | "both"
  /** Whether it leaves a few operations to the general search, which decides them immediately and explains them better. */
  readonly skipsFew?: true
}

/** The models that ignore real time, and respect the program order of all processes. */
export const PROGRAM_ORDER: ReadonlyArray<Consistency> = ["sequential", "causal"]

/** The scope of a decider that needs nothing of its object. */
export const anyObject = (): boolean => true

/** Whether a decider applies under a criterion. */
export const appliesTo = ({ levels, objects }: Scope, { consistency, object }: Criterion): boolean =>
  levels.includes(consistency) && objects(object)

/** Some operations, with the results that count. */
export interface View {
  readonly criterion: Criterion
  readonly threads: Threads
  /** The object's table, which the views of one check share. */
  readonly transitions: Transitions
  /** Whether the limits allow more work. */
  readonly mayContinue: () => boolean
  /** The orders in which the history may be listed. */
  readonly listings: () => ReadonlyArray<Listing>
}

/** A decider that needs only a view. It therefore also serves to shrink a violation, and to check a window. */
export interface FastPath extends Scope {
  /** A valid order or the conflicting operations, as indices into the view. */
  readonly check: (view: View) => ZoneVerdict | undefined
}
