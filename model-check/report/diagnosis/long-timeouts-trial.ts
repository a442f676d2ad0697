/**
 * Tests whether `longTimeouts` would keep the copies of a message from accumulating. It needs a backlog if the
 * receiver is down, unreachable or defers the message: then nothing can be delivered, and the timer still fires. Not even
 * a backlog helps if an input resends the message.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { longTimeouts } from "../../../src/system/environment/timing.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import type { Hint } from "./hint.ts"

/** The number of states that a trial visits, and the number of copies that it takes for an endless retry. */
const [MAX_STATES, MANY_COPIES] = [1_000, 8]

/** The backlog to suggest. It is the smallest with which a receiver still sees a duplicate. */
const SUGGESTED_BACKLOG = 2

/** The messages in flight in a state of a system. Copies of a message have equal encodings. */
const inFlight = ({ channels = {}, network = [] }: PlainState): ReadonlyArray<string> =>
  Object.entries({ ...channels as object, network })
    .flatMap(([channel, messages]) => (messages as ReadonlyArray<unknown>).map((message) => encode([channel, message])))

/** Whether a best-first search, which prefers the fullest network, finds many copies of a message. */
const accumulates = (model: AnyModel): boolean => {
  const compiled = new CompiledModel(model)
  const seen = new Set<string>()
  const queue = [{ state: compiled.initial(), size: 0 }]
  while (queue.length > 0 && seen.size < MAX_STATES) {
    for (const { state } of compiled.enabled(queue.shift()!.state)) {
      if (seen.has(compiled.fingerprint(state))) continue
      seen.add(compiled.fingerprint(state))
      const messages = inFlight(compiled.plain(state))
      if (Map.groupBy(messages, (message) => message).values().some(({ length }) => length >= MANY_COPIES)) return true
      queue.splice(queue.findLastIndex(({ size }) => size >= messages.length) + 1, 0, { state, size: messages.length })
    }
  }
  return false
}

const trial = (model: AnyModel): Hint | undefined => {
  if (systemPartsOf(model).timing?.canDeliver === undefined || !("timeout" in model.actions)) return undefined
  try {
    // The search is incomplete, so finding nothing under the guard counts only if it finds the copies without it.
    if (!accumulates(model)) return undefined
    if (!accumulates(longTimeouts(model))) return { kind: "timeouts" }
    const isBounded = !accumulates(longTimeouts(model, { backlog: SUGGESTED_BACKLOG }))
    return isBounded ? { kind: "backlog", copies: SUGGESTED_BACKLOG } : undefined
  } catch {
    // The trial goes deeper than the check did, so a handler may throw. The report stands without this hint.
    return undefined
  }
}

/** A running search asks with each progress report. */
const results = new WeakMap<AnyModel, Hint | undefined>()

/** Suggests the weakest form of `longTimeouts` that keeps copies from accumulating in a short trial of a system. */
export const longTimeoutsHint = (model: AnyModel): Hint | undefined => {
  if (!results.has(model)) results.set(model, trial(model))
  return results.get(model)
}
