/**
 * # Proof of the transactional outbox
 *
 * For any number of orders. The event of an order is its number. The consumer's keys do not expire.
 *
 * @module
 */
import { outboxProcesses } from "../../src/service/transactional-outbox/constructors.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { countingObject } from "./counting-object.ts"

/**
 * The proof that an outbox neither loses, repeats nor invents an event.
 *
 * @category Proofs
 */
export const transactionalOutboxProof: Proof = proof(
  { name: "service/transactional-outbox", module: import.meta.url },
  (any) => {
    const orders = any.names("o", "orders")
    const watched = any.integer("watched", 1)
    const eventOf = (order: unknown) => orders.indexOf(order as (typeof orders)[number]) + 1
    any.fixed("object", "a counter of any one event")
    any.fixed("expiry", "never")
    any.fixed("immediate", true)
    any.fixed("keyScope", "global")
    any.fixed("eventOf", "the number of the order")
    const { always, lemma } = any.system({
      processes: outboxProcesses(orders, eventOf, countingObject(watched)),
      unreachable: {
        "service receives InProgress": "the consumer applies each event at once",
        "consumer timer work": "the consumer applies each event at once",
      },
    })
    const keyOf = (id: number) => `service ${id}`

    return {
      once: always(
        "An event takes effect at most once.",
        (s) => s.state("consumer").object === 0 || s.state("consumer").object === 1,
      ),
      onlyCommitted: always(
        "Only the event of a committed order takes effect.",
        (s) =>
          s.state("consumer").object === 0 || s.state("service").committed.some((order) => eventOf(order) === watched),
      ),
      noneLost: always("The event of a committed order has taken effect, or is still being relayed.", (s) => {
        const { committed, outbox } = s.state("service")
        return committed.every((order) => eventOf(order) !== watched) || s.state("consumer").object === 1 ||
          outbox.some(({ event, isSent }) => event === watched && !isSent)
      }),
      rowsAreCommitted: lemma("Each row belongs to a committed order, and no open transaction does.", (s) => {
        const { committed, open, outbox } = s.state("service")
        return outbox.every(({ event }) => committed.some((order) => eventOf(order) === event)) &&
          open.every(({ order }) => !committed.includes(order))
      }),
      idsAreUnique: lemma("Each order has its own id, which is not above the last one.", (s) => {
        const { lastId, open, outbox } = s.state("service")
        const all = [...outbox, ...open.map(({ id, order }) => ({ id, event: eventOf(order) }))]
        return all.every((one) =>
          one.id <= lastId && all.every((other) => (one.id === other.id) === (one.event === other.event))
        )
      }),
      requestsAreRows: lemma(
        "Each request, sent or recorded, comes from a row, so no key is reused.",
        (s) =>
          [...s.sent("KeyedRequest"), ...s.state("consumer").done].every(({ key, request }) =>
            s.state("service").outbox.some(({ event, id }) => keyOf(id) === key && event === request)
          ) && s.sent("KeyReused").length === 0,
      ),
      effectsAreRecorded: lemma(
        "An event is recorded exactly if it has taken effect, and before it is confirmed.",
        (s) => {
          const { done, object } = s.state("consumer")
          return object === (done.some(({ request }) => request === watched) ? 1 : 0) &&
            s.sent("Completed").every((sent) => done.some(({ key }) => key === sent.key))
        },
      ),
    }
  },
)
