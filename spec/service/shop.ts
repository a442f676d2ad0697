/**
 * # A shop
 *
 * The end-to-end properties of a shop: of its customers, its inventory and its payments.
 *
 * @module
 */
import type { CommonVariables, Language, Processes, Properties } from "../../src/index.ts"
import type { KeyedAnswer, OrderResult, ShopOrder } from "../../src/service/index.ts"
import { copyOf, retainsCommit, serversOf, stateOf } from "./shop-stores.ts"

/**
 * The variables that these properties read: the states of the stores' servers and of the customers.
 *
 * @category Shop
 */
export type ShopVariables = Pick<CommonVariables<Processes>, "state" | "status">

/**
 * The parts of a shop system that its properties need.
 *
 * @category Shop
 */
export interface Shop extends Pick<Language<ShopVariables>, "always" | "eventually"> {
  readonly definition: { readonly processes: Processes }
}

/** The orders of the customers `c1`, `c2`, …. */
type Orders = ReadonlyArray<ShopOrder>

type Outcome = typeof OrderResult.Type

/** The initial quantity of each item, and the initial balance of each card. */
type InitialQuantities = { readonly [item: string]: number }

/** The fields of an order service that hold its latest request to each store. */
type OrderService = Record<"inventory.asked" | "payment.asked", { readonly sequence: number } | null>

const keyOf = (customer: string) => `order of ${customer}`

/** The result that a customer has received, if any. */
const resultOf = ({ state }: any, customer: string): Outcome | undefined => {
  const answer: KeyedAnswer | null = state[customer].answer
  return answer?._tag === "Completed" ? answer.result as Outcome : undefined
}

/**
 * The invariants of a shop. Except in `keepsOrders`, only running servers are considered.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `chargedOnce` | a card is charged at most once per order | `∀ card, payment server : committed[card] ≤ orders[card]` |
 * | `neverNegative` | nothing is oversold | `∀ inventory server, item : left[item] ≥ 0` |
 * | `nothingIsLost` | quantities are conserved | `∀ server, item : left[item] + prepared[item] + committed[item] = initial[item]` |
 * | `agree` | no order is committed in one store and aborted in the other | `∀ o : {inventory[o], payment[o]} ≠ {committed, aborted}` |
 * | `keepsOrders` | in each store, a server that has not stopped has the commit of a confirmed order | `∀ o, store : told[o] = ordered ⇒ ∃ surviving server of store : state[o] = committed ∨ Commit(o) ∈ unapplied log` |
 * | `refusedIsFree` | a rejected order is not charged | `∀ o : told[o] = refused ⇒ payment[o] ≠ committed` |
 *
 * @param initial - the initial quantity of each item, and the initial balance of each card.
 * @throws InvalidDefinition when no server of a store keeps its state as the shipped services do.
 *
 * @category Shop
 */
export const shopProperties = (system: Shop, orders: Orders, initial: InitialQuantities): Properties => {
  const { always } = system
  const [inventory, payment] = [serversOf(system, "inventory"), serversOf(system, "payment")]
  const customer = orders.map((_, index) => `c${index + 1}`)
  return {
    chargedOnce: always(
      { card: [...new Set(orders.map(({ card }) => card))], server: payment },
      (s, { card, server }) =>
        Object.values(copyOf(s, server)?.transactions ?? {})
          .filter((taken) => taken.item === card && taken.state === "committed").length <=
        orders.filter((order) => order.card === card).length,
    ),
    neverNegative: always(
      { server: inventory },
      (s, { server }) => Object.values(copyOf(s, server)?.items ?? {}).every(({ left }) => left >= 0),
    ),
    nothingIsLost: always({ server: [...inventory, ...payment] }, (s, { server }) => {
      const { items = {}, transactions = {} } = copyOf(s, server) ?? {}
      const reserved = (item: string) =>
        Object.values(transactions).filter((taken) => taken.item === item && taken.state !== "aborted").length
      return Object.entries(items).every(([item, { left }]) => left + reserved(item) === initial[item])
    }),
    agree: always({ customer, goods: inventory, money: payment }, (s, { customer, goods, money }) => {
      const states = new Set([goods, money].map((server) => stateOf(copyOf(s, server), keyOf(customer))))
      return !states.has("committed") || !states.has("aborted")
    }),
    keepsOrders: always(
      { customer, store: [inventory, payment] },
      (s, { customer, store }) =>
        resultOf(s, customer) !== "ordered" ||
        store.some((server) => retainsCommit(s, server, keyOf(customer))),
    ),
    refusedIsFree: always(
      { customer, server: payment },
      (s, { customer, server }) =>
        resultOf(s, customer) !== "refused" || stateOf(copyOf(s, server), keyOf(customer)) !== "committed",
    ),
  }
}

