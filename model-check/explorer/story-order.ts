/**
 * Reorders a counterexample for reading. The search returns a shortest trace with its independent steps in any order,
 * often with the fault first. It is easier to follow in rounds, with each fault as late as possible.
 *
 * @module
 */
import { Record } from "effect"
import type { AnyModel } from "../../src/model/model.ts"
import type { Trace, TraceStep } from "../../src/model/trace.ts"
import { encode } from "../../src/model/values/encoding.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../engine/step/compiled-model.ts"
import { affectedProcesses } from "../report/diagram/space-time.ts"
import { eventOf, flightsOf } from "../report/trace/flight.ts"
import { lassosOf } from "../report/trace/path-lassos.ts"
import { PropertyEvaluator } from "./property-evaluator.ts"

/** After this many attempts the original order is kept. */
const MAX_ATTEMPTS = 20_000

/** A step's round (one more than that of its latest causal predecessor), and the rank of its processes. */
type Place = readonly [round: number, process: number]

const placesOf = (model: AnyModel, trace: Trace): ReadonlyArray<Place> => {
  const { processes = [] } = model
  const flights = flightsOf(model, trace)
  const places: Array<Place> = []
  const latest = new Map<string, number>()
  trace.steps.forEach((_, at) => {
    const to = affectedProcesses(processes, flights, trace, at)
    const arrived = flights.filter(({ ends }) => ends.some((end) => end.at === at))
    const sent = arrived.map(({ sentAt }) => places[sentAt]?.[0] ?? 0)
    const round = at === 0 ? 0 : 1 + Math.max(0, ...sent, ...to.map((process) => latest.get(process) ?? 0))
    for (const process of to) latest.set(process, round)
    const [by = to[0] ?? ""] = arrived.map(({ envelope }) => envelope.from)
    places.push([round, processes.indexOf(to[0] ?? "") * processes.length + processes.indexOf(by)])
  })
  return places
}

/** A step that has not been placed in the new order yet. */
interface PendingStep {
  readonly text: string
  /** Ordinary steps come first, then timeouts, then faults. */
  readonly when: readonly [rank: number, ...Place]
}

const textOf = ({ action, parameters }: Pick<TraceStep, "action" | "parameters">): string =>
  encode([action, parameters])

/**
 * Makes a function that lists the violated properties that the final state of a trace does not decide alone: a step
 * property also reads the state before it, and a liveness property reads them all.
 */
const orderSensitiveViolations = (model: AnyModel): (trace: Trace) => ReadonlyArray<string> => {
  const properties = Record.filter(model.properties, ({ about }) => about === "steps" || about === "behaviours")
  const compiled = new CompiledModel({ ...model, properties })
  const evaluator = new PropertyEvaluator(compiled)
  return (trace) => {
    if (trace.loop !== undefined) return lassosOf(model, trace).map(({ violation }) => violation.property)
    const [state, before] = trace.steps.slice(-2).map(({ state }) => compiled.state(state)).toReversed()
    return evaluator.decided({ before, state, next: [] }).map(({ property }) => property)
  }
}

/**
 * A trace of a system with the same steps, final state and violations, ordered in rounds, with faults as late as
 * possible.
 *
 * @param keepsLast - whether the last step must stay last, because a step property is violated by it.
 * @param hasEarlyFaults - puts the faults as early as possible instead.
 */
export const orderedInRounds = (model: AnyModel, trace: Trace, keepsLast: boolean, hasEarlyFaults = false): Trace => {
  const [first, ...steps] = trace.steps
  // A lasso keeps its order, unless it only stutters in its last state.
  const isCycle = trace.loop !== undefined && trace.loop < steps.length
  if (first === undefined || model.processes === undefined || isCycle) return trace
  const compiled = new CompiledModel(model)
  const places = placesOf(model, trace)
  const start = compiled.state(first.state)
  const enabledOf = (state: CompiledState): ReadonlyMap<string, CompiledStep> =>
    new Map(compiled.enabled(state).map((step) => [textOf(step), step]))

  const faultRank = hasEarlyFaults ? -1 : 2
  let state = start
  const pending = steps.map((step, index): PendingStep => {
    const text = textOf(step)
    const taken = enabledOf(state).get(text)
    if (taken === undefined) throw new Error(`${model.name} cannot take step ${index + 1} of its own trace`)
    state = taken.state
    const rank = taken.isFault === true ? faultRank : eventOf(step) === "timeout" ? 1 : 0
    return { text, when: [rank, ...places[index + 1]] }
  })
  const end = encode(compiled.plain(state))
  const wanted = pending.toSorted(({ when: one }, { when: other }) =>
    one[0] - other[0] || one[1] - other[1] || one[2] - other[2]
  )
  const last = pending.at(-1)
  const traceOf = (order: ReadonlyArray<CompiledStep>): Trace => ({
    ...trace,
    steps: [
      first,
      ...order.map(({ action, parameters, state }) => ({ action, parameters, state: compiled.plain(state) })),
    ],
  })
  const violationsOf = keepsLast || trace.loop !== undefined ? orderSensitiveViolations(model) : () => []
  const violated = violationsOf(trace)
  const isAsWrong = (other: Trace): boolean => new Set(violationsOf(other)).isSupersetOf(new Set(violated))
  const dead = new Set<string>()
  let tries = 0
  const backtrack = (
    state: CompiledState,
    ordered: ReadonlyArray<CompiledStep>,
    left: ReadonlyArray<PendingStep>,
  ): Trace | undefined => {
    if (left.length === 0) {
      const reordered = encode(compiled.plain(state)) === end ? traceOf(ordered) : undefined
      return reordered !== undefined && isAsWrong(reordered) ? reordered : undefined
    }
    const place = `${left.map((one) => pending.indexOf(one)).join()} ${compiled.fingerprint(state)}`
    if (dead.has(place) || ++tries > MAX_ATTEMPTS) return undefined
    const enabled = enabledOf(state)
    for (const one of left) {
      const step = enabled.get(one.text)
      if (step === undefined || (keepsLast && one === last && left.length > 1)) continue
      const found = backtrack(step.state, [...ordered, step], left.filter((other) => other !== one))
      if (found !== undefined) return found
    }
    dead.add(place)
    return undefined
  }
  return backtrack(start, [], wanted) ?? trace
}
