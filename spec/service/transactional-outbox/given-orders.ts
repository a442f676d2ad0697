/**
 * Ties the state of an outbox to the arguments of its inputs, for the suite and for a proof.
 *
 * @module
 */
import { Schema } from "effect"
import type { outboxService } from "../../../src/service/transactional-outbox/constructors.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import type { StateOf } from "../../../src/system/process/process.ts"

const Given = Schema.Struct({ begin: Schema.Array(Schema.Json), commit: Schema.Array(Schema.Json) })

/** The orders that the service has accepted as the arguments of each input. */
export const given = ghost({
  of: ["service"],
  schema: Given,
  initial: { begin: [], commit: [] },
  next: ({ begin, commit }, { event }: GhostStep<unknown>) => {
    if (event._tag !== "Input") return { begin, commit }
    const order = event.args["order"] as Schema.Json
    const adding = (orders: ReadonlyArray<Schema.Json>) => orders.includes(order) ? orders : [...orders, order]
    return event.input === "begin" ? { begin: adding(begin), commit } : { begin, commit: adding(commit) }
  },
})

/**
 * Whether each open order was given to `begin`, and the committed orders and the events are exactly those of the orders
 * that were given to `commit`. Orders and events must be primitives, and `eventOf` must not throw.
 */
export const isAsGiven = (
  { committed, open, outbox }: StateOf<ReturnType<typeof outboxService>>,
  { begin, commit }: typeof Given.Type,
  eventOf: (order: Schema.Json) => Schema.Json,
): boolean =>
  open.every(({ order }) => begin.includes(order)) &&
  committed.every((order) => commit.includes(order)) &&
  outbox.every(({ event }) => commit.some((order) => eventOf(order) === event)) &&
  commit.every((order) => committed.includes(order) && outbox.some(({ event }) => eventOf(order) === event))
