/**
 * Fairness rules: assumptions that `fair(action, …)` cannot express, because they depend on the state or relate several
 * actions. A system compiles into such rules.
 *
 * Each {@link Obligation} is a Streett pair. If it is *pending* continuously (weak) or infinitely often (strong),
 * the behaviour must *discharge* it infinitely often. Without rules, an obligation is pending when its action is
 * enabled, and a step of that action discharges it.
 *
 * Rules must be machine closed (Abadi and Lamport, *The existence of refinement mappings*, 1991): every finite
 * behaviour has a fair continuation. Otherwise a property could hold only because no fair behaviour exists.
 *
 * @module
 */
import type { AnyState, Fairness } from "../actions/action.ts"
import type { Update } from "../actions/update.ts"

/** Something that a fair behaviour does not postpone forever. */
export interface Obligation {
  /** The name of an action, or of a fair group. */
  readonly action: string
  /** For a group: its actions. */
  readonly actions?: ReadonlyArray<string>
  /** The arguments that identify it; the action may have more. */
  readonly parameters: { readonly [name: string]: unknown }
  readonly strength: Fairness
}

/** An enabled step. */
export interface EnabledStep {
  readonly action: string
  readonly parameters: { readonly [name: string]: unknown }
  readonly state: AnyState
  readonly update: Update
}

/** The effect of a step on fairness, beyond the obligations of its action. */
export interface StepFairness {
  /** Further obligations that are pending while the step is enabled and that it discharges, unless it is a fault. */
  readonly takes?: ReadonlyArray<Obligation>
  /** Obligations that the step restarts, and thereby discharges: those of the timers that it sets. */
  readonly resets?: ReadonlyArray<Obligation>
  /** The step can happen infinitely often only if these are discharged infinitely often. */
  readonly needs?: ReadonlyArray<Obligation>
  /** Conditions that the step meets for the `needs` of other steps. Reports do not list them. */
  readonly supplies?: ReadonlyArray<Obligation>
  /** Whether the step may happen infinitely often even where faults end, although it is a fault. */
  readonly outlastsFaults?: boolean
}

/**
 * The fairness of a model beyond that declared on its actions. In such a model, a step of a fair action discharges its
 * obligations even if it leaves the state unchanged.
 */
export interface FairnessRules {
  /** The obligations that replace the one that a fair action declares. */
  readonly refine: (declared: Obligation) => ReadonlyArray<Obligation>
  readonly step?: (step: EnabledStep) => StepFairness
  /** Obligations that are pending in a state although their actions are disabled. */
  readonly pending?: (state: AnyState) => ReadonlyArray<Obligation>
  /** The bound that hides some of the behaviours from a state, if there is one. The other behaviours remain valid. */
  readonly hiddenBy?: (state: AnyState) => string | undefined
  /** Why liveness cannot be checked in this model, if so. */
  readonly objection?: string
  /** The rules in words, for reports. */
  readonly descriptions: ReadonlyArray<string>
  /** The actions whose fairness the descriptions cover. */
  readonly described: ReadonlyArray<string>
}
