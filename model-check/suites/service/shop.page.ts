/**
 * The specification page of the shop.
 *
 * @module
 */
import type { Reservations } from "../../../src/service/index.ts"
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { isSent, onlyIf } from "../step-effects.ts"

const isCustomer = (process: string): boolean => /^c\d+$/.test(process)
const isService = (process: string): boolean => /^o\d+$/.test(process)

const displayName = (process: string): string => {
  const [store, server] = process.split(".")
  if (server === undefined) return process === "balancer" ? "The balancer" : process
  return server === "server"
    ? `The ${store} store`
    : server === "views"
    ? `The view service of the ${store}`
    : `${server} of the ${store}`
}

/** The reservations on a store server. */
const reservationsOf = (s: any, process: string): Reservations | undefined =>
  (s.state[process].sessions ?? s.state[process].applied)?.object

const leftAt = (s: any, process: string): string =>
  Object.entries(reservationsOf(s, process)?.items ?? {}).map(([item, { left }]) => `${item}: ${left}`).join(", ")

const resultOf = (s: any, process: string): string | undefined => {
  const { answer } = s.state[process]
  return answer?._tag === "Completed" ? String(answer.result) : undefined
}

/** Each store's phrases for preparing and committing. */
const RESERVES: { readonly [store: string]: readonly [reserves: string, takes: string] } = {
  inventory: ["reserves a book", "commits the sale"],
  payment: ["reserves the money", "commits the charge"],
}

/** Narrates how a store handles a request from an order service. */
const narrateStore = ({ after, before, message, process }: StepDetails): string => {
  const { operation } = message
  const store = displayName(process)
  if (operation._tag === "Look") return `${store} reports the stock and its version.`
  const stateIn = (s: any) => reservationsOf(s, process)?.transactions[operation.transaction]?.state
  const [reserves, takes] = RESERVES[process.split(".")[0] ?? ""] ?? []
  if (stateIn(after) === undefined) return `${store} has not recorded the order.`
  if (stateIn(before) === stateIn(after)) return `${store} repeats its earlier result.`
  switch (stateIn(after)) {
    case "prepared":
      return `${store} ${reserves}.`
    case "committed":
      return `${store} ${takes}.`
    default:
      return `${store} ${operation._tag === "Abort" ? "aborts the order" : "votes no"}.`
  }
}

/** Narrates an order service's reaction to a new order or a store's response. */
const narrateOrderService = ({ after, before, process }: StepDetails): string => {
  const [previous, current] = [before.state[process]["orders.working"], after.state[process]["orders.working"]]
  if (previous === current) return `${process} has already handled this.`
  if (current === null) return `${process} sends the result to the customer.`
  if (current.isVetoing) return `${process} learns that the reservation has failed, and asks the store for its vote.`
  switch (current.step) {
    case "look":
      return `${process} starts the order and reads the stock.`
    case "reserveGoods":
      return `${process} asks the inventory to prepare.`
    case "reserveMoney":
      return `${process} asks the payment store to prepare.`
    case "takeGoods":
      return `${process} asks the inventory to commit.`
    case "takeMoney":
      return `${process} asks the payment store to commit.`
    default:
      return `${process} asks the inventory to abort.`
  }
}

