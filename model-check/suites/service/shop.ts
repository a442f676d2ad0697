/**
 * A shop of small services: it holds what it promises, and breaks a promise without any one of its ingredients.
 *
 * @module
 */
import { Schema } from "effect"
import {
  AnyRequests,
  orderProperties,
  ordersAnswered,
  refusedIsGivenBack,
  shopProperties,
} from "../../../spec/service/index.ts"
import { rendezvous, roundRobin } from "../../../src/balance/index.ts"
import { andThen, ignore, names, range, standsFor, unordered } from "../../../src/index.ts"
import { atomicService, primaryBackup } from "../../../src/replication/index.ts"
import { type ReplicatedStore, shop } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, shown, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { primaryBackupSuite } from "../replication/primary-backup.ts"
import { afterEachStep, type Change, next, sabotaged, send } from "../sabotage.ts"
import { shopPage } from "./shop/page.ts"
import { shopSabotage } from "./shop/sabotage.ts"

const constants = {
  orders: atLeast(1, "customers, each of whom orders a book"),
  books: atLeast(0, "how many books there are"),
  money: atLeast(0, "for how many books there is money on each card"),
  services: atLeast(1, "order services"),
  attempts: atLeast(1, "how often each customer asks"),
  stops: atLeast(0, "order services that stop"),
  balancer: Schema.Literals(["round robin", "rendezvous"]).annotate({
    description: "how the balancer chooses a service",
  }),
  transactionOf: Schema.Literals(["order", "attempt"]).annotate({
    description: "what the stores know a transaction by",
  }),
  goods: Schema.Literals(["version", "always"]).annotate({
    description: "whether a service takes a book in the version that it has seen, or whatever has happened since",
  }),
  commitment: Schema.Literals(["twoPhase", "onePhase"]).annotate({
    description: "whether both stores vote before one of them commits",
  }),
  inventory: atLeast(0, "servers that keep the inventory, one of which may stop; 0 for their specification"),
  payment: atLeast(0, "the same of the payments"),
}

type Constants = ConstantsOf<typeof constants>

/** Where any message may come again and again, customers ask until they are answered. */
interface Circumstances extends Timing {
  readonly patience?: "endless"
}

/** A replicated store, which the specification may stand for. */
const specified = standsFor(atomicService, shown(primaryBackupSuite, "stops-repeated", "linearizable", "answers"))

const store = (servers: number): ReplicatedStore => (service) => {
  if (servers === 0) return specified(service)
  const all = names("s", servers)
  const faults = { crashStop: { total: 1, of: all } }
  return primaryBackup({ ...service, servers: all, detector: "perfect", faults }).definition
}

const ordersOf = ({ orders }: Constants) =>
  range(1, orders).map((customer) => ({ item: "book", card: `card ${customer}` }))

const stockOf = ({ books }: Constants) => ({ book: books })
const moneyOf = (constants: Constants): { readonly [card: string]: number } =>
  Object.fromEntries(ordersOf(constants).map(({ card }) => [card, constants.money]))

/** It does not matter how often a customer has asked. */
const uncounted = afterEachStep((state) => next({ ...state, attempts: 1 }))

const shopOf = (constants: Constants, { patience }: Circumstances) => {
  const { attempts, balancer, commitment, goods, inventory, payment, services, stops, transactionOf } = constants
  const orders = ordersOf(constants)
  const made = shop({
    orders,
    stock: stockOf(constants),
    money: moneyOf(constants),
    services,
    balancer: balancer === "rendezvous" ? rendezvous : roundRobin,
    transactionOf: transactionOf as "order" | "attempt",
    goods: goods as "version" | "always",
    commitment: commitment as "twoPhase" | "onePhase",
    inventory: store(inventory),
    payment: store(payment),
    attempts: patience === "endless" ? "unbounded" : attempts,
    network: unordered({ duplication: patience === "endless" ? "unbounded" : 0 }),
    faults: { crashStop: { total: stops, of: names("o", services) } },
  })
  return patience === "endless"
    ? sabotaged(made, "asked again and again", (process, name) => name.startsWith("c") ? uncounted(process) : process)
    : made
}

type Shop = ReturnType<typeof shopOf>

const safe = (system: Shop, constants: Constants) =>
  shopProperties(system, ordersOf(constants), { ...stockOf(constants), ...moneyOf(constants) })
const givesBack = (system: Shop, constants: Constants) => ({
  refusedIsGivenBack: refusedIsGivenBack(system, ordersOf(constants)),
})
const costs = (system: Shop, constants: Constants) =>
  orderProperties(system, {
    orders: ordersOf(constants),
    outcome: constants.money > 0 ? "ordered" : "refused",
    services: names("o", constants.services),
  })
