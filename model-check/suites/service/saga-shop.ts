/**
 * The suite of the shop that combines a transactional outbox with a saga.
 *
 * @module
 */
import { sagaShopEnds, sagaShopProperties } from "../../../spec/service/index.ts"
import { type Budget, type Faults, unordered } from "../../../src/index.ts"
import { sagaShop } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../shipped-suite.ts"
import { sagaEnded } from "./order.ts"
import { sagaShopPage } from "./saga-shop.page.ts"

const constants = {
  books: atLeast(0, "books in stock"),
  money: atLeast(0, "the balance of the card, in books"),
  crashes: atLeast(0, "crashes of any process, each followed by a restart"),
}

type Constants = ConstantsOf<typeof constants>

interface Scenario extends Timing {
  readonly loss?: Budget
  readonly duplication?: Budget
  readonly faults?: Faults
}

const servicesOf = ({ books, money }: Constants) => ({ stock: books, payment: money })

const takesOne = (left: number) => left > 0 ? left - 1 : undefined

const shopOf = (constants: Constants, { duplication = "unbounded", faults, loss = 0 }: Scenario) =>
  sagaShop({
    steps: [
      { name: "take", service: "stock", does: takesOne, undoes: (left: number) => left + 1 },
      { name: "charge", service: "payment", does: takesOne },
    ],
    services: servicesOf(constants),
    network: unordered({ duplication, loss }),
    faults: faults ?? { crashRecovery: constants.crashes },
  })

type Shop = ReturnType<typeof shopOf>

const safe = (system: Shop, constants: Constants) => sagaShopProperties(system, servicesOf(constants))
const liveness = (system: Shop) => ({ ends: sagaShopEnds(system) })

const { again, broken, modelWith } = configurationRows(shopOf, [safe, liveness], {})

const base = { books: 1, money: 1, crashes: 0 }

/** The suite `service/saga-shop`. */
export const sagaShopSuite: Suite = suite({
  name: "service/saga-shop",
  page: sagaShopPage,
  aliases: ["saga-shop"],
  description: "An order that commits locally, and is then completed or compensated by a saga",
  source: "Richardson, Microservices Patterns (2018), chapters 3 and 4",
  constants,
  pairwise: {
    features: { compensation: ({ state }) => state.orders["saga.phase"] === "undoing" },
    progress: sagaEnded,
  },
  configurations: [
    holds("bought", base, modelWith({}, safe, liveness)),
    holds("no-money", { ...base, money: 0 }, modelWith({}, safe, liveness)),
    holds("crashes", { ...base, money: 0, crashes: 1 }, modelWith({}, safe, liveness)),
    holds("spare-money", { ...base, money: 2, crashes: 1 }, modelWith({}, safe, liveness)),
    fuzzed("all-faults", { ...base, money: 0, crashes: 2 }, modelWith({ loss: 2, duplication: 2 }, safe, liveness), {
      walks: 60,
      depth: 150,
    }, "compensation + loss + duplication + crashRecovery"),
    broken("sabotage-outbox-forgotten", { ...base, crashes: 1 }, "ends", 4, "outbox.service", { forgets: ["outbox"] }),
    broken("sabotage-saga-forgotten", { ...base, crashes: 1 }, "ends", 7, "orders", {
      forgets: ["saga.phase", "saga.at"],
    }),
    broken("sabotage-step-forgotten", { ...base, money: 2, crashes: 1 }, "takenOnce", 9, "saga.payment", {
      forgets: ["steps"],
    }),
    // A service forgets its steps in a crash, so the reported outcome is false.
    again("sabotage-step-forgotten-misreported", "sabotage-step-forgotten", {}, "toldTheTruth", 10),
    // The order is not durable, although its event is.
    broken("sabotage-order-forgotten", { ...base, crashes: 1 }, "onlyCommitted", 6, "outbox.service", {
      forgets: ["committed"],
    }),
  ],
  unreachable: {
    "InProgress is sent": "the consumer starts the saga in the step in which the event arrives",
    "saga.payment receives UndoStep": "the payment is the last step",
    "orders: timer saga.deadline": "the saga has no deadline",
  },
})
