/**
 * # A shop with a saga
 *
 * The order of the {@link shop}, without a distributed transaction. The order commits locally together with an event in
 * a {@link transactionalOutbox}. The event starts a {@link saga} that takes the goods and the money, or returns what it
 * has taken. Follows Richardson, *Microservices Patterns* (2018), chapters 3 and 4. Both patterns are used unchanged,
 * as subsystems. The only new role is a consumer that starts a saga for each event.
 *
 * **Guarantees.** Nothing is taken twice or for an uncommitted order, and the outcome reported to the customer is true.
 *
 * **Liveness.** Every committed order completes or is fully compensated, if retransmitted messages eventually arrive
 * and every crashed process restarts.
 *
 * | rule | what happens without it | shown by |
 * |---|---|---|
 * | the event is stored in the order's database | a crash loses it, and the order is never processed | `sabotage-outbox-forgotten` |
 * | the orchestrator logs the saga before it acknowledges the event | the event is marked as sent, and the saga is lost | `sabotage-saga-forgotten` |
 * | the services record their steps | the card is charged twice | `sabotage-step-forgotten` |
 *
 * **Choosing between the two.** The {@link shop} commits goods and money atomically, but needs all stores to be up.
 * Here each service is independent, but others can see an order that is compensated later.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../history/sequential-object.ts"
import { knownOptions } from "../model/validation/options.ts"
import { named } from "../system/blueprint.ts"
import { composedProcess } from "../system/composition/composed-process.ts"
import { composedSystem } from "../system/composition/composed-system.ts"
import { subsystem } from "../system/composition/subsystem.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { machine } from "../system/process/shipped-machine.ts"
import { KeyedMessage } from "./idempotency-key.ts"
import { saga } from "./saga/constructors.ts"
import { type SagaStep, STEP_KEYS } from "./saga/step.ts"
import { transactionalOutbox } from "./transactional-outbox/constructors.ts"

const starting = machine({ messages: KeyedMessage, replies: Schema.Json })

/**
 * A consumer role that replies with each event, so that another role can start work on it. It does not deduplicate, so
 * starting the work must be idempotent, as it is for a saga.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { eventStarter } from "touchstone/service"
 *
 * const event = { _tag: "Message", message: { _tag: "KeyedRequest", key: "shop 1", request: "order1" } } as const
 * const reaction = react("orders", eventStarter, {}, event, { now: 0, from: "shop" })
 * reaction._tag === "Next" && reaction.commands[0] // => { _tag: "SendReply", value: "order1" }
 * ```
 *
 * @category Shop
 */
export const eventStarter = starting.process({
  initial: {},
  receive: {
    /** Pass the event on to start its saga, and respond `Completed` in the same step. */
    KeyedRequest: (state, { key, request }, { from }) =>
      starting.next(state, starting.reply(request), starting.send(from, { _tag: "Completed", key, result: null })),
  },
})

/** A stateless consumer object: the only effect of an order's event is to start its saga. */
const statelessObject: SequentialObject<null, unknown, null> = { initial: null, apply: () => [null, null] }

/**
 * A shop with one order: a database with an outbox, `outbox.service`; an orchestrator, `orders`; and the given
 * services, such as `saga.stock` and `saga.payment`.
 *
 * @throws InvalidSaga when the steps do not form a valid saga, or name an unknown service.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { sagaShop } from "touchstone/service"
 *
 * const take = { name: "take", service: "stock", does: (left: number) => left - 1, undoes: (left: number) => left + 1 }
 * const charge = { name: "charge", service: "payment", does: (money: number) => money > 0 ? money - 1 : undefined }
 * const { definition } = sagaShop({ steps: [take, charge], services: { stock: 1, payment: 1 }, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["outbox.service", "saga.stock", "saga.payment", "orders"]
 * ```
 *
 * @category Shop
 */
export const sagaShop = (options: {
  /** The steps of the order. */
  readonly steps: ReadonlyArray<SagaStep>
  /** The initial data of each service, by its name. */
  readonly services: { readonly [service: string]: Schema.Json }
  /** The network between the processes. */
  readonly network: Network
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { faults = {}, network, services, steps } = knownOptions("sagaShop", options, [
    "steps",
    "services",
    "network",
    "faults",
  ], { steps: STEP_KEYS })
  const order = "order"
  const events = transactionalOutbox({ orders: [order], eventOf: (order) => order, object: statelessObject, network })
  const outbox = subsystem("outbox", events.definition, { consumer: "orders" })
  const sagas = subsystem("saga", saga({ sagas: { [order]: steps }, services, network }).definition, {
    order: "orders",
  })
  return composedSystem({
    name: "a shop with a saga",
    subsystems: [outbox, sagas],
    processes: [
      named(
        "orders",
        composedProcess(
          { events: eventStarter, saga: sagas.roles.order },
          { "saga.begin": { events: () => ({}) } },
          {
            // The event may arrive again after its saga has started.
            mayIgnore: ["saga.begin"],
          },
        ),
      ),
    ],
    network,
    faults,
  })
}