const inTheEnd = (system: Shop, constants: Constants) => ({ answered: ordersAnswered(system, ordersOf(constants)) })

const { broken, claiming, violating } = claims(shopOf, [safe, inTheEnd], {})

const patient: Circumstances = { patience: "endless" }

const base = {
  orders: 1,
  books: 1,
  money: 1,
  services: 2,
  attempts: 2,
  stops: 0,
  balancer: "round robin",
  transactionOf: "order",
  goods: "version",
  commitment: "twoPhase",
  inventory: 0,
  payment: 0,
} as const

/** A store whose primary answers before its backup has the request. */
const answersEarly: Change = {
  receive: {
    Request: (usual, _, { sequence }, { from }) =>
      andThen(usual(), (state: any) => {
        const last: any = Object.values(state.sessions.answers)[0]
        return next(state, last?.sequence === sequence ? send(from, { _tag: "Response", ...last }) : [])
      }),
  },
}

/** The suite `service/shop`. */
export const shopSuite: Suite = suite({
  name: "service/shop",
  page: shopPage,
  aliases: ["shop", "microservices"],
  description: "Orders, goods and payments in small services, of which any one may stop",
  source: "Gray, Notes on Data Base Operating Systems (1978)",
  constants,
  configurations: [
    holds("one-order", base, claiming({}, safe, costs), 287, 535, 28),
    holds("last-book", { ...base, orders: 2 }, claiming({}, safe), 16145, 47305, 43),
    holds(
      "no-money",
      { ...base, orders: 2, attempts: 1, money: 0 },
      claiming({}, safe, givesBack, costs),
      517,
      881,
      23,
    ),
    holds("service-stops", { ...base, orders: 2, stops: 1 }, claiming({}, safe), 63347, 207121, 44),
    holds("answered-in-the-end", { ...base, stops: 1 }, claiming(patient, safe, inTheEnd), 5371, 57821, 31),
    holds(
      "stores-fail-over",
      { ...base, services: 1, attempts: 1, inventory: 2, payment: 2 },
      claiming({}, safe),
      29970,
      102461,
      34,
    ),
    holds("payment-fails-over", { ...base, payment: 2 }, claiming({}, safe), 60662, 241338, 43),
    // A transaction, and an item that is not there, may be called whatever they like.
    holds<Constants>(
      "any-requests",
      base,
      () =>
        AnyRequests({
          stock: { book: 1, pen: 1 },
          items: ["book", "pen", "toString"],
          transactions: ["t1", "constructor"],
        }),
      1938,
      26677,
      9,
    ),
    violating("key-of-attempt", { ...base, books: 2, money: 2, transactionOf: "attempt" }, "chargedOnce", 23, {}),
    violating("no-version", { ...base, orders: 2, attempts: 1, goods: "always" }, "neverNegative", 10, {}),
    // Where there is money, nobody notices.
    holds("one-phase-paid", { ...base, commitment: "onePhase" }, claiming({}, safe, costs), 251, 467, 28),
    violating("one-phase", { ...base, attempts: 1, money: 0, commitment: "onePhase" }, "agree", 9, {}),
    violating("one-service", { ...base, services: 1, stops: 1 }, "answered", 2, patient),
    violating("sticky-balancer", { ...base, stops: 1, balancer: "rendezvous" }, "answered", 2, patient),
    violating("one-server", { ...base, services: 1, attempts: 1, inventory: 1 }, "keepsOrders", 14, {}),
    broken(
      "sabotage-answers-early",
      { ...base, services: 1, attempts: 1, inventory: 2 },
      "keepsOrders",
      14,
      "inventory.s",
      answersEarly,
    ),
    broken("sabotage-refuses-alone", base, "agree", 17, "o", shopSabotage.refusesAlone),
    broken(
      "sabotage-asks-once",
      { ...base, stops: 1 },
      "answered",
      3,
      "c",
      { timers: { retry: () => ignore } },
      patient,
    ),
  ],
  unreachable: {
    "InProgress is sent": "who asks again too early gets the answer to the first attempt",
    "KeyReused is sent": "each order has a key of its own",
    ...Object.fromEntries(
      ["Join", "Complete", "State"].map((tag) => [`${tag} is sent`, "who stops does not come back"]),
    ),
    ...Object.fromEntries(
      ["inventory", "payment"].flatMap((store) => [
        [`${store}.s1 receives Copy`, "the first server is never a backup"],
        [`${store}.s2 receives Copied`, "where the second server leads, it is alone"],
      ]),
    ),
  },
})
