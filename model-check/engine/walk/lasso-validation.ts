/**
 * Decides whether a lasso is fair, and which liveness property it violates. It applies the definitions state by state.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Liveness } from "../../../src/model/properties/liveness.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { fairSteps } from "../liveness/fair-steps.ts"
import { Obligations } from "../liveness/obligations.ts"
import { bind } from "../step/bindings.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { abstractionOf, type Evaluate, evaluator } from "../step/evaluator.ts"
import type { Bound } from "../step/parameter-domain.ts"
import type { Violation } from "./walk.ts"

/** The verdict on a lasso. */
export interface LassoVerdict {
  readonly violation: Violation | undefined
  /** If the lasso cannot repeat forever: the reason, and the index of the trace step that shows it. */
  readonly difference: { readonly step: number; readonly reason: string } | undefined
}

/** Replays a trace on the compiled model, and returns its states. */
const compiledStates = (compiled: CompiledModel, { steps }: Trace): ReadonlyArray<CompiledState> => {
  const [first, ...others] = steps
  const start = compiled.model.initial.map((_, index) => compiled.initial(index))
    .find((state) => isSameValue(compiled.plain(state), first?.state)) as CompiledState
  const states = [start]
  for (const { action, parameters } of others) {
    states.push(compiled.step(states.at(-1) as CompiledState, String(action), parameters) as CompiledState)
  }
  return states
}

/**
 * Explains why a cycle cannot repeat forever, or returns `undefined` if it can. Either the cycle never fulfils some
 * fairness obligation, or one of its steps cannot recur.
 *
 * Several steps may lead from one state of the cycle to the next. A behaviour can alternate between them, and can
 * insert any self-loop. So all these steps count as taken, not only those in the trace.
 */
const unfairness = (compiled: CompiledModel, cycle: ReadonlyArray<CompiledState>): string | undefined => {
  const obligations = new Obligations(compiled.model, compiled.transitions)
  const effectOf = ({ effect }: { readonly effect: number }) => obligations.effects[effect]
  const states = cycle.map((state, index) => {
    const [here, next] = [state, cycle[(index + 1) % cycle.length]].map((one) => compiled.fingerprint(one))
    const { enables, steps } = fairSteps(compiled, obligations, state)
    return {
      enables,
      onward: here === next ? [] : steps.filter(({ to }) => to === next),
      usable: steps.filter(({ to }) => to === next || to === here),
    }
  })
  // Find the steps that can recur forever. Some steps can recur only if certain fairness obligations, their `needs`,
  // are fulfilled infinitely often. So drop each step whose `needs` the remaining steps do not fulfil, and repeat until
  // nothing changes.
  let recurring = states.flatMap(({ usable }) => usable).filter((step) => effectOf(step).mayRecur)
  let fulfilled = new Set<number>()
  for (let before = -1; before !== recurring.length;) {
    before = recurring.length
    const among = fulfilled = new Set(recurring.flatMap(({ effect }) => [...obligations.fulfilledBy(effect).keys()]))
    recurring = recurring.filter((step) => effectOf(step).needs.every((needed) => among.has(needed)))
  }
  const unfulfilled = obligations.all.find(({ strength }, number) => {
    const enabledIn = states.filter(({ enables }) => enables.has(number)).length
    return !fulfilled.has(number) && enabledIn >= (strength === "strong" ? 1 : cycle.length)
  })
  if (unfulfilled?.actions !== undefined) {
    return `the group ${unfulfilled.action} is fair and none of its actions is taken`
  }
  if (unfulfilled !== undefined) return `${unfulfilled.action} is fair and is never taken`
  const [blocked] = states.find(({ onward }) => !onward.some((step) => recurring.includes(step)) && onward.length > 0)
    ?.onward ?? []
  if (blocked === undefined) return undefined
  const action = compiled.transitions.instances[effectOf(blocked).instance]?.call.callee.name
  return effectOf(blocked).mayRecur
    ? `${action} cannot be repeated forever there`
    : `${action} is a fault, and faults end`
}

