/**
 * The choreographed saga suite: an order completes or is compensated despite crashes, and seeded bugs.
 *
 * @module
 */
import { sagaEnds, sagaProperties, withJournal } from "../../../spec/service/index.ts"
import { type Faults, fifo, ignore, named, type Network, system, unordered } from "../../../src/index.ts"
import { choreographedParticipant, choreographedSaga } from "../../../src/service/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { fuzzed, holds, violated } from "../rows.ts"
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
  page: choreographedSagaPage,
  description: "An order across services that react to each other's events, without an orchestrator",
  source: "Richardson, Microservices Patterns (2018), chapter 4",
  constants: orderConstants,
  pairwise: { features: { compensation: hasCompensated }, progress: sagaEnded },
  // dprint-ignore
  configurations: [
    holds("all-done", "No faults", { constants: accepted, model: modelWith({ network: unordered() }, safety, ends) }),
    holds("crashes", "The last step is rejected, and services crash repeatedly", {
      constants: refused, model: modelWith(crashes, safety, ends),
    }),
    holds("crashes-accepted", "Services crash repeatedly", {
      constants: accepted, model: modelWith({ ...crashes, hasPivot: true }, safety, ends),
    }),
    holds("two-orders", "Two orders, and services crash repeatedly", {
      constants: { ...refused, orders: 2 }, model: modelWith(crashes, safety),
    }),
    fuzzed("all-faults", "Five orders: a rejected step, two crashes and two duplicates", {
      constants: { ...refused, orders: 5 },
      model: modelWith({ network: unordered({ duplication: 2 }), faults: { crashRecovery: 2 } }, safety, ends),
      fuzz: { walks: 60, depth: 150 }, covers: ["compensation + duplication + crashRecovery"],
    }),
    holds("step-throws", "The last step throws, and services crash", {
      constants: refused, model: modelWith({ ...crashes, throws: true }, safety, ends),
    }),
    holds<OrderConstants>("lock-on-fifo", "Two sagas compete for a semantic lock on ordered channels", {
      constants: { ...accepted, orders: 2 }, model: lockOnFifo(true),
    }),
    violated<OrderConstants>(
      "sabotage-waiting-blocks-channel",
      "A waiting event stays at the head of an ordered channel",
      { constants: { ...accepted, orders: 2 }, model: lockOnFifo(false), violates: "ends", steps: 4 },
    ),
    violating("never-up-together", "Two services are never up at the same time", {
      constants: rejectedEarly, scenario: { faults: { crashRecovery: "unbounded" } }, violates: "ends", steps: 6,
    }),
    broken("sabotage-event-lost", "A service does not republish its events after a crash", {
      constants: rejectedEarly, scenario: { faults: { crashRecovery: 1 } }, violates: "ends", steps: 2,
      target: "payment", bug: { restart: (_, log) => next(log) },
    }),
    broken("sabotage-done-twice", "A service does not deduplicate events", {
      constants: accepted, violates: "once", steps: 3,
      target: "stock", bug: { receive: { StepDone: (original, log) => original({ ...log, steps: {} }) } },
    }),
    broken("sabotage-done-after-all", "A service does not record its compensations", {
      constants: refused, violates: "whole", steps: 6, target: "stock",
      bug: {
        receive: {
          StepDone: (original, log) =>
            log.steps["order1: take"] === "undone" ? original({ ...log, steps: {} }) : original(),
        },
      },
    }),
    broken("sabotage-nobody-listens", "A service does not subscribe to the failure event of the next step", {
      constants: rejectedEarly, violates: "ends", steps: 2,
      target: "payment", bug: { receive: { StepUndone: () => ignore } },
    }),
    again(
      "sabotage-done-after-all-out-of-order",
      "A service repeats a step that it has compensated, out of order",
      { repeats: "sabotage-done-after-all", violates: "inOrder", steps: 6 },
    ),
  ],
  unreachable: {
    "shipping receives StepUndone": "shipping is the last step",
  },
})
