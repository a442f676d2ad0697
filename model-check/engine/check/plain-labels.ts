/**
 * The state functions of liveness properties, graph properties and refinements, called *labels* here. The search on
 * plain objects (`plain-search.ts`) cannot decide these properties. It only checks that each label gives the same
 * result on plain objects as on interned copies.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel, Refines } from "../../../src/model/model.ts"
import { orderIndependent } from "../../../src/model/reduction/order-independent.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { bind } from "../step/bindings.ts"
import { compile } from "../step/transitions.ts"
import { memoizePredicate } from "./predicates.ts"

/** Creates a call that applies a refinement mapping. The call's result is an ID for the abstract state. */
const mappingCall = (calls: CallCache, name: string, { abstract, mapping }: Refines): MemoizedCall => {
  const target = compile(orderIndependent({ ...abstract, actions: {} }))
  const numbers = new Map<string, number>()
  const fingerprint = new Int32Array(2)
  const callee: ModelCall = { kind: "mapping", name, parameters: {} }
  const map = (): number => {
    const state = Object.fromEntries(Object.entries(mapping).map(([key, of]) => [key, of(calls.recorder.view(0))]))
    target.layout.fingerprint(target.initial({ ...abstract, initial: [state] }, 0), 0, fingerprint)
    const key = fingerprint.join()
    if (!numbers.has(key)) numbers.set(key, numbers.size)
    return numbers.get(key)!
  }
  return calls.add({ callee, steps: false, compute: () => calls.run(callee, map), show: String })
}

/**
 * Creates a memoised call for each label of a model and each binding of its parameters. If a parameter ranges over a
 * set, the returned list grows whenever a new element of that set is discovered.
 */
export const labelsOf = (calls: CallCache, model: AnyModel): ReadonlyArray<MemoizedCall> => {
  const { layout, recorder } = calls
  const labels: Array<MemoizedCall> = []
  const add = (
    callee: ModelCall,
    holds: (state: any, args: any) => unknown,
    elementFields: ReadonlyArray<number> = [],
  ) => {
    const apply = () => holds(recorder.view(0), recorder.argumentsOf(callee.parameters))
    labels.push(memoizePredicate(calls, callee, apply, { elementFields }))
  }
  for (const [name, property] of Object.entries(model.properties)) {
    if (property.about === "behaviours") labels.push(mappingCall(calls, name, property))
    if (property.about === "graph") {
      for (const label of property.labels) add({ kind: "property", name, parameters: {} }, label)
    }
    if (property.about === "cycles") {
      const predicates = property.after === undefined ? [property.holds] : [property.after, property.holds]
      bind(layout, `property ${name}`, property.parameters, (parameters, elementFields) => {
        for (const holds of predicates) add({ kind: "property", name, parameters }, holds, elementFields)
      })
    }
  }
  return labels
}
