/**
 * Evaluates a model's properties in one state, and on the step that led to it.
 *
 * It uses the same predicates as the search, so the two cannot disagree.
 *
 * @module
 */
import type { Refines } from "../../src/model/model.ts"
import { underView } from "../../src/model/numbers.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { type Predicate, Predicates } from "../engine/check/predicates.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../engine/step/compiled-model.ts"
import { seenThrough } from "../engine/step/evaluator.ts"
import { kindOf } from "../engine/step/step-kind.ts"

/** A state, and what surrounds it. */
export interface Moment {
  readonly state: CompiledState
  /** The state before it; an initial state has none. */
  readonly before?: CompiledState | undefined
  /** The steps that can be taken from there. */
  readonly next: ReadonlyArray<CompiledStep>
}

/** A property that a state decides: one that is false there or, of kind `reachable`, true. */
export interface Decided {
  readonly property: string
  readonly parameters: { readonly [name: string]: unknown }
}

/** Whether the more abstract model of a refinement can go along. */
type Follows = (compiled: CompiledModel, moment: Moment) => boolean

const following = (model: CompiledModel["model"], refines: Refines): Follows => {
  const seen = seenThrough(model, refines)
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

/** The claims of one model. */
export class Claims {
  readonly #compiled: CompiledModel
  readonly #predicates: Predicates
  readonly #refinements: ReadonlyArray<readonly [property: string, follows: Follows]>

  /** @throws a ModelError. */
  constructor(compiled: CompiledModel) {
    this.#compiled = compiled
    const { model, transitions } = compiled
    this.#predicates = new Predicates(transitions, underView(model))
    this.#refinements = Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "behaviours" ? [[name, following(model, property)] as const] : []
    )
  }

  /** Whether the search goes on from a state. */
  isWithin(state: CompiledState): boolean {
    return this.#predicates.isWithin(this.#compiled.pack(state), 0)
  }

  /**
   * The properties that this state decides, or the step that led to it, each once.
   *
   * @throws a ModelError.
   */
  decided(moment: Moment): ReadonlyArray<Decided> {
    const { before, next, state } = moment
    const { transitions: { questions } } = this.#compiled
    // Behind the first one nothing is new, so no vector moves.
    this.#compiled.pack(state)
    const was = before && this.#compiled.pack(before).slice()
    const is = this.#compiled.pack(state).slice()
    const here = this.#compiled.fingerprint(state)
    const kinds = next.reduce(
      (all, step) => all | kindOf(this.#compiled.fingerprint(step.state) !== here, step.isFault === true),
      0,
    )
    const isDecided = ({ decisive, question }: Predicate): boolean => questions.answer(question, is, 0) === decisive
    // Of a step that changes nothing, nothing is claimed.
    const isStep = before !== undefined && this.#compiled.fingerprint(before) !== here
    const predicates = [
      ...this.#predicates.states.filter(isDecided),
      ...this.#predicates.steps.filter(({ decisive, question }) =>
        was !== undefined && isStep && questions.answerStep(question, was, 0, is, 0) === decisive
      ),
      ...this.#predicates.ends.filter((end) => (kinds & end.waysOut) === 0 && isDecided(end)),
    ]
    const found = [
      ...predicates.map(({ parameters, property }): Decided => ({ property, parameters })),
      ...this.#refinements.filter(([, follows]) => !follows(this.#compiled, moment))
        .map(([property]): Decided => ({ property, parameters: {} })),
    ]
    return found.filter(({ property }, index) => found.findIndex((other) => other.property === property) === index)
  }
}
