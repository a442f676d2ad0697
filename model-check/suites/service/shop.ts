/**
 * The shop suite: its guarantees hold, and removing any one component breaks one of them.
 *
 * @module
 */
import { Schema } from "effect"
import {
  AnyRequests,
  orderProperties,
  ordersAnswered,
  ordersFinish,
  rejectionReleasesStock,
  shopProperties,
} from "../../../spec/service/index.ts"
import { consistentHashing, rendezvous, roundRobin } from "../../../src/balance/index.ts"
import { andThen, ignore, names, range, standsFor, timersWhen, unordered } from "../../../src/index.ts"
import { atomicService, primaryBackup } from "../../../src/replication/index.ts"
import { type ReplicatedStore, shop } from "../../../src/service/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { shown, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { primaryBackupSuite } from "../replication/primary-backup.ts"
import { fuzzed, holds } from "../rows.ts"
import { afterEachStep, type Change, next, sabotaged, send } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { shopPage } from "./shop.page.ts"
import { shopSabotage } from "./shop/sabotage.ts"
import { keepingAbortedUnits, paxosStore, throwingWhenEmpty } from "./shop/stores.ts"

const constants = {
  orders: atLeast(1, "customers, each ordering one book"),
  books: atLeast(0, "books in stock"),
  money: atLeast(0, "the balance of each card, in books"),
  services: atLeast(1, "order services"),
  attempts: atLeast(1, "attempts per customer"),
  stops: atLeast(0, "order services that stop"),
  balancer: Schema.Literals(["round robin", "rendezvous"]).annotate({
    description: "the load balancing algorithm",
  }),
  transactionOf: Schema.Literals(["order", "attempt"]).annotate({
    description: "what a transaction id identifies",
  }),
  goods: Schema.Literals(["version", "always"]).annotate({
    description: "whether a book is reserved only at the version that was read, or unconditionally",
  }),
  commitment: Schema.Literals(["twoPhase", "onePhase"]).annotate({
    description: "whether both stores vote before either commits",
  }),
  inventory: atLeast(0, "inventory servers, one of which may stop; 0 uses the atomic specification"),
  payment: atLeast(0, "payment servers, one of which may stop; 0 uses the atomic specification"),
}

type Constants = ConstantsOf<typeof constants>

/**
 * The retries and faults of a configuration. With `patience`, customers retry and messages are duplicated without
 * bound.
 */
interface Scenario extends Timing {
  readonly patience?: "endless"
  /** Whether the balancer recovers abandoned orders. It repeats work as a customer's retry does, so most configurations omit it. */
  readonly recovers?: boolean
  /** Whether an order service also restarts, and two messages are duplicated. */
  readonly isHarsh?: boolean
  /** Options of the shop that replace those derived from the constants. */
  readonly options?: Partial<Parameters<typeof shop>[0]>
}

/** The atomic specification, substituted for a replicated store that is checked to implement it. */
export const atomicStore = standsFor(
  atomicService,
  shown(primaryBackupSuite, "stops-repeated", "linearizable", "answers"),
)

const store = (servers: number): ReplicatedStore => (service) => {
  if (servers === 0) return atomicStore(service)
  const all = names("s", servers)
  const faults = { crashStop: { total: 1, of: all } }
  return primaryBackup({ ...service, servers: all, detector: "perfect", faults }).definition
}

const ordersOf = ({ orders }: Constants) =>
  range(1, orders).map((customer) => ({ item: "book", card: `card ${customer}` }))

const stockOf = ({ books }: Constants) => ({ book: books })
const moneyOf = (constants: Constants): { readonly [card: string]: number } =>
  Object.fromEntries(ordersOf(constants).map(({ card }) => [card, constants.money]))

/** Resets a customer's attempt counter after each step, which keeps the state space finite. */
const uncounted = afterEachStep((state) => next({ ...state, attempts: 1 }))

const shopOf = (constants: Constants, { isHarsh = false, options, patience, recovers = false }: Scenario) => {
  const { attempts, balancer, commitment, goods, inventory, payment, services, stops, transactionOf } = constants
  const orders = ordersOf(constants)
  const original = shop({
    orders,
    stock: stockOf(constants),
    money: moneyOf(constants),
    services,
    balancer: balancer === "rendezvous" ? rendezvous : roundRobin,
    transactionOf: transactionOf,
    goods: goods,
    commitment: commitment,
    inventory: store(inventory),
    payment: store(payment),
    attempts: patience === "endless" ? "unbounded" : attempts,
    network: unordered({ duplication: patience === "endless" ? "unbounded" : isHarsh ? 2 : 0 }),
    ...!recovers && { recoveries: 0 },
    faults: {
      crashStop: { total: stops, of: names("o", services) },
      ...isHarsh && { crashRecovery: { total: 1, of: names("o", services) } },
    },
    ...options,
  })
  return patience === "endless"
    ? sabotaged(
      original,
      "with unlimited retries",
      (process, name) => name.startsWith("c") ? uncounted(process) : process,
    )
    : original
}

