/**
 * What the page of the shop with a saga says first.
 *
 * @module
 */
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const DATABASE = "outbox.service"
const SERVICES: { readonly [process: string]: string } = { "saga.stock": "the stock", "saga.payment": "the payment" }

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`
const called = (process: string): string =>
  SERVICES[process] ?? (process === DATABASE ? "the shop" : "the orchestrator")

const left = (s: any, process: string): number => s.state[process].kept

const PHASES: { readonly [phase: string]: string } = {
  idle: "not begun",
  doing: "goes on",
  undoing: "goes back",
  done: "done",
  undone: "undone",
}

const phaseOf = (s: any): string => s.state.orders["saga.phase"]

/** The orchestrator hears of a step, or of the order. */
const goesOn = ({ after, before }: Happening): string => {
  const [was, is] = [before, after].map((s) => s.state.orders)
  if (is["saga.phase"] === was["saga.phase"] && is["saga.at"] === was["saga.at"]) {
    return "The orchestrator knows that already."
  }
  switch (phaseOf(after)) {
    case "done":
      return "The customer is told that all is done."
    case "undone":
      return "The customer is told that nothing is left of the order."
    case "undoing":
      return "The orchestrator goes back a step."
    default:
      return "The orchestrator asks for the next step."
  }
}

const changes = ({ after, before, process }: Happening, does: string): string =>
  left(after, process) === left(before, process)
    ? `${sentence(called(process))} changes nothing.`
    : `${sentence(called(process))} ${does}.`

/** The page of the shop with a saga. */
export const sagaShopPage: ProtocolPage = {
  group: "service",
  purpose: "An order needs goods and money from two services, which have no transaction in common.",
  idea:
    "The shop commits the order with an event in the same database. The event begins a saga, which takes the goods and the money, or gives the goods back.",
  surprise: "The order is saved, the shop crashes, and nobody ever hears of it.",
  promises:
    "Nothing is taken twice. In the end an order has all that it needs, or nothing, and the customer is told which.",
  assumes: "Whoever crashes comes back with what is on its disk.",
  doesNotPromise: "Isolation: others see that the goods are taken, also if they are given back.",
  costs: "2 messages for the event, and 2 for each step.",
  good: {
    configuration: "bought",
    title: "The goods are there, and so is the money",
    reaches: (s) => phaseOf(s) === "done",
  },
  lanes: (all) => [DATABASE, "orders", ...Object.keys(SERVICES)].filter((name) => all.includes(name)),
  look: (s, process) => {
    if (process === "orders") {
      const phase = phaseOf(s)
      return phase === "done" || phase === "undone" ? phase : phase === "idle" ? "free" : "waits"
    }
    if (process === DATABASE) return s.state[process].committed.length > 0 ? "done" : "free"
    return Object.values(s.state[process].steps).includes("done") ? "done" : "free"
  },
  looks: { waits: "not ended", done: "done", undone: "undone" },
  labels: {
    KeyedRequest: "Ordered",
    Completed: "Heard",
    DoStep: "Take",
    UndoStep: "Give back",
    StepDone: "Done",
    StepRefused: "No",
    StepUndone: "Back",
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    order: (s, process) => process === "orders" ? PHASES[phaseOf(s)] ?? "" : "–",
    left: (s, process) => process in SERVICES ? String(left(s, process)) : "–",
  },
  words: {
    start: "Nobody has ordered yet.",
    begin: "A customer orders.",
    commit: "The shop commits the order, and its event with it.",
    KeyedRequest: goesOn,
    Completed: "The shop marks the event as sent.",
    DoStep: (happening) => changes(happening, "gives one"),
    UndoStep: (happening) => changes(happening, "takes it back"),
    StepDone: goesOn,
    StepRefused: goesOn,
    StepUndone: goesOn,
    timeout: ({ process }) =>
      process === DATABASE ? "The relay sends the events in the outbox." : "The orchestrator asks again.",
    crash: ({ process }) => `${sentence(called(process))} crashes.`,
    restart: ({ process }) => `${sentence(called(process))} is back.`,
  },
  claims: {
    takenOnce: "nothing is taken twice",
    onlyCommitted: "nothing is taken for an order that is not committed",
    toldTheTruth: "the customer is told the truth",
    ends: "every order ends",
  },
  configurations: {
    bought: { fails: "Messages are repeated again and again" },
    "no-money": { fails: "There is no money" },
    crashes: { fails: "There is no money, and somebody crashes" },
    "sabotage-outbox-forgotten": {
      fails: "The events are not in the database",
      story: {
        id: "nobody-hears",
        title: "The order is saved, and nobody knows it",
        why: "The event was only in memory when the shop crashed.",
        end: "The order waits for ever.",
        rule: "Write the event into the database, in the transaction of the order.",
      },
    },
    "sabotage-saga-forgotten": { fails: "The orchestrator keeps its log in memory" },
    "sabotage-step-forgotten": { fails: "The payment does not remember what it has done" },
  },
  next: {
    "service/shop": "the same order, in which goods and money go together at once",
    "service/saga": "what can go wrong with a saga",
    "service/transactional-outbox": "how events are published once",
  },
}
