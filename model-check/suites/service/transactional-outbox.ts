/**
 * The transactional outbox suite, with an idempotent consumer, and seeded bugs that lose or duplicate an event.
 *
 * @module
 */
import { eventsOfOrders, numberedOnce, outboxLiveness } from "../../../spec/service/index.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
import { appendLog } from "../../../src/history/objects/log.ts"
import { andThen, type Budget, type Clock, names, unordered } from "../../../src/index.ts"
import { transactionalOutbox } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { next, send } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { transactionalOutboxPage } from "./transactional-outbox.page.ts"

const constants = {
  orders: atLeast(1, "orders"),
  crashes: atLeast(0, "crashes of any process, each followed by a restart"),
}

type Constants = ConstantsOf<typeof constants>

/** The network faults of a configuration. Loss and duplication are unbounded by default. */
interface Scenario extends Timing {
  readonly loss?: Budget
  readonly duplication?: Budget
  readonly clock?: Clock
}

const ordersOf = ({ orders }: Constants) => names("o", orders)

/** The relay retransmits indefinitely, so by default any sent message can be redelivered at any time. */
const ordering = (constants: Constants, { clock, duplication = "unbounded", loss = "unbounded" }: Scenario) =>
  transactionalOutbox({
    orders: ordersOf(constants),
    eventOf: (order) => ({ _tag: "Append", value: order }),
    object: appendLog(),
    clock,
    network: unordered({ duplication, loss }),
    faults: { crashRecovery: constants.crashes },
  })

type Ordering = ReturnType<typeof ordering>

const events = (system: Ordering, constants: Constants) => eventsOfOrders(system, ordersOf(constants))
const liveness = (system: Ordering, constants: Constants) => outboxLiveness(system, ordersOf(constants))

const numbered = (system: Ordering) => ({ numberedOnce: numberedOnce(system) })
const pollInterval = (system: Ordering) => lasts(system, "service", { relay: 1 })

const { again, broken, modelWith } = configurationRows(ordering, [events, liveness], {})

const base = { orders: 1, crashes: 0 }

/** An event that is sent without an outbox. */
const publish = (order: unknown) =>
  send("consumer", { _tag: "KeyedRequest", key: `service ${order}`, request: { _tag: "Append", value: order } })

/** The suite `service/transactional-outbox`. */
export const transactionalOutboxSuite: Suite = suite({
  name: "service/transactional-outbox",
  page: transactionalOutboxPage,
  aliases: ["transactional-outbox", "idempotent-consumer"],
  description: "Events that are published if and only if their order commits, and take effect once",
  source: "Richardson, Microservices Patterns (2018), chapter 3",
  constants,
  pairwise: {
    features: {
      concurrentTransactions: ({ outbox }) =>
        outbox.service.some(({ id }: { readonly id: number }, index: number) => id > outbox.service[index + 1]?.id),
    },
    progress: (before, after) => after.object.consumer.length > before.object.consumer.length,
  },
  configurations: [
    holds("two-orders", { ...base, orders: 2 }, modelWith({}, events, numbered, liveness)),
    holds("crashes", { ...base, orders: 2, crashes: 1 }, modelWith({}, events, liveness)),
    holds("every-tick", base, modelWith({ clock: {} }, events, pollInterval)),
    fuzzed("all-faults", { orders: 5, crashes: 2 }, modelWith({ loss: 2, duplication: 2 }, events, liveness), {
      walks: 100,
      depth: 120,
    }, "concurrentTransactions + loss + duplication + crashRecovery"),
    // The service commits the order, and publishes the event after that.
    broken("sabotage-order-then-event", { ...base, crashes: 1 }, "inTheEnd", 3, "service", {
      inputs: {
        commit: (original, state, { order }) =>
          andThen(original(), (after) => next({ ...after, outbox: state.outbox }, publish(order))),
      },
    }, { loss: 0 }),
    // The service publishes the event, and commits the order after that.
    broken("sabotage-event-then-order", base, "onlyCommitted", 2, "service", {
      inputs: { begin: (original, _, { order }) => andThen(original(), (after) => next(after, publish(order))) },
    }),
    // The relay marks an event when it sends it.
    broken("sabotage-marked-too-early", base, "inTheEnd", 4, "service", {
      timers: {
        relay: (original) =>
          andThen(
            original(),
            (after) => next({ ...after, outbox: after.outbox.map((row: object) => ({ ...row, isSent: true })) }),
          ),
      },
    }),
    // The relay remembers the number of the last event that it has sent, and asks for those above it.
    broken("sabotage-above-the-last", { ...base, orders: 2 }, "inTheEnd", 7, "service", {
      timers: {
        relay: (original, state) => {
          const last = Math.max(0, ...state.outbox.flatMap(({ id, isSent }: any) => isSent ? [id] : []))
          const above = state.outbox.filter(({ id }: any) => id > last)
          return andThen(original({ ...state, outbox: above }), (after) => next({ ...after, outbox: state.outbox }))
        },
      },
    }),
    broken("sabotage-not-idempotent", base, "once", 5, "consumer", {
      receive: { KeyedRequest: (original, state) => original({ ...state, done: [] }) },
    }),
    // The consumer does not persist the event's id atomically with its effect.
    broken("sabotage-mark-apart", { ...base, crashes: 1 }, "once", 6, "consumer", { forgets: ["done"] }),
    // The relay skips an event, which is never marked as sent.
    again("sabotage-above-the-last-unmarked", "sabotage-above-the-last", {}, "allMarked", 7),
  ],
  unreachable: {
    "consumer: timer work": "the consumer applies an event in the step in which it arrives",
    "service receives InProgress": "the relay resends unacknowledged events in any case",
    "InProgress is sent": "the consumer applies an event in the step in which it arrives",
  },
})
