/**
 * The behaviour that another one becomes once names are given out anew.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { Permutation, SymmetricNames } from "../state/symmetric-names.ts"
import { CompiledModel, type CompiledStep } from "../step/compiled-model.ts"
import { Facts } from "./fact-permutation.ts"

/**
 * Takes the same steps with other names. The model itself says where they lead, and a search that is under way is not disturbed.
 *
 * @param initial - which initial state the behaviour begins with.
 */
export const renamedTrace = (
  model: Model<any>,
  names: SymmetricNames,
  to: Permutation,
  initial: number,
  { steps }: Trace,
): Trace => {
  const compiled = new CompiledModel(model)
  const facts = new Facts(compiled.layout, names)
  const given = compiled.initial(initial)
  const start = compiled.written(
    new Int32Array(0),
    [...given].flatMap((number, field) => [facts.field(field, to), facts.number(field, number, to)]),
  )
  const taken: Array<CompiledStep> = []
  for (const step of steps.slice(1)) {
    const action = names.permuted(step.action, to, "") as string
    const parameters = names.permutedArguments(step.parameters, to)
    const state = compiled.step(taken.at(-1)?.state ?? start, action, parameters)
    if (state === undefined) throw new Error(`a mistake of Touchstone: ${action} is not enabled for other names`)
    taken.push({ action, parameters, state })
  }
  return compiled.trace(start, taken)
}