type Shop = ReturnType<typeof shopOf>

const safe = (system: Shop, constants: Constants) =>
  shopProperties(system, ordersOf(constants), { ...stockOf(constants), ...moneyOf(constants) })
const releasesReservations = (system: Shop, constants: Constants) => ({
  refusedIsGivenBack: rejectionReleasesStock(system, ordersOf(constants)),
})
const costs = (system: Shop, constants: Constants) =>
  orderProperties(system, {
    orders: ordersOf(constants),
    outcome: constants.money > 0 ? "ordered" : "refused",
    services: names("o", constants.services),
  })
const liveness = (system: Shop, constants: Constants) => ({ answered: ordersAnswered(system, ordersOf(constants)) })

const finishes = (system: Shop, constants: Constants) => ordersFinish(system, ordersOf(constants))

/** The part of the state that has the connections of a least-connections balancer. */
interface Load {
  readonly balancer: { readonly balancing: { readonly connections: { readonly [server: string]: number } } }
}

const releasesLoad = ({ deadlockFree }: Shop) => ({
  loadIsReleased: deadlockFree(({ state }: any) =>
    Object.values((state as Load).balancer.balancing.connections).every((count) => count === 0)
  ),
})

const { broken, modelWith, violating } = configurationRows(shopOf, [
  safe,
  liveness,
  finishes,
  releasesLoad,
  releasesReservations,
], {})

const unboundedRetries: Scenario = { patience: "endless" }

const paymentThrows: Scenario = { options: { payment: throwingWhenEmpty(atomicStore) } }

const boundedLoad: Scenario = { options: { balancer: consistentHashing({ percent: 125, points: 1 }) } }

/** One order service stops, and the other one or the balancer restarts. */
const stopAndRestart = (renewsRecoveries: boolean): Scenario => ({
  recovers: true,
  options: {
    renewsRecoveries,
    faults: { crashStop: { total: 1, of: ["o1"] }, crashRecovery: { total: 1, of: ["balancer", "o2"] } },
  },
})

/** The order service restarts, and its Multi-Paxos client repeats a request. */
const restartOnPaxos: Scenario = {
  options: { payment: paxosStore(1), faults: { crashRecovery: { total: 1, of: ["o1"] } } },
  timers: (model) =>
    timersWhen(
      model,
      "the payment store elects its leader once, and only the customer retries",
      ({ state }: any, { process, timer }) => process === "c1" || (timer === "election" && state[process].begun === 0),
    ),
}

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

const abandoned = { ...base, attempts: 1, stops: 1 }

/** A store whose primary answers before its backup has the request. */
const answersEarly: Change = {
  receive: {
    Request: (original, _, { sequence }, { from }) =>
      andThen(original(), (state: any) => {
        const last: any = Object.values(state.sessions.answers)[0]
        return next(state, last?.sequence === sequence ? send(from, { _tag: "Response", ...last }) : [])
      }),
  },
}