/** Whether a lasso violates a liveness property. The lasso's cycle is `states.slice(loop)`. */
const isViolated = (
  { after, holds, kind }: Liveness,
  is: (predicate: Liveness["holds"], state: PlainState) => boolean,
  states: ReadonlyArray<PlainState>,
  loop: number,
): boolean => {
  const cycle = states.slice(loop)
  const never = (of: ReadonlyArray<PlainState>) => !of.some((state) => is(holds, state))
  switch (kind) {
    case "eventually":
      return never(states)
    case "infinitelyOften":
      return never(cycle)
    case "eventuallyAlways":
      return cycle.some((state) => !is(holds, state))
    case "leadsToAlways":
      return states.some((state) => is(after as Liveness["holds"], state)) && cycle.some((state) => !is(holds, state))
    case "leadsTo":
      return states.some((state, index) =>
        is(after as Liveness["holds"], state) && never(states.slice(Math.min(index, loop)))
      )
  }
}

/** Returns the first liveness property that a lasso violates. The lasso's cycle is `states.slice(loop)`. */
export const livenessViolation = (
  model: AnyModel,
  { layout }: CompiledModel,
  states: ReadonlyArray<PlainState>,
  loop: number,
): Violation | undefined => {
  const evaluate: Evaluate = evaluator(model)
  for (const [property, definition] of Object.entries(model.properties)) {
    if (definition.about !== "cycles") continue
    const broken: Array<Bound> = []
    bind(layout, `property ${property}`, definition.parameters, (parameters) => {
      const is = (predicate: Liveness["holds"], state: PlainState) =>
        evaluate(state, property, (s) => predicate(s, parameters))
      if (isViolated(definition, is, states, loop)) broken.push(parameters)
    })
    const [parameters] = broken
    if (parameters !== undefined) return { property, kind: definition.kind, parameters }
  }
  return undefined
}

/**
 * Checks whether a lasso can repeat forever, and whether it then violates a liveness property.
 *
 * @param trace - a behaviour of the model, with its `loop`.
 * @throws a ModelError.
 */
export const validateLasso = (model: AnyModel, trace: Trace): LassoVerdict => {
  const { loop = 0, steps } = trace
  const compiled = new CompiledModel(model)
  const states = compiledStates(compiled, trace)
  const last = states.length - 1
  const differs = (reason: string): LassoVerdict => ({ violation: undefined, difference: { step: last, reason } })
  if (
    loop > last ||
    compiled.fingerprint(states[loop]) !== compiled.fingerprint(states[last])
  ) {
    return differs(`it does not lead back to step ${loop}`)
  }
  const evaluate: Evaluate = evaluator(model)
  const boundOf = (s: AnyState) => model.boundOf?.(s) ?? (model.goesOn?.(s) === true ? "a bound" : undefined)
  const bounds = steps.slice(loop).map(({ state }) => evaluate(state, "the bounds of the model", boundOf))
  const unfair = bounds.every((bound) => bound !== undefined)
    ? `only ${bounds[0]} ends it there`
    : unfairness(compiled, loop === last ? states.slice(last) : states.slice(loop, last))
  if (unfair !== undefined) {
    return differs(`it cannot repeat forever, because ${unfair}`)
  }
  const plain = steps.map(({ state }) => state)
  const violation = livenessViolation(model, compiled, plain, loop)
  if (violation !== undefined) return { violation, difference: undefined }
  for (const [property, refines] of Object.entries(model.properties)) {
    if (refines.about !== "behaviours" || refines.liveness !== true) continue
    const abstract = new CompiledModel(refines.abstract)
    const seen = plain.map(abstractionOf(model, refines))
    const cycle = seen.slice(loop, loop === last ? undefined : last).map((state) => abstract.state(state))
    const isSatisfied = unfairness(abstract, cycle) === undefined &&
      livenessViolation(refines.abstract, abstract, seen, loop) === undefined
    if (!isSatisfied) return { violation: { property, kind: refines.kind, parameters: {} }, difference: undefined }
  }
  return { violation: undefined, difference: undefined }
}
