/**
 * Finds the deliveries that may have left a copy of their message in flight.
 *
 * A model calls those `redeliver`, but a receiver cannot know that another copy will follow, and logs `deliver`. Trying
 * both actions for each of n events would take nᵏ explanations under a budget of k, so only repeated events get both.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { json } from "./agreement.ts"
import type { Expected } from "./expected-event.ts"
import type { Explanation } from "./explanation.ts"
import type { TraceEvent } from "./trace-event.ts"
import type { TraceVerdict } from "./trace-verdict.ts"

const isDelivery = ({ action }: TraceEvent): boolean => /^deliver(AndCrash|AndStop)?$/.test(action ?? "")

/** Whether a trace is rejected at a delivery, which may be that of a duplicate. */
export const rejectsDelivery = (verdict: TraceVerdict): boolean =>
  verdict.verdict === "inconsistent" && verdict.nearest.some(({ next }) => next.some(({ event }) => isDelivery(event)))

/** Whether an event is a delivery that names only its ordered channel. The channel's next delivery will repeat it. */
const willBeRepeated = (event: TraceEvent): boolean =>
  isDelivery(event) && event.parameters?.["channel"] !== undefined && event.receives === undefined

/** Whether an event is a delivery that does not say what was delivered, so that it may have been a copy. */
export const isAnonymous = (event: TraceEvent): boolean =>
  isDelivery(event) && event.receives === undefined && Object(event.parameters?.["envelope"]).message === undefined

/** The ordered channel of a delivery that has a message ID. If the channel's next ID is the same, that is a copy. */
export const channelWithId = (event: TraceEvent): string | undefined => {
  const channel = event.parameters?.["channel"]
  return isDelivery(event) && channel !== undefined && event.receives !== undefined ? encode(json(channel)) : undefined
}

/** A delivery, as one that leaves a copy of its message in flight. */
export const leavingCopy = (event: TraceEvent): TraceEvent =>
  isDelivery(event) ? { ...event, action: `re${event.action}` } : event

/** The indices of the events of a single log that an explanation takes for a `redeliver`, after `from`. */
export function* copiesIn(to: Explanation | undefined, from: Explanation | undefined): Generator<number> {
  for (let at = to; at !== undefined && at !== from; at = at.before) {
    const isEvent = at.before !== undefined && at.done[0] > at.before.done[0]
    if (isEvent && typeof at.by === "object" && at.by.action.startsWith("redeliver")) yield at.done[0] - 1
  }
}

/** Whether a model is a system in which duplication is an action of its own. */
export const redelivers = ({ actions, processes }: AnyModel): boolean =>
  processes !== undefined && Object.hasOwn(actions, "redeliver")

/** Sets `isRepeated` of each delivery that its own log repeats later, or that another log has too. */
export const markRepeated = (logs: ReadonlyArray<ReadonlyArray<Expected>>): void => {
  const deliveries = logs.flatMap((events, log) =>
    events.filter(({ event }) => isDelivery(event)).map((expected) => ({ expected, log }))
  )
  for (const { expected } of logs.length === 1 ? deliveries : []) expected.isRepeated = willBeRepeated(expected.event)
  const byMessage = Map.groupBy(
    deliveries,
    ({ expected: { event: { parameters = {}, receives = [] } } }) => encode(json([parameters, receives])),
  )
  for (const copies of byMessage.values()) {
    const isLastKnown = copies.every(({ log }) => log === copies[0].log)
    for (const { expected } of isLastKnown ? copies.slice(0, -1) : copies) expected.isRepeated = true
  }
}
