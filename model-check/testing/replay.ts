/**
 * Replaying: a trace of yesterday, and what the model of today makes of it.
 *
 * @module
 */
import { Effect, Result, Schema, SchemaIssue, SchemaTransformation } from "effect"
import { encode } from "../../src/model/encoding.ts"
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { Model } from "../../src/model/model.ts"
import type { Trace } from "../../src/model/trace.ts"
import { CompiledModel } from "../engine/step/compiled-model.ts"
import { judgeLasso } from "../engine/walk/lasso-judge.ts"
import { type Course, type Violation, type Walk, Walker } from "../engine/walk/walk.ts"
import { asJson } from "../report/json.ts"
import { TraceJson } from "../report/result-schema.ts"
import { showAction, showValue } from "../report/value.ts"
import { asItIs, follow, wayIn } from "../report/way.ts"
import { keptSteps } from "./kept-trace.ts"

/** What came of a trace. */
export interface Replay {
  /** The behaviour of the model, with the values that were JSON: up to the end of the trace, a violation, or a difference. */
  readonly trace: Trace
  /** The property that is violated at the end of it, if one is: there the replay ends. */
  readonly violation: Violation | undefined
  /** The first step of the trace that the model no longer takes, the initial state being 0, and why; nothing if it takes them all. */
  readonly difference: { readonly step: number; readonly reason: string } | undefined
}

type Values = { readonly [name: string]: unknown }

const text = (values: Values): string => encode(asJson.values(values))

/** What the variables are that are not as they were. */
const changes = (now: Values, before: Values): string => {
  const [is, was] = [asJson.values(now), asJson.values(before)]
  return Object.keys({ ...was, ...is }).filter((name) => encode(is[name]) !== encode(was[name]))
    .map((name) => `${name} is ${showValue(is[name])}, and was ${showValue(was[name])}`)
    .join("; ")
}

/** The steps of a way, the last one first: so a long way takes no more than its steps. */
interface Taken {
  readonly instance: number
  readonly before: Taken | undefined
}

/** A behaviour that the trace may stand for, as far as it has been gone. */
interface Way {
  readonly start: number
  readonly last: Taken | undefined
  readonly state: Values
  readonly violation: Violation | undefined
}

const courseOf = ({ last, start }: Way): Course => {
  const taken: Array<number> = []
  for (let step = last; step !== undefined; step = step.before) taken.push(step.instance)
  return { start, taken: taken.toReversed() }
}

const decode = Schema.decodeUnknownResult(TraceJson)

/** The same for a way, which has no states: so nothing but its steps can be others than they were. */
const replayWay = (given: Model<any>, way: string): Replay => {
  const model = asItIs(given)
  const compiled = new CompiledModel(model)
  const { initial, lost, taken } = follow(compiled, wayIn(way))
  const replayed = replay(model, compiled.trace(compiled.initial(initial), taken.map(({ step }) => step)))
  if (lost === undefined || replayed.violation !== undefined) return replayed
  return { ...replayed, difference: { step: lost.step, reason: lost.reason } }
}

/**
 * Takes the steps of a trace once more, and says what is different now. So a counterexample of yesterday, kept as the JSON that
 * `touchstone check --json` prints, is a test of today: that what was wrong then no longer is.
 *
 * The model itself finds out which values the JSON stands for, since it has them at each step. So the trace that comes back is whole:
 * `Option`, `bigint`, `undefined`, `Map`, `Set` and instances of classes are what they were. Where a variable may be both of two values with
 * the same JSON, such as `null` and `undefined`, all behaviours that the trace may stand for are tried, up to the first violation of any.
 *
 * @param model - the model, as it is today.
 * @param trace - a trace as JSON, or as it is in a report; or a way, as the address of `touchstone explore` has it behind its `#`.
 * @throws a ModelError when the model is at fault, and an InvalidDefinition when this is no trace.
 *
 * @example
 * ```ts
 * import { replay } from "touchstone/testing"
 * import { variables } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { action, always, model } = variables({ coins: Schema.Int })
 * const purse = (most: number) =>
 *   model({
 *     name: "purse",
 *     initial: { coins: 0 },
 *     actions: { earn: action((s) => s.coins < most && { coins: s.coins + 1 }) },
 *     properties: { light: always((s) => s.coins < 2) },
 *   })
 * const trace = JSON.parse(`{ "steps": [
 *   { "action": null, "parameters": {}, "state": { "coins": 0 } },
 *   { "action": "earn", "parameters": {}, "state": { "coins": 1 } },
 *   { "action": "earn", "parameters": {}, "state": { "coins": 2 } }
 * ] }`)
 *
 * replay(purse(2), trace).violation?.property // => "light"
 * replay(purse(1), trace).difference // => { step: 2, reason: "earn is not enabled" }
 * replay(purse(2), "earn/earn").violation?.property // => "light"
 * ```
 */
