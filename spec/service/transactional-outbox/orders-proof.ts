/**
 * # Proof that the outbox stores the orders that it is given
 *
 * The other proof starts from the committed orders. This one starts from the arguments of `begin` and `commit`. Each
 * order is its own event, and two of them are falsy.
 *
 * @module
 */
import type { Schema } from "effect"
import { KeyedMessage } from "../../../src/service/idempotency-key.ts"
import { outboxService } from "../../../src/service/transactional-outbox/constructors.ts"
import { named } from "../../../src/system/blueprint.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { given, isAsGiven } from "./given-orders.ts"

const { next, process, send } = machine({ durable: {}, messages: KeyedMessage })

/** A consumer that acknowledges every event. The other proof covers the deployed one. */
const consumer = process({
  initial: {},
  receive: {
    KeyedRequest: (state, { key }, { from }) => next(state, send(from, { _tag: "Completed", key, result: null })),
  },
})

/**
 * The proof that an outbox commits and publishes exactly the orders of its inputs, for any number of orders.
 *
 * @category Proofs
 */
export const transactionalOutboxOrdersProof: Proof = proof(
  { name: "service/transactional-outbox/orders", module: import.meta.url },
  (any) => {
    const orders = [0, null, ...any.names("o", "orders")]
    const eventOf = (order: Schema.Json) => order
    any.fixed("eventOf", "the order itself")
    any.fixed("consumer", "one that acknowledges every event")
    const { always } = any.system({
      processes: [
        named("service", outboxService({ self: "service", consumer: "consumer", orders, eventOf })),
        named("consumer", consumer),
      ],
      ghosts: { given },
      unreachable: { "service receives InProgress": "the consumer acknowledges each event immediately" },
    })
    return {
      asGiven: always(
        "The service opens and commits the orders that its inputs name, and sends only their events.",
        (s) =>
          isAsGiven(s.state("service"), s.ghost("service", "given"), eventOf) &&
          s.sent("KeyedRequest").every(({ request }) => s.ghost("service", "given").commit.includes(request)),
      ),
    }
  },
)
