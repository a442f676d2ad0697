/**
 * Evaluates a model's properties in one state, and on the step that led to it.
 *
 * It uses the same predicates as the search, so the two cannot disagree.
 *
 * @module
 */
import type { Refines } from "../../src/model/model.ts"
import { underView } from "../../src/model/reduction/view-trials.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { type Predicate, Predicates } from "../engine/check/predicates.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../engine/step/compiled-model.ts"
import { abstractionOf } from "../engine/step/evaluator.ts"
import { kindOf } from "../engine/step/step-kind.ts"

/** A state with its predecessor and enabled steps. */
export interface StateContext {
  readonly state: CompiledState
  /** The previous state; absent for an initial state. */
  readonly before?: CompiledState | undefined
  /** The enabled steps. */
  readonly next: ReadonlyArray<CompiledStep>
}

/** A property that a state decides: one that is false there or, of kind `reachable`, true. */
export interface Decided {
  readonly property: string
  readonly parameters: { readonly [name: string]: unknown }
}

/** Whether the abstract model of a refinement allows this initial state or step. */
type RefinementCheck = (compiled: CompiledModel, context: StateContext) => boolean

const refinementCheck = (model: CompiledModel["model"], refines: Refines): RefinementCheck => {
  const seen = abstractionOf(model, refines)
  const abstract = new CompiledModel(refines.abstract)
  const fingerprint = (state: PlainState) => abstract.fingerprint(abstract.state(state))
  const initial = new Set(refines.abstract.initial.map((_, index) => abstract.fingerprint(abstract.initial(index))))
  return (compiled, { before, state }) => {
    const reached = fingerprint(seen(compiled.plain(state)))
    if (before === undefined) return initial.has(reached)
    const from = abstract.state(seen(compiled.plain(before)))
    return abstract.fingerprint(from) === reached ||
      abstract.enabled(from).some((step) => abstract.fingerprint(step.state) === reached)
  }
}

/** Evaluates the properties of one model. */
export class PropertyEvaluator {
  readonly #compiled: CompiledModel
  readonly #predicates: Predicates
  readonly #refinements: ReadonlyArray<readonly [property: string, follows: RefinementCheck]>

  /** @throws a ModelError. */
  constructor(compiled: CompiledModel) {
    this.#compiled = compiled
    const { model, transitions } = compiled
    this.#predicates = new Predicates(transitions, underView(model))
    this.#refinements = Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "behaviours" ? [[name, refinementCheck(model, property)] as const] : []
    )
  }

  /** Whether a state satisfies the model's constraint. */
  isWithin(state: CompiledState): boolean {
    return this.#predicates.isWithin(this.#compiled.pack(state), 0)
  }

  /**
   * The properties decided by this state or by the step that led to it, without duplicates.
   *
   * @throws a ModelError.
   */
  decided(context: StateContext): ReadonlyArray<Decided> {
    const { before, next, state } = context
    const { transitions: { calls } } = this.#compiled
    // Packing a new value may change the layout. Pack `state` first, so that both vectors below share one layout.
    this.#compiled.pack(state)
    const was = before && this.#compiled.pack(before).slice()
    const is = this.#compiled.pack(state).slice()
    const here = this.#compiled.fingerprint(state)
    const kinds = next.reduce(
      (all, step) => all | kindOf(this.#compiled.fingerprint(step.state) !== here, step.isFault === true),
      0,
    )
    const isDecided = ({ decidingResult, call }: Predicate): boolean => calls.evaluate(call, is, 0) === decidingResult
    // Step properties do not apply to stuttering steps.
    const isStep = before !== undefined && this.#compiled.fingerprint(before) !== here
    const predicates = [
      ...this.#predicates.states.filter(isDecided),
      ...this.#predicates.steps.filter(({ decidingResult, call }) =>
        was !== undefined && isStep && calls.evaluateStep(call, was, 0, is, 0) === decidingResult
      ),
      ...this.#predicates.ends.filter((end) => (kinds & end.progressKinds) === 0 && isDecided(end)),
    ]
    const found = [
      ...predicates.map(({ parameters, property }): Decided => ({ property, parameters })),
      ...this.#refinements.filter(([, follows]) => !follows(this.#compiled, context))
        .map(([property]): Decided => ({ property, parameters: {} })),
    ]
    return found.filter(({ property }, index) => found.findIndex((other) => other.property === property) === index)
  }
}