/** The suite `service/shop`. */
export const shopSuite: Suite = suite({
  name: "service/shop",
  page: shopPage,
  description: "Orders, inventory and payments as microservices that survive the failure of any one server",
  source: "Gray, Notes on Data Base Operating Systems (1978)",
  constants,
  pairwise: {
    features: {
      retry: ({ state }) => state.c1.attempts > 1,
      // More services have taken an order than its customer has sent requests for.
      recovery: ({ state }, { orders, services }) =>
        names("c", orders).some((client) => {
          const key = `order of ${client}`
          const hasTaken = (
            service: string,
          ) => (key in state[service]["orders.told"] || state[service]["orders.working"]?.key === key)
          return names("o", services).filter(hasTaken).length > state[client].attempts
        }),
      storeFailover: ({ state }) =>
        ["inventory", "payment"].some((store) => `${store}.views` in state && state[`${store}.views`].view.number > 1),
    },
    progress: (before, after, { orders }) =>
      names("c", orders).some((client) => before.state[client].answer === null && after.state[client].answer !== null),
  },
  // dprint-ignore
  configurations: [
    holds("one-order", "No faults; the customer may retry prematurely", {
      constants: base, model: modelWith({}, safe, costs),
    }),
    holds("spare-money", "The stock and the card would allow a second charge", {
      constants: { ...base, books: 2, money: 2 }, model: modelWith({}, safe),
    }),
    holds("last-book", "Two customers compete for the last book, with retries", {
      constants: { ...base, orders: 2 }, model: modelWith({}, safe),
    }),
    holds("no-money", "The cards have no funds", {
      constants: { ...base, orders: 2, attempts: 1, money: 0 }, model: modelWith({}, safe, releasesReservations, costs),
    }),
    holds("service-stops", "Two customers compete for the last book, and an order service stops", {
      constants: { ...base, orders: 2, stops: 1 }, model: modelWith({}, safe),
    }),
    holds("answered-in-the-end", "An order service stops, and messages are duplicated without limit", {
      constants: { ...base, stops: 1 }, model: modelWith(unboundedRetries, safe, liveness), ignores: ["attempts"],
    }),
    holds("stores-fail-over", "A server of each store stops", {
      constants: { ...base, services: 1, attempts: 1, inventory: 2, payment: 2 }, model: modelWith({}, safe),
    }),
    holds("payment-fails-over", "A payment server stops, and the customer retries", {
      constants: { ...base, payment: 2 }, model: modelWith({}, safe), covers: ["storeFailover + crashStop"],
    }),
    // Transactions and unknown items may have any name, including those of `Object.prototype` members.
    holds<Constants>("any-requests", "A store receives arbitrary requests in any order", {
      constants: base,
      model: () =>
        AnyRequests({
          stock: { book: 1, pen: 1 },
          items: ["book", "pen", "toString"],
          transactions: ["t1", "constructor"],
        }),
    }),
    holds("customer-gives-up", "An order service stops, and the customer does not retry", {
      constants: abandoned, model: modelWith({ recovers: true }, safe, finishes), covers: ["recovery + crashStop"],
    }),
    fuzzed(
      "all-faults-5",
      "Five order services: one stops, one restarts, both stores fail over, and messages are duplicated",
      {
        constants: { ...base, orders: 2, services: 5, stops: 1, inventory: 2, payment: 2 },
        model: modelWith({ recovers: true, isHarsh: true }, safe, finishes), fuzz: { walks: 20, depth: 500 },
        covers: ["retry + recovery + storeFailover + duplication + crashRecovery"],
      },
    ),
    // The stores' budgets make that of `crashStop` unbounded above, so its witness needs stores that do not fail.
    fuzzed("service-faults-5", "Five order services: one stops, one restarts, and messages are duplicated", {
      constants: { ...base, orders: 2, services: 5, stops: 1 },
      model: modelWith({ recovers: true, isHarsh: true }, safe, finishes), fuzz: { walks: 25, depth: 300 },
      covers: ["retry + recovery + duplication + crashStop + crashRecovery"],
    }),
    holds("stop-and-restart", "An order service stops, and the other one or the balancer restarts", {
      constants: abandoned, model: modelWith(stopAndRestart(true), safe, finishes), ignores: ["stops"],
    }),
    holds("payment-throws", "The payment store throws on an empty card", {
      constants: { ...base, money: 0 }, model: modelWith(paymentThrows, safe, releasesReservations, finishes),
      ignores: ["payment"],
    }),
    holds("payment-throws-on-retry", "The payment store votes yes to one service, and throws for the other", {
      constants: base, model: modelWith(paymentThrows, safe, finishes), ignores: ["payment"],
    }),
    holds("restart-on-paxos", "The order service restarts, and its Multi-Paxos client repeats a request", {
      constants: { ...base, services: 1, money: 0 }, model: modelWith(restartOnPaxos, safe, releasesReservations),
      ignores: ["stops", "payment"],
    }),
    holds("bounded-load", "No faults; the balancer counts active requests", {
      constants: base, model: modelWith(boundedLoad, safe, releasesLoad), ignores: ["balancer"],
    }),
    violating("recovery-spent", "A restart undoes the last recovery, and recoveries are not renewed", {
      constants: abandoned, scenario: stopAndRestart(false), violates: "neverBlocked", steps: 8, ignores: ["stops"],
    }),
    broken("sabotage-failure-is-yes", "An order service takes a failed payment for a yes vote", {
      constants: { ...base, attempts: 1, money: 0 }, scenario: paymentThrows, violates: "keepsOrders", steps: 13,
      ignores: ["payment"],
      target: "o", bug: shopSabotage.failureIsYes,
    }),
    broken("sabotage-failure-is-no", "An order service takes a failed payment for a no vote", {
      constants: base, scenario: paymentThrows, violates: "refusedIsFree", steps: 23, ignores: ["payment"],
      target: "o", bug: shopSabotage.failureIsNo,
    }),
    broken("sabotage-stale-result", "A restarted order service does not await its earlier request", {
      constants: { ...base, services: 1, money: 0 }, scenario: restartOnPaxos, ignores: ["stops", "payment"],
      violates: "refusedIsGivenBack", steps: 16, target: "o", bug: shopSabotage.staleResult,
    }),
    broken("sabotage-never-released", "The balancer never releases a finished request", {
      constants: { ...base, attempts: 1 }, scenario: boundedLoad, violates: "loadIsReleased", steps: 14,
      ignores: ["balancer"],
      target: "balancer", bug: { receive: { Finished: () => ignore } },
    }),
    violating("sabotage-no-recovery", "An order service stops, the customer does not retry, and recovery is off", {
      constants: abandoned, scenario: {}, violates: "neverBlocked", steps: 6,
    }),
    violating("key-of-attempt", "Each order service generates its own transaction id", {
      constants: { ...base, books: 2, money: 2, transactionOf: "attempt" }, scenario: {},
      violates: "chargedOnce", steps: 23,
    }),
    violating("no-version", "A service reserves the book without checking the version that it read", {
      constants: { ...base, orders: 2, attempts: 1, goods: "always" }, scenario: {},
      violates: "neverNegative", steps: 10,
    }),
    // One-phase commit is harmless as long as the card has funds.
    holds("one-phase-paid", "Each store commits without a prepare phase, and the card has funds", {
      constants: { ...base, commitment: "onePhase" }, model: modelWith({}, safe, costs),
    }),
    violating("one-phase", "Each store commits without a prepare phase", {
      constants: { ...base, attempts: 1, money: 0, commitment: "onePhase" }, scenario: {}, violates: "agree", steps: 9,
    }),
    violating("one-service", "The only order service stops", {
      constants: { ...base, services: 1, stops: 1 }, scenario: unboundedRetries, violates: "answered", steps: 2,
      ignores: ["attempts"],
      kind: "flawed",
    }),
    violating("sticky-balancer", "The balancer always picks the same service, which stops", {
      constants: { ...base, stops: 1, balancer: "rendezvous" }, scenario: unboundedRetries, ignores: ["attempts"],
      violates: "answered", steps: 2, kind: "flawed",
    }),
    violating("one-server", "The inventory has a single server, which stops", {
      constants: { ...base, services: 1, attempts: 1, inventory: 1 }, scenario: {}, violates: "keepsOrders", steps: 14,
      kind: "flawed",
    }),
    broken("sabotage-answers-early", "A store acknowledges before replicating", {
      constants: { ...base, services: 1, attempts: 1, inventory: 2 }, violates: "keepsOrders", steps: 14,
      target: "inventory.s", bug: answersEarly,
    }),
    violating(
      "sabotage-not-restocked",
      "The inventory aborts a reservation, but does not return the book to the stock",
      {
        constants: { ...base, services: 1, attempts: 1, money: 0 }, ignores: ["inventory"],
        scenario: { options: { inventory: keepingAbortedUnits(atomicStore) } }, violates: "nothingIsLost", steps: 9,
      },
    ),
    broken(
      "sabotage-refuses-alone",
      "A service that sees no stock aborts an order that another service has already prepared",
      { constants: base, violates: "agree", steps: 17, target: "o", bug: shopSabotage.refusesAlone },
    ),
    broken("sabotage-asks-once", "Customers do not retry", {
      constants: { ...base, stops: 1 }, scenario: unboundedRetries, violates: "answered", steps: 3,
      ignores: ["attempts"],
      target: "c", bug: { timers: { retry: () => ignore } },
    }),
  ],
  unreachable: {
    "InProgress is sent": "an order service ignores a duplicate of the order that it is working on",
    "KeyReused is sent": "each order has its own key",
    ...Object.fromEntries(
      "Prepare Promise PartialPromise Accept Accepted Chosen Preempted Heartbeat HeartbeatAck".split(" ")
        .map((tag) => [`${tag} is sent`, "the Multi-Paxos store has one server"]),
    ),
    "payment.s1: timer heartbeat": "the Multi-Paxos store has one server",
    "o1: timer payment.retry": "only the fault matrix lets the Multi-Paxos client time out",
    ...Object.fromEntries(
      ["Join", "Complete", "State", "Chunk", "StateQuery", "HasState"].map((
        tag,
      ) => [`${tag} is sent`, "no store server rejoins"]),
    ),
    ...Object.fromEntries(
      ["inventory", "payment"].flatMap((store) => [
        [`${store}.s1 receives Copy`, "the first server is never a backup"],
        [`${store}.s2 receives Copied`, "the second server leads only when it is alone"],
      ]),
    ),
  },
})
