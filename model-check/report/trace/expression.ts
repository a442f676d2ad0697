/**
 * Evaluates trace expressions at each step of a trace.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { isView } from "../../../src/model/values/collection-view.ts"
import { evaluator } from "../../engine/step/evaluator.ts"
import type { Expressions } from "../../suite-definition/expressions.ts"

/** Copies a value out of a state view into plain data. */
const detached = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(detached)
  if (isView(value)) return new Set(value as Iterable<unknown>)
  if (Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, detached(part)]))
}

/** The value of an expression in a state, or its error message, so that the rest of the trace can still be shown. */
const valueIn = (
  evaluate: ReturnType<typeof evaluator>,
  state: PlainState,
  [name, of]: [string, Expressions[string]],
) => {
  try {
    return [name, evaluate(state, name, (s) => detached(of(s)))]
  } catch (error) {
    return [name, error instanceof Error ? error.message : String(error)]
  }
}

/**
 * Evaluates expressions in every state of a trace, and stores their values in the `shown` field of each step.
 *
 * @param model - the model that the trace belongs to.
 *
 * @example
 * ```ts
 * import { traceLines, withShown } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * const model = Consensus({ values: 2 })
 * const steps = [{ action: null, parameters: {}, state: { chosen: [] } }]
 * traceLines(model, withShown(model, { steps }, { isChosen: (s) => s.chosen.size > 0 }))
 * // => ["0 initial state", "    chosen = {}", "    » isChosen = false"]
 * ```
 *
 * @category Reports
 */
export const withShown = (model: AnyModel, trace: Trace, expressions: Expressions): Trace => {
  const named = Object.entries(expressions)
  if (named.length === 0) return trace
  const evaluate = evaluator(model)
  return {
    ...trace,
    steps: trace.steps.map((step) => ({
      ...step,
      shown: Object.fromEntries(named.map((expression) => valueIn(evaluate, step.state, expression))),
    })),
  }
}
