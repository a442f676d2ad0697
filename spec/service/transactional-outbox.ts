/**
 * # Events
 *
 * The properties of a service that commits orders and a consumer of their events: an event takes effect exactly once if
 * its order commits, and never otherwise.
 *
 * Each event appends its order to the consumer's log.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type Always,
  type CommonVariables,
  encode,
  type Language,
  type Processes,
  type Properties,
  range,
  type RecordOf,
  type StateOf,
} from "../../src/index.ts"
import type { outboxService } from "../../src/service/index.ts"
import { asLemma } from "../lemma.ts"
import { timesDone } from "./idempotency-key.ts"

/**
 * The variables that these properties read: the service's committed orders, and the consumer's log.
 *
 * @category Transactional outbox
 */
export type EventVariables = {
  readonly committed: RecordOf<"service", Schema.Schema<ReadonlyArray<Schema.Json>>>
  readonly object: RecordOf<"consumer", Schema.Schema<Schema.Json>>
}

/**
 * The outbox, with the relay's marks.
 *
 * @category Transactional outbox
 */
export type OutboxVariables = {
  readonly outbox: RecordOf<"service", Schema.Schema<ReadonlyArray<{ readonly isSent: boolean }>>>
}

/**
 * The safety properties of events.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `onlyCommitted` | only events of committed orders take effect | `∀ o : o ∈ log ⇒ o ∈ committed` |
 * | `once` | each event takes effect at most once | `∀ o : Count(log, o) ≤ 1` |
 * | `mayAllHappen` | the events of all orders can take effect | `∀ o : o ∈ log` |
 *
 * @category Transactional outbox
 */
export const eventsOfOrders = (
  { always, reachable }: Pick<Language<EventVariables>, "always" | "reachable">,
  orders: ReadonlyArray<Schema.Json>,
): Properties => ({
  onlyCommitted: always(
    { order: orders },
    ({ committed, object }, { order }) => timesDone(object.consumer, order) === 0 || committed.service.includes(order),
  ),
  once: always({ order: orders }, ({ object }, { order }) => timesDone(object.consumer, order) <= 1),
  mayAllHappen: reachable(({ object }) => orders.every((order) => timesDone(object.consumer, order) > 0)),
})

/**
 * Without crashes, every id up to the latest belongs to exactly one open or committed transaction.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `numberedOnce` | each event number is used exactly once | `sorted(ids of open and outbox) = 1..lastId` |
 *
 * @category Transactional outbox
 */
export const numberedOnce = (
  { always }: Pick<Language<Pick<CommonVariables<Processes>, "state">>, "always">,
): Always =>
  asLemma(always(({ state }) => {
    const { lastId, open, outbox } = state["service"] as StateOf<ReturnType<typeof outboxService>>
    const numbers = [...open, ...outbox].map(({ id }) => id).toSorted((one, other) => one - other)
    return encode(numbers) === encode(range(1, lastId))
  }))

/**
 * The liveness properties of events.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `inTheEnd` | the event of every committed order eventually takes effect | `∀ o : o ∈ committed ↝ o ∈ log` |
 * | `allMarked` | the outbox is drained infinitely often | `□◇ ∀ e ∈ outbox : e.isSent` |
 *
 * @category Transactional outbox
 */
export const outboxLiveness = (
  { infinitelyOften, leadsTo }: Pick<Language<EventVariables & OutboxVariables>, "infinitelyOften" | "leadsTo">,
  orders: ReadonlyArray<Schema.Json>,
): Properties => ({
  inTheEnd: leadsTo(
    { order: orders },
    ({ committed }, { order }) => committed.service.includes(order),
    ({ object }, { order }) => timesDone(object.consumer, order) > 0,
  ),
  allMarked: asLemma(infinitelyOften(({ outbox }) => outbox.service.every(({ isSent }) => isSent))),
})
