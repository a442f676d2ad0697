/**
 * Applies a permutation of symmetric names to a trace.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { Permutation, SymmetricNames } from "../state/symmetric-names.ts"
import { CompiledModel, type CompiledStep } from "../step/compiled-model.ts"
import { FactPermutation } from "./fact-permutation.ts"

/**
 * Replays the permuted steps on a freshly compiled model, which leaves a running search undisturbed.
 *
 * @param initial - the index of the trace's initial state.
 */
export const permutedTrace = (
  model: AnyModel,
  names: SymmetricNames,
  permutation: Permutation,
  initial: number,
  { steps }: Trace,
): Trace => {
  const compiled = new CompiledModel(model)
  const facts = new FactPermutation(compiled.layout, names)
  const given = compiled.initial(initial)
  const start = compiled.written(
    new Int32Array(0),
    [...given].flatMap((number, field) => [facts.field(field, permutation), facts.number(field, number, permutation)]),
  )
  const taken: Array<CompiledStep> = []
  for (const step of steps.slice(1)) {
    const action = names.permuted(step.action, permutation, "") as string
    const parameters = names.permutedArguments(step.action as string, step.parameters, permutation)
    const state = compiled.step(taken.at(-1)?.state ?? start, action, parameters)
    if (state === undefined) throw new Error(`internal error: ${action} is not enabled after permuting the names`)
    taken.push({ action, parameters, state })
  }
  return compiled.trace(start, taken)
}
