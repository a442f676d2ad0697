/**
 * What the page of the shop says first.
 *
 * @module
 */
import type { Reservations } from "../../../../src/service/index.ts"
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isCustomer = (process: string): boolean => /^c\d+$/.test(process)
const isService = (process: string): boolean => /^o\d+$/.test(process)

const called = (process: string): string => {
  const [store, server] = process.split(".")
  if (server === undefined) return process === "balancer" ? "The balancer" : process
  return server === "server"
    ? `The ${store} store`
    : server === "views"
    ? `The view service of the ${store}`
    : `${server} of the ${store}`
}

/** What a server of a store has. */
const kept = (s: any, process: string): Reservations | undefined => s.state[process].sessions?.object

const leftAt = (s: any, process: string): string =>
  Object.entries(kept(s, process)?.items ?? {}).map(([item, { left }]) => `${item}: ${left}`).join(", ")

const told = (s: any, process: string): string | undefined => {
  const { answer } = s.state[process]
  return answer?._tag === "Completed" ? String(answer.result) : undefined
}

/** What the stores do when they reserve something, and when they take it. */
const RESERVES: { readonly [store: string]: readonly [reserves: string, takes: string] } = {
  inventory: ["reserves a book", "hands the book out"],
  payment: ["reserves the money", "takes the money from the card"],
}

/** A store is asked by a service. */
const asked = ({ after, before, message, process }: Happening): string => {
  const { operation } = message
  const store = called(process)
  if (operation._tag === "Look") return `${store} says what is left.`
  const stateIn = (s: any) => kept(s, process)?.transactions[operation.transaction]?.state
  const [reserves, takes] = RESERVES[process.split(".")[0] ?? ""] ?? []
  if (stateIn(before) === stateIn(after)) return `${store} has decided that already.`
  switch (stateIn(after)) {
    case "prepared":
      return `${store} ${reserves}.`
    case "committed":
      return `${store} ${takes}.`
    default:
      return `${store} ${operation._tag === "Abort" ? "keeps what was reserved" : "refuses"}.`
  }
}

/** A service hears from a store, or is given an order. */
const goesOn = ({ after, before, process }: Happening): string => {
  const [was, is] = [before.state[process]["orders.working"], after.state[process]["orders.working"]]
  if (was === is) return `${process} knows that already.`
  if (is === null) return `${process} tells the customer.`
  switch (is.step) {
    case "look":
      return `${process} takes the order, and asks what is left.`
    case "reserveGoods":
      return `${process} wants to reserve a book.`
    case "reserveMoney":
      return `${process} wants to reserve the money.`
    case "takeGoods":
      return `${process} takes the book.`
    case "takeMoney":
      return `${process} takes the money.`
    default:
      return `${process} gives the book back.`
  }
}

