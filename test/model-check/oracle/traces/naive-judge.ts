/**
 * A reference trace validator that shares no code with the engine. It uses the naive twin to try every
 * explanation of the events.
 *
 * @module
 */
import * as fc from "fast-check"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { withIgnoredDeliveries } from "../../../../src/model/ignored-deliveries.ts"
import { naiveInitial, naiveSteps, plain, text } from "../../../support/naive-twin.ts"

type Values = { readonly [name: string]: unknown }

const isObject = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** Whether a value matches the logged one, which may omit fields of objects. */
const matches = (whole: any, logged: any): boolean =>
  isObject(whole) && isObject(logged)
    ? Object.keys(logged).every((name) => name in whole && matches(whole[name], logged[name]))
    : Array.isArray(whole) && Array.isArray(logged)
    ? whole.length === logged.length && whole.every((item, at) => matches(item, logged[at]))
    : text(plain(whole)) === text(logged)

/** The actions that an event may be. A delivery that another event repeats may have left a copy in flight. */
const actionsOf = (logs: ReadonlyArray<ReadonlyArray<TraceEvent>>, log: number, at: number): Array<unknown> => {
  const isDelivery = ({ action }: TraceEvent) => action?.startsWith("deliver")
  const message = ({ parameters = {}, receives = [] }: TraceEvent) => text(plain([parameters, receives]))
  const event = logs[log][at]
  const others = logs.flatMap((events, other) => other === log ? events.slice(at + 1) : events)
  const isRepeated = others.some((other) => isDelivery(other) && message(other) === message(event))
  return isDelivery(event) && isRepeated ? [event.action, `re${event.action}`] : [event.action]
}

/** Refuting a trace visits all its partial explanations, which would take too long for a rare random model. */
const MAX_STATES = 20_000

/**
 * The maximum number of events that can be explained, over all interleavings of the logs. Beyond `MAX_STATES`,
 * fast-check replaces the input by another.
 */
export const naivelyExplained = (
  searched: AnyModel,
  logs: ReadonlyArray<ReadonlyArray<TraceEvent>>,
  unlogged: number,
): number => {
  const model = withIgnoredDeliveries(searched)
  const total = logs.flat().length
  const stack = naiveInitial(model).map((state) => ({ state, done: logs.map(() => 0), left: unlogged }))
  const visited = new Set<string>()
  let explained = 0
  // Depth first, because a correct trace can have millions of explanations, and one suffices.
  while (stack.length > 0 && explained < total) {
    const { done, left, state } = stack.pop()!
    const key = `${done} ${left} ${text(state)}`
    if (visited.has(key)) continue
    visited.add(key)
    fc.pre(visited.size <= MAX_STATES)
    explained = Math.max(explained, done.reduce((sum, count) => sum + count, 0))
    for (const step of left > 0 ? naiveSteps(model, state) : []) stack.push({ state: step.state, done, left: left - 1 })
    logs.forEach((events, log) => {
      const event = events[done[log]]
      if (event === undefined) return
      const isReceived = (event.receives ?? []).every((message) =>
        logs.every((events, log) => !events.some(({ sends = [] }, at) => sends.includes(message) && at >= done[log]))
      )
      if (!isReceived) return
      const further = done.with(log, done[log] + 1)
      const names = actionsOf(logs, log, done[log])
      const actions = Object.fromEntries(Object.entries(model.actions).filter(([name]) => names.includes(name)))
      const reached = typeof event.action !== "string" ? [state] : naiveSteps({ ...model, actions }, state)
        .filter(({ parameters }) => matches(parameters, event.parameters ?? {}))
        .map((step) => step.state)
      for (const state of reached) {
        if (matches(state, event.state ?? {})) stack.push({ state, done: further, left: unlogged })
      }
    })
  }
  return explained
}

/** The random numbers that drive all choices. */
export const choices = fc.noBias(fc.array(fc.nat(), { minLength: 60, maxLength: 60 }))

/** Makes successive choices from a list of random numbers. */
export const chooser = (choices: ReadonlyArray<number>) => {
  let at = 0
  const choose = (bound: number): number => choices[at++ % choices.length] % bound
  return { choose, one: <A>(items: ReadonlyArray<A>): A => items[choose(items.length)] }
}

const some = (values: Values, choose: (bound: number) => number): Values =>
  Object.fromEntries(Object.entries(values).filter(() => choose(2) === 0))

/** A partial log of a random walk: it omits parts of each step, and some steps entirely. */
export const naivelyLogged = (
  model: AnyModel,
  { choose, one }: ReturnType<typeof chooser>,
  length: number,
  unlogged: number,
): ReadonlyArray<TraceEvent> => {
  const events: Array<TraceEvent> = []
  let state = one(naiveInitial(model))
  let left = unlogged
  while (events.length < length) {
    const steps = naiveSteps(model, state)
    if (steps.length === 0) break
    const step = one(steps)
    state = step.state
    if (left > 0 && choose(3) === 0) {
      left--
      continue
    }
    left = unlogged
    const seen = some(plain(state) as Values, choose)
    events.push({ action: step.action, parameters: some(step.parameters, choose), state: seen })
    if (choose(6) === 0) events.push({ state: some(plain(state) as Values, choose) })
  }
  return events
}

/** Corrupts a trace: changes, drops or repeats one event, or swaps it with the next. */
export const corrupted = (
  model: AnyModel,
  events: ReadonlyArray<TraceEvent>,
  { choose, one }: ReturnType<typeof chooser>,
): ReadonlyArray<TraceEvent> => {
  const at = choose(events.length)
  const event = events[at]
  const next = events[at + 1]
  switch (choose(5)) {
    case 0:
      return events.toSpliced(at, 1)
    case 1:
      return events.toSpliced(at, 0, event)
    case 2:
      return next === undefined ? events : events.toSpliced(at, 2, next, event)
    case 3:
      return events.with(at, { ...event, state: one(events).state ?? {} })
    default:
      return events.with(at, { action: one(Object.keys(model.actions)) })
  }
}
