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

const DELIVERY = /^deliver(AndCrash|AndStop)?$/

/** Whether a model is a system in which duplication is an action of its own. */
export const redelivers = ({ actions, processes }: AnyModel): boolean =>
  processes !== undefined && Object.hasOwn(actions, "redeliver")

/** Sets `isRepeated` of each delivery that its own log repeats later, or that another log has too. */
export const markRepeated = (logs: ReadonlyArray<ReadonlyArray<Expected>>): void => {
  const deliveries = logs.flatMap((events, log) =>
    events.filter(({ event }) => DELIVERY.test(event.action ?? "")).map((expected) => ({ expected, log }))
  )
  const byMessage = Map.groupBy(
    deliveries,
    ({ expected: { event: { parameters = {}, receives = [] } } }) => encode(json([parameters, receives])),
  )
  for (const copies of byMessage.values()) {
    const isLastKnown = copies.every(({ log }) => log === copies[0].log)
    for (const { expected } of isLastKnown ? copies.slice(0, -1) : copies) expected.isRepeated = true
  }
}
