/**
 * Replays a trace without the model's view, for display.
 *
 * Under a view, each state of a trace is a representative, whose counters are as low as possible. The difference between
 * two such states can be one that no action makes, such as an acceptor lowering its promise. A *concrete* trace takes the
 * same steps with the numbers that the model itself computes.
 *
 * @module
 */
import { isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { withoutView } from "../../../src/model/reduction/counter-abstraction.ts"
import { Scope } from "../../../src/model/reduction/counter-scope.ts"
import { renumbered, type Renumbering, someNumber, withoutNumbers } from "../../../src/model/reduction/renumbering.ts"
import type { PlainState, Trace, TraceStep } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { slots } from "../../../src/model/variables/slot.ts"
import type { FairnessWitness, PropertyResult } from "../../engine/report.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"

/** A trace for display. It cannot be replayed under the view. */
export interface ConcreteTrace extends Trace {
  /** Whether the cycle of a lasso ends with higher counters than it starts with. */
  readonly grows?: boolean
}

type Arguments = TraceStep["parameters"]

/** Names a group of counters that are renumbered together. */
const scaleOf = ({ kind, owner }: Scope): string => `${kind} ${owner}`

/** The distinct counter values of a state by scale, in ascending order. */
const countersIn = (state: PlainState, root: Scope): ReadonlyMap<string, ReadonlyArray<number>> => {
  const counters = new Map<string, Set<number>>()
  renumbered(state, (number, scope) => {
    counters.set(scaleOf(scope), (counters.get(scaleOf(scope)) ?? new Set<number>()).add(number))
    return number
  }, root)
  return new Map(Array.from(counters, ([scale, numbers]) => [scale, [...numbers].toSorted((a, b) => a - b)]))
}

/** The renumbering from a state to its representative. It preserves order, so counters correspond by rank. */
const loweringOf = (concrete: PlainState, representative: PlainState, root: Scope): Renumbering["to"] => {
  const actual = countersIn(concrete, root)
  const lowered = countersIn(representative, root)
  return (number, scope) => {
    const rank = actual.get(scaleOf(scope))?.indexOf(number) ?? -1
    return scope.kind === "nothing" ? 0 : lowered.get(scaleOf(scope))?.[rank] ?? number
  }
}

/**
 * Translates arguments from a representative to its concrete state. Those with counters are members of a set or bag,
 * such as messages in flight. Returns `undefined` if the state has no such member.
 */
const concreteArguments = (
  { numbers = {}, variables }: AnyModel,
  concrete: PlainState,
  representative: PlainState,
  parameters: Arguments,
): Arguments | undefined => {
  const root = new Scope(numbers)
  const lower = loweringOf(concrete, representative, root)
  const members = new Map<string, unknown>()
  for (const { path } of slots(variables).filter(({ kind }) => kind !== "value")) {
    const collection = path.reduce<unknown>((part, key) => (part as PlainState)[key], concrete)
    for (const member of collection as ReadonlyArray<unknown>) {
      members.set(encode(renumbered(member, lower, root.at(path))), member)
    }
  }
  const counting = Object.entries(parameters).filter(([name, value]) => someNumber(value, () => true, root.below(name)))
  return counting.every(([, value]) => members.has(encode(value)))
    ? { ...parameters, ...Object.fromEntries(counting.map(([name, value]) => [name, members.get(encode(value))])) }
    : undefined
}

/**
 * Takes the steps of a trace without the view. Returns `undefined` if one of them does not lead to an equivalent state.
 *
 * @throws a ModelError.
 */
const replayed = (model: AnyModel, { steps }: Trace): ReadonlyArray<TraceStep> | undefined => {
  const root = new Scope(model.numbers ?? {})
  const compiled = new CompiledModel(withoutView(model))
  const keyOf = (state: unknown): string => compiled.fingerprint(compiled.state(state as PlainState))
  const concrete = steps.slice(0, steps.findIndex((step) => step.renumbered))
  for (let at = concrete.length; at < steps.length; at++) {
    const { action, parameters: lowered, state: representative } = steps[at]
    const before = concrete[at - 1].state
    const parameters = concreteArguments(model, before, steps[at - 1].state, lowered) ?? lowered
    const after = compiled.step(compiled.state(before), String(action), parameters)
    if (after === undefined) return undefined
    const state = compiled.plain(after)
    const lower = loweringOf(state, representative, root)
    if (keyOf(renumbered(state, lower, root)) !== keyOf(representative)) return undefined
    concrete.push({ action, parameters, state })
  }
  return concrete
}

/** The concrete form of a trace. If there is none, this is the trace itself, whose renumbered steps are marked. */
export const concreteTrace = (model: AnyModel, trace: Trace): ConcreteTrace => {
  // The values of trace expressions belong to the states in which they were computed.
  if (!trace.steps.slice(1).some((step) => step.renumbered && step.shown === undefined)) return trace
  try {
    const steps = replayed(model, trace)
    if (steps === undefined) return trace
    const { loop } = trace
    return {
      steps,
      ...loop !== undefined && { loop, grows: encode(steps[loop].state) !== encode(steps.at(-1)?.state) },
    }
  } catch (error) {
    // A domain need only hold the lowered numbers.
    if (isModelError(error)) return trace
    throw error
  }
}

/** Omits each action that is never enabled with its lowered numbers, but may be with those of the concrete cycle. */
const withoutAmbiguous = (fairness: ReadonlyArray<FairnessWitness>): ReadonlyArray<FairnessWitness> => {
  const shapeOf = ({ action, parameters }: FairnessWitness): string => encode([action, withoutNumbers(parameters)])
  const enabled = new Set(fairness.filter(({ kept }) => kept !== "never enabled").map(shapeOf))
  return fairness.filter((witness) => witness.kept !== "never enabled" || !enabled.has(shapeOf(witness)))
}

/** A result with its concrete trace, and with that trace's numbers in its arguments and its witnesses of fairness. */
export const concreteResult = <R extends PropertyResult>(model: AnyModel, result: R): R => {
  const { fairness, name, parameters, trace: viewed } = result
  if (viewed === undefined) return result
  const trace = concreteTrace(model, viewed)
  if (trace === viewed) return result
  /** Translates arguments in the first state that has them, from this one on. */
  const translated = (lowered: Arguments, from: number): Arguments =>
    trace.steps.keys().drop(from)
      .map((at) => concreteArguments(model, trace.steps[at].state, viewed.steps[at].state, lowered))
      .find((found) => found !== undefined) ?? lowered
  const decidedAt = trace.loop ?? trace.steps.length - (model.properties[name]?.about === "steps" ? 2 : 1)
  const witnessOf = (witness: FairnessWitness): FairnessWitness => {
    const { kept, parameters, step } = witness
    const from = step === undefined || kept === "disabled" ? decidedAt : step - 1
    return { ...witness, parameters: translated(parameters, from) }
  }
  return {
    ...result,
    trace,
    ...parameters !== undefined && { parameters: translated(parameters, decidedAt) },
    ...fairness !== undefined && { fairness: withoutAmbiguous(fairness).map(witnessOf) },
  }
}
