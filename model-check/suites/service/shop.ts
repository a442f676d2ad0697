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
import { covering, fuzzed, holds, shown, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { primaryBackupSuite } from "../replication/primary-backup.ts"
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

const releasesLoad = ({ deadlockFree }: Shop) => ({
  loadIsReleased: deadlockFree(({ state }: any) =>
    Object.values(state.balancer.balancing.connections).every((count) => count === 0)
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
  aliases: ["shop", "microservices"],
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
  configurations: [
    holds("one-order", base, modelWith({}, safe, costs)),
    holds("spare-money", { ...base, books: 2, money: 2 }, modelWith({}, safe)),
    holds("last-book", { ...base, orders: 2 }, modelWith({}, safe)),
    holds("no-money", { ...base, orders: 2, attempts: 1, money: 0 }, modelWith({}, safe, releasesReservations, costs)),
    holds("service-stops", { ...base, orders: 2, stops: 1 }, modelWith({}, safe)),
    holds("answered-in-the-end", { ...base, stops: 1 }, modelWith(unboundedRetries, safe, liveness)),
    holds("stores-fail-over", { ...base, services: 1, attempts: 1, inventory: 2, payment: 2 }, modelWith({}, safe)),
    covering(
      holds("payment-fails-over", { ...base, payment: 2 }, modelWith({}, safe)),
      "storeFailover + crashStop",
    ),
    // Transactions and unknown items may have any name, including those of `Object.prototype` members.
    holds<Constants>("any-requests", base, () =>
      AnyRequests({
        stock: { book: 1, pen: 1 },
        items: ["book", "pen", "toString"],
        transactions: ["t1", "constructor"],
      })),
    covering(
      holds("customer-gives-up", abandoned, modelWith({ recovers: true }, safe, finishes)),
      "recovery + crashStop",
    ),
    fuzzed(
      "all-faults-5",
      { ...base, orders: 2, services: 5, stops: 1, inventory: 2, payment: 2 },
      modelWith({ recovers: true, isHarsh: true }, safe, finishes),
      { walks: 20, depth: 500 },
      "retry + recovery + storeFailover + duplication + crashRecovery",
    ),
    // The stores' budgets make that of `crashStop` unbounded above, so its witness needs stores that do not fail.
    fuzzed(
      "service-faults-5",
      { ...base, orders: 2, services: 5, stops: 1 },
      modelWith({ recovers: true, isHarsh: true }, safe, finishes),
      { walks: 25, depth: 300 },
      "retry + recovery + duplication + crashStop + crashRecovery",
    ),
    holds("stop-and-restart", abandoned, modelWith(stopAndRestart(true), safe, finishes)),
    holds("payment-throws", { ...base, money: 0 }, modelWith(paymentThrows, safe, releasesReservations, finishes)),
    holds("payment-throws-on-retry", base, modelWith(paymentThrows, safe, finishes)),
    holds(
      "restart-on-paxos",
      { ...base, services: 1, money: 0 },
      modelWith(restartOnPaxos, safe, releasesReservations),
    ),
    holds("bounded-load", base, modelWith(boundedLoad, safe, releasesLoad)),
    violating("recovery-spent", abandoned, "neverBlocked", 8, stopAndRestart(false)),
    broken(
      "sabotage-failure-is-yes",
      { ...base, attempts: 1, money: 0 },
      "keepsOrders",
      13,
      "o",
      shopSabotage.failureIsYes,
      paymentThrows,
    ),
    broken("sabotage-failure-is-no", base, "refusedIsFree", 23, "o", shopSabotage.failureIsNo, paymentThrows),
    broken(
      "sabotage-stale-result",
      { ...base, services: 1, money: 0 },
      "refusedIsGivenBack",
      16,
      "o",
      shopSabotage.staleResult,
      restartOnPaxos,
    ),
    broken("sabotage-never-released", { ...base, attempts: 1 }, "loadIsReleased", 14, "balancer", {
      receive: { Finished: () => ignore },
    }, boundedLoad),
    violating("sabotage-no-recovery", abandoned, "neverBlocked", 6, {}),
    violating("key-of-attempt", { ...base, books: 2, money: 2, transactionOf: "attempt" }, "chargedOnce", 23, {}),
    violating("no-version", { ...base, orders: 2, attempts: 1, goods: "always" }, "neverNegative", 10, {}),
    // One-phase commit is harmless as long as the card has funds.
    holds("one-phase-paid", { ...base, commitment: "onePhase" }, modelWith({}, safe, costs)),
    violating("one-phase", { ...base, attempts: 1, money: 0, commitment: "onePhase" }, "agree", 9, {}),
    violating("one-service", { ...base, services: 1, stops: 1 }, "answered", 2, unboundedRetries),
    violating("sticky-balancer", { ...base, stops: 1, balancer: "rendezvous" }, "answered", 2, unboundedRetries),
    violating("one-server", { ...base, services: 1, attempts: 1, inventory: 1 }, "keepsOrders", 14, {}),
    broken(
      "sabotage-answers-early",
      { ...base, services: 1, attempts: 1, inventory: 2 },
      "keepsOrders",
      14,
      "inventory.s",
      answersEarly,
    ),
    // The inventory aborts a reservation, but does not return the book to the stock.
    violating("sabotage-not-restocked", { ...base, services: 1, attempts: 1, money: 0 }, "nothingIsLost", 9, {
      options: { inventory: keepingAbortedUnits(atomicStore) },
    }),
    broken("sabotage-refuses-alone", base, "agree", 17, "o", shopSabotage.refusesAlone),
    broken(
      "sabotage-asks-once",
      { ...base, stops: 1 },
      "answered",
      3,
      "c",
      { timers: { retry: () => ignore } },
      unboundedRetries,
    ),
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