/**
 * A rejected order holds no reservation in the inventory. This is an invariant only if the inventory has a single
 * server.
 *
 * @category Shop
 */
export const rejectionReleasesStock = (system: Shop, orders: Orders) =>
  system.always(
    { customer: orders.map((_, index) => `c${index + 1}`), server: serversOf(system, "inventory") },
    (s, { customer, server }) =>
      resultOf(s, customer) !== "refused" || stateOf(copyOf(s, server), keyOf(customer)) === "aborted",
  )

/**
 * The cost and the possible outcomes of orders.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `fewRequests` | per order, a service sends at most three requests to the inventory and two to the payment store | `∀ service : inventoryRequests ≤ 3 · orders ∧ paymentRequests ≤ 2 · orders` |
 * | `mayBeTold` | each customer can receive this outcome | `told[c] = outcome` |
 *
 * @category Shop
 */
export const orderProperties = (
  { always, reachable }: Shop & Pick<Language<ShopVariables>, "reachable">,
  { orders, outcome, services }: {
    readonly orders: Orders
    readonly outcome: "ordered" | "refused"
    readonly services: ReadonlyArray<string>
  },
): Properties => ({
  fewRequests: always({ service: services }, ({ state }, { service }) => {
    const requestCount = (store: "inventory" | "payment"): number =>
      (state[service] as OrderService)[`${store}.asked`]?.sequence ?? 0
    return requestCount("inventory") <= 3 * orders.length && requestCount("payment") <= 2 * orders.length
  }),
  mayBeTold: reachable(
    { customer: orders.map((_, index) => `c${index + 1}`) },
    (s, { customer }) => resultOf(s, customer) === outcome,
  ),
})

/**
 * Every customer eventually receives the result of its order.
 *
 * @category Shop
 */
export const ordersAnswered = ({ eventually }: Shop, orders: Orders) =>
  eventually(
    { customer: orders.map((_, index) => `c${index + 1}`) },
    (s, { customer }) => resultOf(s, customer) !== undefined,
  )

/**
 * Recovery: every order that was started is finished, even if its customer gives up.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `neverBlocked` | no reservation is left in a terminal state | `terminal ⇒ ∀ store, t : state[store][t] ≠ prepared` |
 * | `commitsInBoth` | in a terminal state, an order is committed in both stores or in neither | `terminal ⇒ ∀ t : committed(inventory, t) ⇔ committed(payment, t)` |
 *
 * @category Shop
 */
export const ordersFinish = (
  system: Shop & Pick<Language<ShopVariables>, "deadlockFree">,
  orders: Orders,
): Properties => {
  const keys = orders.map((_, index) => keyOf(`c${index + 1}`))
  const servers = { inventory: serversOf(system, "inventory"), payment: serversOf(system, "payment") }
  const has = (s: object, store: "inventory" | "payment", key: string, state: ReturnType<typeof stateOf>): boolean =>
    servers[store].some((server) => stateOf(copyOf(s, server), key) === state)
  return {
    neverBlocked: system.deadlockFree((s) =>
      !keys.some((key) => has(s, "inventory", key, "prepared") || has(s, "payment", key, "prepared"))
    ),
    commitsInBoth: system.deadlockFree((s) =>
      keys.every((key) => has(s, "inventory", key, "committed") === has(s, "payment", key, "committed"))
    ),
  }
}
