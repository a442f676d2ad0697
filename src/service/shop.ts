/**
 * # A microservice shop
 *
 * An application that survives the failure of any one server, composed from existing parts: customers with an
 * {@link idempotencyKey}, a {@link roundRobin} load balancer, and two replicated stores, such as {@link primaryBackup},
 * for the inventory and the payments. The new part is the order services. They are clients of both stores, and
 * coordinate *two-phase commit* between them (Gray, *Notes on Data Base Operating Systems*, 1978).
 *
 * | process | role |
 * |---|---|
 * | customer | sends its order with a key, and retries until it gets a result |
 * | balancer | routes each request to an order service, and sends an order that stays unfinished to the next one |
 * | order service | reads the stock, reserves the goods at that version and then the money, commits both, and responds |
 * | store | records its vote on each order, and responds once all its servers have it |
 *
 * An order service stores nothing about an order on disk. The stores keep the votes, which never change and alone
 * determine the decision. Any service can therefore finish an order that another one started, and reaches the same
 * decision.
 *
 * **Guarantees.** A customer pays at most once per order. Nothing is oversold. No order commits in one store and aborts
 * in the other. A confirmed order survives the failure of any one server.
 *
 * **Liveness.** Every order gets a result if its customer keeps retrying, retransmitted messages eventually arrive, and
 * one order service and one server of each store stay up. If the customer gives up, the balancer's recovery still
 * finishes the order, so no reservation is blocked forever.
 *
 * | rule | what happens without it | shown by |
 * |---|---|---|
 * | the stores identify an order by the customer's key | two services both charge for it | `key-of-attempt` |
 * | the reservation checks the version that was read | the last book is sold twice | `no-version` |
 * | both stores vote before either commits | the goods are gone, and the payment fails | `one-phase` |
 * | only the stores' votes decide | one service aborts an order that another commits | `sabotage-refuses-alone` |
 * | each store has a second server | a confirmed order is lost | `one-server` |
 * | a store replicates before it responds | a confirmed order is lost | `sabotage-answers-early` |
 * | there is a second order service | orders get no result | `one-service` |
 * | the balancer moves on to another service | it keeps choosing the stopped one | `sticky-balancer` |
 * | customers retry | an order sent to a stopped service gets no result | `sabotage-asks-once` |
 * | the balancer recovers unfinished orders | a reservation is blocked forever when its service stops and its customer gives up | `sabotage-no-recovery` |
 * | recovery starts again after a restart | a crash undoes the last recovery, and the reservation is blocked | `recovery-spent` |
 * | only a yes vote lets an order proceed | an order whose payment throws is confirmed | `sabotage-failure-is-yes` |
 * | after a failure, the service obtains a vote with `Veto` | one service rejects an order that another charges | `sabotage-failure-is-no` |
 * | a restarted service first awaits the results of its earlier requests | it takes them for those of the next order | `sabotage-stale-result` |
 * | the balancer releases a finished request | the load that its algorithm counts only grows | `sabotage-never-released` |
 *
 * Recovery repeats an order's work just as a retry does. To keep them small, the suite's configurations that are not
 * about recovery turn it off.
 *
 * **Assumes** that the balancer does not stop permanently, that the stores and their clients tolerate the faults, and
 * that each customer has one order. With a bounded number of recoveries, an order service that loses its disk counts as
 * stopped, and no connection may break, since that loses any number of messages. A store may throw on a reservation;
 * the service then sends it `Veto`, which rejects the order unless the store has voted yes. If it throws on a veto, a
 * commit or an abort, or does not know `Veto`, the order stays unanswered until a retry or a recovery succeeds.
 *
 * **Costs** 13 sequential messages for an accepted order, one more to report it to the balancer, and the replication
 * within the stores. The balancer forces two writes per order.
 *
 * **Not guaranteed.** An order may be rejected although goods are in stock, if a concurrent order has changed the
 * version. The stores commit sequentially, so a reader can see one commit before the other. Stores never forget
 * an order.
 *
 * If the whole system is too large to check, {@link standsFor} replaces a store with {@link atomicService}, given a
 * check that justifies it.
 *
 * @module
 */
import { Data } from "effect"
import type { Balancer } from "../balance/balancer.ts"
import { countsRequests } from "../balance/release.ts"
import { roundRobin } from "../balance/round-robin.ts"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import type { ServiceDefinition } from "../replication/atomic-service.ts"
import { named, type SystemDefinition } from "../system/blueprint.ts"
import { composedSystem } from "../system/composition/composed-system.ts"
import { subsystem } from "../system/composition/subsystem.ts"
import type { Network } from "../system/environment/network.ts"
import { atMost } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import type { AnyProcess } from "../system/process/process.ts"
import { type Attempts, keyedClient } from "./idempotency-key/constructors.ts"
import { loadBalancer, type OrderRecovery } from "./shop/load-balancer.ts"
import { orderService } from "./shop/order-service.ts"
import { type OrderTaking, orderTaking, type ShopOrder } from "./shop/order-taking.ts"
import { reservations } from "./shop/reservations.ts"

export { loadBalancer, type OrderRecovery, RoutedMessage } from "./shop/load-balancer.ts"
export { OrderResult, type OrderTaking, orderTaking, ShopOrder, StoreRequest } from "./shop/order-taking.ts"
export * from "./shop/reservations.ts"

/**
 * An order names an item or a card that does not exist.
 *
 * @category Errors
 */
export class UnknownItem extends Data.TaggedError("UnknownItem")<{
  readonly store: "inventory" | "payment"
  readonly item: string
  readonly known: ReadonlyArray<string>
}> {
  override get message(): string {
    return `there is no ${this.item} in the ${this.store} store; expected one of: ${this.known.join(", ") || "none"}`
  }
}

