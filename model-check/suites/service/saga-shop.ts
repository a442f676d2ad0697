/**
 * The suite of the shop that combines a transactional outbox with a saga.
 *
 * @module
 */
import { sagaShopEnds, sagaShopProperties } from "../../../spec/service/index.ts"
import { type Budget, type Faults, unordered } from "../../../src/index.ts"
import { sagaShop } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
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
  description: "An order that commits locally, and is then completed or compensated by a saga",
  source: "Richardson, Microservices Patterns (2018), chapters 3 and 4",
  constants,
  pairwise: {
    features: { compensation: ({ state }) => state.orders["saga.phase"] === "undoing" },
    progress: sagaEnded,
  },
  // dprint-ignore
  configurations: [
    holds("bought", "Messages are duplicated without limit", { constants: base, model: modelWith({}, safe, liveness) }),
    holds("no-money", "The card has no funds", {
      constants: { ...base, money: 0 }, model: modelWith({}, safe, liveness),
    }),
    holds("crashes", "The card has no funds, and a process crashes", {
      constants: { ...base, money: 0, crashes: 1 }, model: modelWith({}, safe, liveness),
    }),
    holds("spare-money", "One crash, and the card would allow a second charge", {
      constants: { ...base, money: 2, crashes: 1 }, model: modelWith({}, safe, liveness),
    }),
    fuzzed("all-faults", "The card has no funds: two crashes, two lost messages and two duplicates", {
      constants: { ...base, money: 0, crashes: 2 }, model: modelWith({ loss: 2, duplication: 2 }, safe, liveness),
      fuzz: { walks: 60, depth: 150 }, covers: ["compensation + loss + duplication + crashRecovery"],
    }),
    broken("sabotage-outbox-forgotten", "The outbox is not durable", {
      constants: { ...base, crashes: 1 }, violates: "ends", steps: 4,
      target: "outbox.service", bug: { forgets: ["outbox"] },
    }),
    broken("sabotage-saga-forgotten", "The orchestrator keeps its log in memory", {
      constants: { ...base, crashes: 1 }, violates: "ends", steps: 7,
      target: "orders", bug: { forgets: ["saga.phase", "saga.at"] },
    }),
    broken("sabotage-step-forgotten", "The payment service does not record its steps", {
      constants: { ...base, money: 2, crashes: 1 }, violates: "takenOnce", steps: 9,
      target: "saga.payment", bug: { forgets: ["steps"] },
    }),
    again(
      "sabotage-step-forgotten-misreported",
      "A service forgets its steps in a crash, so the reported outcome is false",
      { repeats: "sabotage-step-forgotten", violates: "toldTheTruth", steps: 10 },
    ),
    broken("sabotage-order-forgotten", "The order is not durable, although its event is", {
      constants: { ...base, crashes: 1 }, violates: "onlyCommitted", steps: 6,
      target: "outbox.service", bug: { forgets: ["committed"] },
    }),
  ],
  unreachable: {
    "InProgress is sent": "the consumer starts the saga in the step in which the event arrives",
    "saga.payment receives UndoStep": "the payment is the last step",
    "orders: timer saga.deadline": "the saga has no deadline",
  },
})
