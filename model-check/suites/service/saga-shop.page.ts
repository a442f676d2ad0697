/**
 * The specification page of the shop with a saga.
 *
 * @module
 */
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { phaseStyle } from "./saga-style.ts"

const DATABASE = "outbox.service"
const SERVICES: { readonly [process: string]: string } = {
  "saga.stock": "the stock service",
  "saga.payment": "the payment service",
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`
const displayName = (process: string): string =>
  SERVICES[process] ?? (process === DATABASE ? "the shop" : "the orchestrator")

const left = (s: any, process: string): number => s.state[process].kept

const PHASES: { readonly [phase: string]: string } = {
  idle: "not started",
  doing: "running",
  undoing: "compensating",
  done: "done",
  undone: "compensated",
}

const phaseOf = (s: any): string => s.state.orders["saga.phase"]

/** Narrates the orchestrator's reaction to the order's event or a step's result. */
const narrateOrchestrator = ({ after, before }: StepDetails): string => {
  const [previous, current] = [before, after].map((s) => s.state.orders)
  if (current["saga.phase"] === previous["saga.phase"] && current["saga.at"] === previous["saga.at"]) {
    return "The orchestrator has already handled this."
  }
  switch (phaseOf(after)) {
    case "done":
      return "The orchestrator reports that the saga is complete."
    case "undone":
      return "The orchestrator reports that the saga is compensated."
    case "undoing":
      return "The orchestrator requests the compensation of the previous step."
    default:
      return "The orchestrator requests the next step."
  }
}

const changes = ({ after, before, process }: StepDetails, does: string): string =>
  left(after, process) === left(before, process)
    ? `${sentence(displayName(process))} changes nothing.`
    : `${sentence(displayName(process))} ${does}.`

/** The summary and failure scenarios of the shop with a saga. */
export const sagaShopPage: ProtocolPage = {
  group: "service",
  purpose:
    "A shop that combines a transactional outbox with an orchestrated saga to take goods and money from two services that share no transaction.",
  idea:
    "The shop commits the order and its event in one database. The event starts a saga, which takes the goods and then charges the card, or returns the goods.",
  surprise: "Without a durable outbox, one crash leaves a committed order that no service ever processes.",
  promises:
    "Nothing is taken twice. Every committed order eventually completes or is compensated, and the customer learns which.",
  assumes: "Every process that crashes restarts with its disk intact.",
  doesNotPromise: "Orders are not isolated: others see the goods as taken, even if they are returned later.",
  costs: "The event takes 2 messages, and so does each step.",
  good: {
    configuration: "bought",
    title: "The goods are in stock, and the card has funds",
    reaches: (s) => phaseOf(s) === "done",
  },
  lanes: (all) => [DATABASE, "orders", ...Object.keys(SERVICES)].filter((name) => all.includes(name)),
  look: (s, process) => {
    if (process === "orders") return phaseStyle(phaseOf(s))
    if (process === DATABASE) return s.state[process].committed.length > 0 ? "done" : "free"
    return Object.values(s.state[process].steps).includes("done") ? "done" : "free"
  },
  looks: { waits: "in progress", done: "done", undone: "compensated" },
  labels: {
    KeyedRequest: "Ordered",
    Completed: "Ack",
    DoStep: "Take",
    UndoStep: "Return",
    StepDone: "Done",
    StepRefused: "Rejected",
    StepUndone: "Returned",
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    order: (s, process) => process === "orders" ? PHASES[phaseOf(s)] ?? "" : "–",
    left: (s, process) => process in SERVICES ? String(left(s, process)) : "–",
  },
  words: {
    start: "No order has been placed yet.",
    begin: "A customer orders.",
    commit: "The shop commits the order together with its event.",
    KeyedRequest: narrateOrchestrator,
    Completed: "The shop marks the event as sent.",
    DoStep: (event) => changes(event, "deducts one"),
    UndoStep: (event) => changes(event, "restores it"),
    StepDone: narrateOrchestrator,
    StepRefused: narrateOrchestrator,
    StepUndone: narrateOrchestrator,
    timeout: ({ process }) =>
      process === DATABASE ? "The relay sends the events in the outbox." : "The orchestrator retries.",
    crash: ({ process }) => `${sentence(displayName(process))} crashes.`,
    restart: ({ process }) => `${sentence(displayName(process))} restarts.`,
  },
  claims: {
    takenOnce: "nothing is taken twice",
    onlyCommitted: "nothing is taken for an uncommitted order",
    toldTheTruth: "the reported outcome is true",
    ends: "every committed order eventually gets an outcome",
  },
  configurations: {
    "sabotage-outbox-forgotten": {
      story: {
        id: "nobody-hears",
        title: "The order is committed, but its event is lost",
        why: "The event was only in memory when the shop crashed.",
        end: "The order is never processed.",
        rule: "Write the event to the database in the order's transaction.",
      },
    },
  },
  next: {
    "service/shop": "the same order with two-phase commit",
    "service/saga": "the failure modes of a saga",
    "service/transactional-outbox": "how events are published reliably",
  },
}