export const replay = (model: Model<any>, trace: Trace | TraceJson | string): Replay => {
  if (typeof trace === "string") return replayWay(model, trace)
  const given = decode(trace)
  if (Result.isFailure(given)) {
    throw new InvalidDefinition({ reason: `this is no trace that can be replayed: ${given.failure.message}` })
  }
  const [first, ...steps] = keptSteps(model, given.success.steps)
  if (first === undefined) throw new InvalidDefinition({ reason: "a trace that can be replayed has at least a state" })
  const walker = new Walker(model, { stutters: true })
  /** The way at whose end the walker is. */
  let at: Way | undefined
  const gone = (start: number, last: Taken | undefined, walk: Walk): Way => {
    const { violation } = walk
    const state = violation === undefined ? walker.state : walk.trace.steps.at(-1)?.state ?? {}
    return at = { start, last, state, violation }
  }
  const goTo = (way: Way): void => {
    if (at !== way) walker.follow(courseOf(way))
    at = way
  }
  const started = model.initial.map((_, start) => gone(start, undefined, walker.follow({ start, taken: [] })))
  // Several, where the same JSON stands for different values.
  let reached = started.filter(({ state }) => text(state) === text(first.state))
  let difference: Replay["difference"]
  if (reached.length === 0) {
    const reason = `there is no such initial state: ${changes(started[0]?.state ?? {}, first.state)}`
    return { trace: { steps: [] }, violation: undefined, difference: { step: 0, reason } }
  }
  for (const [index, step] of steps.entries()) {
    if (step === undefined) continue
    const { action, parameters, state } = step
    // Where nothing can happen, the next step is different too.
    if (reached.some(({ violation }) => violation !== undefined && violation.kind !== "deadlockFree")) break
    const wanted = text(parameters)
    const taken = reached.flatMap((way) => {
      goTo(way)
      return walker.enabled((name, args) => name === action && text(args) === wanted).map((instance) => {
        goTo(way)
        return gone(way.start, { instance, before: way.last }, walker.further([instance]))
      })
    })
    const next = taken.filter((one) => text(one.state) === text(state))
    if (next.length === 0) {
      const taking = showAction(String(action), parameters)
      const reason = taken[0] === undefined
        ? `${taking} is not enabled`
        : `after ${taking}, ${changes(taken[0].state, state)}`
      difference = { step: index + 1, reason }
      break
    }
    reached = [...new Map(next.map((one) => [encode([one.state, one.violation?.property]), one])).values()]
  }
  const end = (reached.find(({ violation }) => violation !== undefined) ?? reached[0]) as Way
  const { trace: followed } = walker.follow(courseOf(end))
  const { loop } = given.success
  if (loop === undefined || difference !== undefined || end.violation !== undefined) {
    return { trace: followed, violation: end.violation, difference }
  }
  const endless = { ...followed, loop }
  return { trace: endless, ...judgeLasso(model, endless) }
}

/**
 * Traces of a model as JSON and back, with nothing lost that the model can tell apart: see {@link replay}. The JSON is that of
 * `touchstone check --json`.
 *
 * Decoding fails where the trace is no behaviour of the model, and says at which step.
 *
 * @param model - the model; its properties are not looked at.
 *
 * @example
 * ```ts
 * import { traceCodec } from "touchstone/testing"
 * import { variables } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { action, model } = variables({ coins: Schema.BigInt })
 * const purse = model({ name: "purse", initial: { coins: 0n }, actions: { earn: action((s) => ({ coins: s.coins + 1n })) } })
 * const trace = { steps: [
 *   { action: null, parameters: {}, state: { coins: 0n } },
 *   { action: "earn", parameters: {}, state: { coins: 1n } },
 * ] }
 *
 * const codec = Schema.fromJsonString(traceCodec(purse))
 * const json = Schema.encodeSync(codec)(trace)
 * Schema.decodeSync(codec)(json) // => trace
 * ```
 */
export const traceCodec = (model: Model<any>): Schema.Codec<Trace, TraceJson> =>
  TraceJson.pipe(Schema.decodeTo(
    Schema.declare((value): value is Trace => Result.isSuccess(decode(value)), { title: "Trace" }),
    SchemaTransformation.transformEffect({
      decode: (json, options) => {
        const { difference, trace } = replay({ ...model, properties: {} }, json)
        if (difference === undefined) return Effect.succeed(trace)
        const message = `no behaviour of ${model.name}, for at step ${difference.step} ${difference.reason}`
        return Effect.fail(new SchemaIssue.InvalidValue({ message }, json, options))
      },
      encode: (trace) => Effect.succeed(asJson.trace(model, trace)),
    }),
  ))
