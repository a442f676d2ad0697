/**
 * The choreographed saga suite: an order completes or is compensated despite crashes, and seeded bugs.
 *
 * @module
 */
import { sagaEnds, sagaProperties, withJournal } from "../../../spec/service/index.ts"
import { type Faults, fifo, ignore, named, type Network, system, unordered } from "../../../src/index.ts"
import { choreographedParticipant, choreographedSaga } from "../../../src/service/index.ts"
import { fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { choreographedSagaPage } from "./choreographed-saga.page.ts"
import { contending } from "./choreographed-saga/contending.ts"
import {
  accepted,
  hasCompensated,
  type OrderConstants,
  orderConstants,
  ordersOf,
  outcomeOf,
  refused,
  rejectedEarly,
  sagaEnded,
  shopOf,
  type ShopVariant,
} from "./order.ts"

/** The network and faults of a configuration. By default, events are duplicated and delayed. */
interface Scenario extends Timing, ShopVariant {
  readonly network?: Network
  readonly faults?: Faults
}

const shop = (
  constants: OrderConstants,
  { faults = {}, network = unordered({ duplication: "unbounded" }), ...shopOptions }: Scenario,
) => choreographedSaga({ ...shopOf(constants, shopOptions), network, faults })

type PropertySet = PropertySource<ReturnType<typeof shop>, OrderConstants, Scenario>

const safety: PropertySet = (system, constants) => sagaProperties(system, ordersOf(constants))
const ends: PropertySet = (system, constants) => ({
  ends: sagaEnds(system, ordersOf(constants), (order) => [outcomeOf(constants)(order)]),
})

const { again, broken, modelWith, violating } = configurationRows(shop, [safety, ends], {})

/** Services crash and recover without bound, one at a time. */
const crashes: Scenario = { faults: { crashRecovery: { total: "unbounded", maxConcurrent: 1 } } }

/** Two sagas compete for a lock on ordered channels. */
const lockOnFifo = (storesWaiting: boolean) => () => {
  const { sagas, services } = withJournal(contending(false))
  const processes = Object.entries(services).map(([self, initialData]) =>
    named(self, choreographedParticipant({ self, initialData, sagas, storesWaiting }))
  )
  const ordered = system({ ...choreographedSaga({ sagas, services, network: fifo() }).definition, processes })
  return ordered.model({ ...sagaProperties(ordered, sagas), ends: sagaEnds(ordered, sagas) })
}

/** The suite `service/choreographed-saga`. */
export const choreographedSagaSuite: Suite = suite({
  name: "service/choreographed-saga",
  aliases: ["choreographed-saga"],
  page: choreographedSagaPage,
  description: "An order across services that react to each other's events, without an orchestrator",
  source: "Richardson, Microservices Patterns (2018), chapter 4",
  constants: orderConstants,
  pairwise: { features: { compensation: hasCompensated }, progress: sagaEnded },
  configurations: [
    holds("all-done", accepted, modelWith({ network: unordered() }, safety, ends)),
    holds("crashes", refused, modelWith(crashes, safety, ends)),
    holds("crashes-accepted", accepted, modelWith({ ...crashes, hasPivot: true }, safety, ends)),
    holds("two-orders", { ...refused, orders: 2 }, modelWith(crashes, safety)),
    fuzzed(
      "all-faults",
      { ...refused, orders: 5 },
      modelWith({ network: unordered({ duplication: 2 }), faults: { crashRecovery: 2 } }, safety, ends),
      { walks: 60, depth: 150 },
      "compensation + duplication + crashRecovery",
    ),
    holds("step-throws", refused, modelWith({ ...crashes, throws: true }, safety, ends)),
    holds<OrderConstants>("lock-on-fifo", { ...accepted, orders: 2 }, lockOnFifo(true)),
    violated<OrderConstants>(
      "sabotage-waiting-blocks-channel",
      { ...accepted, orders: 2 },
      lockOnFifo(false),
      "ends",
      4,
    ),
    // Whenever one of two services is up, the other is down.
    violating("never-up-together", rejectedEarly, "ends", 6, { faults: { crashRecovery: "unbounded" } }),
    // A service does not republish events that a crash may have lost.
    broken("sabotage-event-lost", rejectedEarly, "ends", 2, "payment", { restart: (_, log) => next(log) }, {
      faults: { crashRecovery: 1 },
    }),
    // A service repeats its step on every duplicate of the previous step's event.
    broken("sabotage-done-twice", accepted, "once", 3, "stock", {
      receive: { StepDone: (original, log) => original({ ...log, steps: {} }) },
    }),
    // A service records its steps, but not its compensations.
    broken("sabotage-done-after-all", refused, "whole", 6, "stock", {
      receive: {
        StepDone: (original, log) =>
          log.steps["order1: take"] === "undone" ? original({ ...log, steps: {} }) : original(),
      },
    }),
    // The payment service does not subscribe to the stock service's failure event.
    broken("sabotage-nobody-listens", rejectedEarly, "ends", 2, "payment", { receive: { StepUndone: () => ignore } }),
    // A rejected step is reported as done, so the next one runs out of order.
    again("sabotage-done-after-all-out-of-order", "sabotage-done-after-all", {}, "inOrder", 6),
  ],
  unreachable: {
    "shipping receives StepUndone": "shipping is the last step",
  },
})