/**
 * Creates a replicated service with clients `c1`, `c2`, …, such as `primaryBackup` or a specification that stands for
 * it.
 *
 * @category Shop
 */
export type ReplicatedStore = (service: ServiceDefinition) => SystemDefinition<any>

/**
 * A shop: customers `c1`, `c2`, …, a `balancer`, order services `o1`, `o2`, …, and the stores `inventory` and
 * `payment`.
 *
 * By default, `recoveries` gives every service one turn, and one more for each message that the network may lose, and
 * starts again after each restart. On `connections`, pass `recoveries: "unbounded"`.
 *
 * @throws {@link UnknownItem} when an order names an unknown item or card.
 *
 * @example
 * ```ts
 * import { fifo } from "touchstone"
 * import { primaryBackup } from "touchstone/replication"
 * import { shop, type ReplicatedStore } from "touchstone/service"
 *
 * const store: ReplicatedStore = (service) => primaryBackup({ ...service, servers: ["s1", "s2"], detector: "perfect" }).definition
 * const { definition } = shop({
 *   orders: [{ item: "book", card: "Ann's" }],
 *   stock: { book: 1 },
 *   money: { "Ann's": 1 },
 *   services: 2,
 *   inventory: store,
 *   payment: store,
 *   network: fifo(),
 * })
 * definition.processes.map(({ name }) => name)
 * // => ["inventory.views", "inventory.s1", "inventory.s2", "payment.views", "payment.s1", "payment.s2", "balancer", "o1", "o2", "c1"]
 * ```
 *
 * @category Shop
 */
export const shop = (
  definition: Attempts & OrderRecovery & Partial<OrderTaking> & {
    /** The orders, one per customer. */
    readonly orders: ReadonlyArray<ShopOrder>
    /** The initial stock of each item. */
    readonly stock: { readonly [item: string]: number }
    /** The initial balance of each card. */
    readonly money: { readonly [card: string]: number }
    /** The number of order services. */
    readonly services: number
    /** The replication protocol of the inventory. */
    readonly inventory: ReplicatedStore
    /** The replication protocol of the payment store. */
    readonly payment: ReplicatedStore
    /** Distributes the orders over the services. Defaults to {@link roundRobin}. */
    readonly balancer?: Balancer<any, null>
    /** The network between the processes. */
    readonly network: Network
    /** Faults in addition to those of the stores. */
    readonly faults?: Faults
  },
) => {
  const {
    balancer = roundRobin,
    commitment = "twoPhase",
    faults = {},
    goods = "version",
    inventory,
    money,
    network,
    orders,
    payment,
    recoverAfter,
    recoveries: givenRecoveries,
    renewsRecoveries: givenRenewal,
    services,
    stock,
    transactionOf = "order",
    ...attempts
  } = knownOptions(
    "shop",
    definition,
    [
      "attempts",
      "backOff",
      "recoveries",
      "recoverAfter",
      "renewsRecoveries",
      "transactionOf",
      "goods",
      "commitment",
      "orders",
      "stock",
      "money",
      "services",
      "inventory",
      "payment",
      "balancer",
      "network",
      "faults",
    ],
  )
  for (const { card, item } of orders) {
    if (!Object.hasOwn(stock, item)) throw new UnknownItem({ store: "inventory", item, known: Object.keys(stock) })
    if (!Object.hasOwn(money, card)) throw new UnknownItem({ store: "payment", item: card, known: Object.keys(money) })
  }
  const servers = names("o", services)
  const losses = atMost("loss", network.loss)
  // Every service gets a turn, and one more for each message that may be lost.
  const turns = Math.max(0, (losses + 1) * services - 1)
  const recoveries = givenRecoveries ?? (turns === Infinity ? "unbounded" : turns)
  // A sole service has no other to recover its orders, but can finish them after a restart.
  const renewsRecoveries = givenRenewal ??
    (givenRecoveries === undefined && (turns > 0 || Boolean(faults.crashRecovery)))
  const isRenewed = renewsRecoveries && recoveries !== "unbounded"
  const restartCopies = !isRenewed ? 0 : losses === Infinity ? 1 : losses + 1
  const taking = {
    commitment,
    goods,
    transactionOf,
    ...recoveries !== 0 && { balancer: "balancer" },
    ...(isRenewed || countsRequests(balancer)) && { notices: { to: "balancer", restartCopies } },
  }
  // The store clients have no workload of their own: the order service supplies their operations.
  const clients = servers.map(() => ({ operations: [], requests: "unbounded" as const }))
  const roleBindings = Object.fromEntries(names("c", services).map((client, index) => [client, servers[index]]))
  const goodsStore = subsystem("inventory", inventory({ object: reservations(stock), clients, network }), roleBindings)
  const moneyStore = subsystem("payment", payment({ object: reservations(money), clients, network }), roleBindings)
  const serviceOf = (self: string, client: string): AnyProcess =>
    orderService({
      orders: orderTaking(self, taking),
      inventory: goodsStore.roles[client],
      payment: moneyStore.roles[client],
    })
  return composedSystem({
    options: definition,
    name: "a shop",
    subsystems: [goodsStore, moneyStore],
    processes: [
      named(
        "balancer",
        loadBalancer(servers, balancer, {
          recoveries,
          renewsRecoveries,
          releasesFinished: countsRequests(balancer),
          ...recoverAfter !== undefined && { recoverAfter },
        }),
      ),
      ...servers.map((self, index) => named(self, serviceOf(self, `c${index + 1}`))),
      ...names("c", orders.length).map((name, index) =>
        named(name, keyedClient({ service: "balancer", key: `order of ${name}`, request: orders[index], ...attempts }))
      ),
    ],
    network,
    faults,
  })
}