/** The page of the shop. */
export const shopPage: ProtocolPage = {
  group: "service",
  purpose: "Customers order goods from many small services, any one of which may stop.",
  idea:
    "A balancer passes each order on to one of several services. That one reserves the goods and the money, and takes both when both are reserved.",
  surprise: "Leave out any one part, and a customer pays twice, pays for nothing, or waits for ever.",
  promises:
    "Nobody pays twice, or for nothing. No more is sold than there is. What a customer was told stays true when any one server stops.",
  assumes: "Each store goes on while one of its servers is up. The balancer does not stop.",
  doesNotPromise:
    "That an order is accepted while there are goods: two that come at once may both be too late for the version that they saw.",
  costs: "13 messages for an order, with stores of one server each.",
  good: {
    configuration: "one-order",
    title: "A customer orders the only book",
    reaches: (s) => told(s, "c1") === "ordered",
  },
  lanes: (all) => [...all.filter(isCustomer), ...all.filter((name) => !isCustomer(name))],
  look: (s, process) => {
    if (isCustomer(process)) {
      return told(s, process) === undefined
        ? "waits"
        : told(s, process) === "ordered"
        ? "done"
        : "undone"
    }
    if (isService(process)) return s.state[process]["orders.working"] === null ? "free" : "waits"
    const states = new Set(Object.values(kept(s, process)?.transactions ?? {}).map(({ state }) => state))
    return states.has("committed") ? "done" : states.has("prepared") ? "waits" : "free"
  },
  looks: { waits: "not ended", done: "bought", undone: "refused" },
  labels: { KeyedRequest: "Order", Routed: "Order", Request: "Ask", Response: "Answer", Completed: "Result" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "what is left": (s, process) => kept(s, process) === undefined ? "–" : leftAt(s, process),
    "was told": (s, process) => isCustomer(process) ? told(s, process) ?? "nothing" : "–",
  },
  words: {
    start: "Each customer orders a book.",
    KeyedRequest: ({ from }) => `The balancer passes the order of ${from} on.`,
    Routed: goesOn,
    Request: asked,
    Response: goesOn,
    Completed: ({ message, process }) =>
      message.result === "ordered"
        ? `${process} hears that the book is bought.`
        : `${process} hears that there is no book.`,
    Copy: ({ process }) => `${called(process)} has a copy of the request.`,
    Copied: ({ process }) => `${called(process)} hears that the copy is there.`,
    NewView: ({ process }) => `${called(process)} hears who serves from now on.`,
    timeout: ({ process }) =>
      isCustomer(process)
        ? `${process} has waited long, and asks again.`
        : `${called(process)} takes a server for failed.`,
    stop: ({ process }) => `${called(process)} stops for good.`,
  },
  claims: {
    chargedOnce: "nobody pays twice",
    neverNegative: "no more is sold than there is",
    agree: "goods and money go together",
    keepsOrders: "what was bought stays bought",
    refusedIsFree: "who was refused does not pay",
    answered: "every order is answered in the end",
  },
  configurations: {
    "one-order": { fails: "Nothing; the customer may ask again too early" },
    "last-book": { fails: "Two customers want the last book, and ask again" },
    "no-money": { fails: "There is no money on the cards" },
    "service-stops": { fails: "The same two customers, and a service stops" },
    "answered-in-the-end": { fails: "A service stops, and messages are repeated again and again" },
    "stores-fail-over": { fails: "A server of each store stops" },
    "payment-fails-over": { fails: "A server of the payments stops, and the customer asks again" },
    "any-requests": { fails: "A store is asked for anything, in any order" },
    "key-of-attempt": {
      fails: "Each service makes a key of its own for the stores",
      story: {
        id: "paid-twice",
        title: "The customer asks again, and pays twice",
        why: "Two services work at the same order. For the stores these are two orders.",
        end: "The customer has two books, and has paid for both.",
        rule: "Pass the key of the customer on to every store.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "no-version": {
      fails: "A service takes the book, whatever has happened since it looked",
      story: {
        id: "sold-twice",
        title: "The last book is sold twice",
        why: "Both services have looked before either of them has taken it.",
        end: "There is one book less than none.",
        rule: "Take a thing only in the version that you have seen.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "one-phase-paid": { fails: "Each store takes what it has at once, and there is money" },
    "one-phase": {
      fails: "Each store takes what it has at once",
      story: {
        id: "not-paid",
        title: "The book is gone, and nobody has paid",
        why: "The book was given away before the card was looked at.",
        end: "There is no money on the card, and no way to get the book back.",
        rule: "Reserve everything first. Take it when all is reserved.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-answers-early": {
      fails: "A store answers before its second server has a copy",
      story: {
        id: "order-lost",
        title: "The order was confirmed, and is lost",
        why: "Only one server knew of it, and that one has stopped.",
        end: "The customer was told that the book is bought. The store knows nothing of it.",
        rule: "Answer when another server has a copy.",
      },
    },
    "one-server": { fails: "The inventory has one server, which stops" },
    "one-service": { fails: "There is one order service, which stops" },
    "sticky-balancer": { fails: "The balancer always chooses the same service, which stops" },
    "sabotage-refuses-alone": {
      fails: "A service that sees no book aborts the order, which another one has reserved it for",
    },
    "sabotage-asks-once": { fails: "Customers do not ask again" },
  },
  next: {
    "commit/two-phase-commit": "when the coordinator keeps the decision",
    "replication/primary-backup": "how a store goes on when a server stops",
  },
}
