/**
 * Confirms an error that a reduced search has met, perhaps in a state that cannot occur.
 *
 * The unreduced model is searched from its initial states, but only along the error's trace. So an error of that search
 * is real, whatever the reductions have done, and it has the message and the kind of trace that a plain check gives.
 *
 * @module
 */
import { isModelError, type ModelError } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import { systemPartsOf } from "../../src/model/system-parts.ts"
import type { Trace } from "../../src/model/trace.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { ExplicitSearch } from "../engine/explore/explicit-search.ts"
import type { Guide } from "../engine/explore/parts.ts"
import type { SearchOptions } from "../engine/explore/search-options.ts"
import { Concretization, type Goal } from "../engine/reduce/dead-messages/concretization.ts"

/** The model error that `work` throws, if any. */
const errorIn = (work: () => unknown): ModelError | undefined => {
  try {
    work()
    return undefined
  } catch (error) {
    if (isModelError(error)) return error
    throw error
  }
}

/** A dead message may block the delivery that fails, so the trace continues until some action does fail. */
const hasFailingAction: Goal = (_, enabledKinds) => errorIn(enabledKinds) !== undefined

/** Puts the dead messages back into a trace. Returns the trace as it is if that fails, or if it cannot lack any. */
const withDeadMessages = (model: AnyModel, trace: Trace, goal: Goal): Trace => {
  const messaging = systemPartsOf(model).messaging?.(model)
  if (typeof messaging !== "object") return trace
  // A decoupled search does not pay for crashes from the budget.
  const { budget } = messaging.coupling === undefined ? messaging.ownership([]) : {}
  const frozen = budget === undefined ? messaging.frozen : [...messaging.frozen, budget]
  try {
    return new Concretization(model, { ...messaging, frozen }).of(trace, goal, false) ?? trace
  } catch (error) {
    if (isModelError(error)) return trace
    throw error
  }
}

/** A search of a model that expands only the states of a trace. */
export const searchAlong = (model: AnyModel, { steps }: Trace, options: SearchOptions): ExplicitSearch => {
  const guide: Guide = (layout, words, base) => {
    const found = layout.plain(words, base)
    return steps.some(({ state }) => isSameValue(state, found))
  }
  return new ExplicitSearch(model, { ...options, symmetry: false }, { guide, kernel: Infinity })
}

/** The same kind of error in the unreduced model, if the trace of `suspect` leads to one. */
export const confirmedError = (model: AnyModel, suspect: ModelError): ModelError | undefined => {
  const reduced = "trace" in suspect ? suspect.trace : undefined
  if (reduced === undefined || reduced.steps.length === 0) return undefined
  const isInAction = "asked" in suspect && suspect.asked?.kind === "action"
  const trace = withDeadMessages(model, reduced, isInAction ? hasFailingAction : () => true)
  const error = errorIn(() => {
    const search = searchAlong(model, trace, { keepGoing: true })
    while (!search.run(Infinity));
  })
  return error?._tag === suspect._tag ? error : undefined
}
