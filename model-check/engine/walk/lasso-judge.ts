/**
 * Judging a lasso: whether a behaviour that goes on for ever is fair, and what it never does. By definition, state by state.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import type { Liveness } from "../../../src/model/liveness.ts"
import type { Model } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { keeping, type Obligation, obligationOf } from "../liveness/obligations.ts"
import { bind, type Bound } from "../step/bindings.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { type Evaluate, evaluator, seenThrough } from "../step/evaluator.ts"
import type { Violation } from "./walk.ts"

/** What came of a behaviour that is said to go on for ever. */
export interface JudgedLasso {
  readonly violation: Violation | undefined
  /** Why it does not go on for ever, and at which entry. */
  readonly difference: { readonly step: number; readonly reason: string } | undefined
}

/** The states of a behaviour of the model. */
const compiledStates = (compiled: CompiledModel, { steps }: Trace): ReadonlyArray<CompiledState> => {
  const [first, ...others] = steps
  const start = compiled.model.initial.map((_, index) => compiled.initial(index))
    .find((state) => encode(compiled.plain(state)) === encode(first?.state)) as CompiledState
  const states = [start]
  for (const { action, parameters } of others) {
    states.push(compiled.step(states.at(-1) as CompiledState, String(action), parameters) as CompiledState)
  }
  return states
}

/**
 * Why a cycle cannot go on for ever, if so: an action is not taken in it, though it is enabled all the time, or where its fairness is strong at any time;
 * or a fault happens in it, and faults end.
 */
const unfairness = (compiled: CompiledModel, cycle: ReadonlyArray<CompiledState>): string | undefined => {
  const enabled = new Map<string, { readonly owed: Obligation; states: number }>()
  const taken = new Map<string, Obligation>()
  const isKept = keeping(compiled.model)
  let fault: string | undefined
  cycle.forEach((state, index) => {
    const after = compiled.fingerprint(cycle[(index + 1) % cycle.length] as CompiledState)
    const here = new Set<string>()
    const steps = compiled.enabled(state)
    const taking = cycle.length === 1 ? [] : steps.filter(({ state: to }) => compiled.fingerprint(to) === after)
    if (taking.length > 0 && taking.every(({ isFault }) => isFault)) fault = taking[0]?.action
    for (const { action, isFault, parameters, state: to } of steps) {
      const obligation = isFault ? undefined : obligationOf(compiled.model, action, parameters)
      const reached = compiled.fingerprint(to)
      if (obligation === undefined || reached === compiled.fingerprint(state)) continue
      const key = encode(obligation)
      if (reached === after) taken.set(key, obligation)
      const known = enabled.get(key) ?? { owed: obligation, states: 0 }
      if (!here.has(key)) known.states++
      here.add(key)
      enabled.set(key, known)
    }
  })
  for (const { owed, states } of enabled.values()) {
    const isOwed = owed.strength === "strong" || states === cycle.length
    if (isOwed && !taken.values().some((one) => isKept(one, owed))) return `${owed.action} is fair and is never taken`
  }
  return compiled.model.assumes === undefined || fault === undefined ? undefined : `${fault} is a fault, and faults end`
}

/** Whether the states, of which those from `loop` on come again and again, break a promise. */
const isBroken = (
  { after, holds, kind }: Liveness,
  is: (claim: Liveness["holds"], state: PlainState) => boolean,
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
    case "leadsTo":
      return states.some((state, index) =>
        is(after as Liveness["holds"], state) && never(states.slice(Math.min(index, loop)))
      )
  }
}

/** The first liveness property that states break of which those from `loop` on come again and again. */
const brokenPromise = (
  model: Model<any>,
  { layout }: CompiledModel,
  states: ReadonlyArray<PlainState>,
  loop: number,
): Violation | undefined => {
  const evaluate: Evaluate = evaluator(model)
  for (const [property, claimed] of Object.entries(model.properties)) {
    if (claimed.about !== "cycles") continue
    const broken: Array<Bound> = []
    bind(layout, `property ${property}`, claimed.parameters, (parameters) => {
      const is = (claim: Liveness["holds"], state: PlainState) => evaluate(state, property, (s) => claim(s, parameters))
      if (isBroken(claimed, is, states, loop)) broken.push(parameters)
    })
    const [parameters] = broken
    if (parameters !== undefined) return { property, kind: claimed.kind, parameters }
  }
  return undefined
}

/**
 * Judges a behaviour of a model that goes on for ever.
 *
 * @param trace - a behaviour of the model, with its `loop`.
 * @throws a ModelError.
 */
export const judgeLasso = (model: Model<any>, trace: Trace): JudgedLasso => {
  const { loop = 0, steps } = trace
  const compiled = new CompiledModel(model)
  const states = compiledStates(compiled, trace)
  const last = states.length - 1
  const differs = (reason: string): JudgedLasso => ({ violation: undefined, difference: { step: last, reason } })
  if (
    loop > last ||
    compiled.fingerprint(states[loop] as CompiledState) !== compiled.fingerprint(states[last] as CompiledState)
  ) {
    return differs(`it does not lead back to step ${loop}`)
  }
  const evaluate: Evaluate = evaluator(model)
  const { boundOf } = model
  const bounds = boundOf === undefined
    ? []
    : steps.slice(loop).map(({ state }) => evaluate(state, "the bounds of the model", boundOf))
  const unfair = bounds.length > 0 && bounds.every((bound) => bound !== undefined)
    ? `${bounds[0]} alone ends it there`
    : unfairness(compiled, loop === last ? states.slice(last) : states.slice(loop, last))
  if (unfair !== undefined) {
    return differs(`it cannot go on like this for ever, for ${unfair}`)
  }
  const plain = steps.map(({ state }) => state)
  const promised = brokenPromise(model, compiled, plain, loop)
  if (promised !== undefined) return { violation: promised, difference: undefined }
  for (const [property, refines] of Object.entries(model.properties)) {
    if (refines.about !== "behaviours" || refines.liveness !== true) continue
    const abstract = new CompiledModel(refines.abstract)
    const seen = plain.map(seenThrough(model, refines))
    const cycle = seen.slice(loop, loop === last ? undefined : last).map((state) => abstract.state(state))
    const isKept = unfairness(abstract, cycle) === undefined &&
      brokenPromise(refines.abstract, abstract, seen, loop) === undefined
    if (!isKept) return { violation: { property, kind: refines.kind, parameters: {} }, difference: undefined }
  }
  return { violation: undefined, difference: undefined }
}