/** The summary and failure scenarios of the shop. */
export const shopPage: ProtocolPage = {
  group: "service",
  keywords: ["microservices", "distributed transaction", "order service"],
  nodes: { o: "order service" },
  purpose:
    "A microservice shop that commits orders across replicated inventory and payment stores with two-phase commit, and survives the failure of any one server.",
  idea:
    "A load balancer routes each order to a stateless order service, which reserves the goods and the money and then commits both. If that service fails, a retry or the balancer's recovery lets another one finish the order.",
  surprise: "Remove any one component, and a customer pays twice, pays for nothing, or waits forever.",
  promises:
    "No customer pays twice or for nothing, and nothing is oversold. A confirmed order survives the failure of any one server. Every reservation is eventually committed or released, even if its customer gives up.",
  assumes: "One order service and one server of each store stay up. The load balancer does not stop.",
  doesNotPromise:
    "An order may be rejected although goods are in stock, because a concurrent order has changed the version that it read. The two stores commit one after the other, so a reader can see one commit first.",
  costs: "With single-server stores, an order takes 13 messages, and one more to report it to the balancer.",
  good: {
    configuration: "one-order",
    title: "A customer orders the only book",
    reaches: (s) => resultOf(s, "c1") === "ordered",
  },
  lanes: (all) => [...all.filter(isCustomer), ...all.filter((name) => !isCustomer(name))],
  look: (s, process) => {
    if (isCustomer(process)) {
      return resultOf(s, process) === undefined
        ? "waits"
        : resultOf(s, process) === "ordered"
        ? "done"
        : "undone"
    }
    if (isService(process)) return s.state[process]["orders.working"] === null ? "free" : "waits"
    const states = new Set(Object.values(reservationsOf(s, process)?.transactions ?? {}).map(({ state }) => state))
    return states.has("committed") ? "done" : states.has("prepared") ? "waits" : "free"
  },
  looks: { waits: "in progress", done: "bought", undone: "rejected" },
  labels: { KeyedRequest: "Order", Routed: "Order", Request: "Request", Response: "Response", Completed: "Result" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    balance: (s, process) => reservationsOf(s, process) === undefined ? "–" : leftAt(s, process),
    result: (s, process) => isCustomer(process) ? resultOf(s, process) ?? "nothing" : "–",
  },
  words: {
    start: "Each customer orders a book.",
    KeyedRequest: onlyIf((step) => isSent(step, "Routed"), ({ from }) => `The balancer routes the order of ${from}.`),
    Finished: ({ message }) => `The balancer learns that the order of ${message.client} is finished.`,
    Routed: narrateOrderService,
    Request: narrateStore,
    Response: narrateOrderService,
    Completed: ({ message, process }) =>
      message.result === "ordered"
        ? `${process} receives the confirmation of its order.`
        : `${process} learns that its order is rejected.`,
    Restarted: () => "The balancer learns that a service has restarted, and sends the unfinished orders again.",
    Copy: ({ process }) => `${displayName(process)} applies the replicated request.`,
    Copied: ({ process }) => `${displayName(process)} receives the confirmation of its backup.`,
    NewView: ({ process }) => `${displayName(process)} receives the new view.`,
    timeout: (step) => {
      const { process } = step
      if ((isCustomer(process) || process === "balancer") && !isSent(step, "KeyedRequest", "Routed")) return undefined
      return isCustomer(process)
        ? `${process} times out and retries.`
        : process === "balancer" ?
        "The balancer sends the unfinished orders to the next service."
        : `${displayName(process)} suspects a server.`
    },
    stop: ({ process }) => `${displayName(process)} stops permanently.`,
  },
  formulas: {
    neverNegative: "∀ inventory server, item : left[item] ≥ 0",
    nothingIsLost: "∀ server, item : left[item] + prepared[item] + committed[item] = initial[item]",
  },
  claims: {
    chargedOnce: "no customer is charged twice",
    neverNegative: "nothing is oversold",
    agree: "no order is committed in one store and aborted in the other",
    keepsOrders: "a confirmed order stays committed",
    refusedIsFree: "a rejected order is not charged",
    answered: "every order eventually gets a result",
    loadIsReleased: "the balancer counts no load once all orders are finished",
    nothingIsLost: "quantities are conserved",
    refusedIsGivenBack: "a rejected order holds no reservation",
  },
  configurations: {
    "key-of-attempt": {
      story: {
        id: "paid-twice",
        title: "The customer retries and pays twice",
        why: "Two services process the same order under different transaction ids, so the stores see two orders.",
        end: "The customer has two books and has paid for both.",
        rule: "Pass the customer's idempotency key on to every store.",
        troubles: ["Duplicate side effects"],
      },
    },
    "no-version": {
      story: {
        id: "sold-twice",
        title: "The last book is sold twice",
        why: "Both services read the stock before either of them reserves the book.",
        end: "The stock is −1.",
        rule: "Make the reservation conditional on the version that was read.",
        troubles: ["Duplicate side effects"],
      },
    },
    "one-phase": {
      story: {
        id: "not-paid",
        title: "The book is shipped but never paid for",
        why: "The inventory committed before the payment store had voted.",
        end: "The card has no funds, and the sale cannot be rolled back.",
        rule: "Prepare in all stores before committing in any.",
        troubles: ["Partially committed transaction"],
      },
    },
    "sabotage-answers-early": {
      story: {
        id: "order-lost",
        title: "A confirmed order is lost",
        why: "Only one server had the order, and that server has stopped.",
        end: "The customer has a confirmation, but the store has no record of the order.",
        rule: "Acknowledge only after the backup has confirmed the request.",
      },
    },
  },
  next: {
    "commit/two-phase-commit": "the classic form, in which the coordinator logs the decision",
    "replication/primary-backup": "how a store survives the failure of a server",
  },
}
