/**
 * The specification page of choreographed sagas.
 *
 * @module
 */
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { narrateCompensation, narrateStep, sagaPage, stepsInEffect } from "./saga.page.ts"

/** Whether a client is notified of a saga's outcome in this step. */
const isNotified = ({ after, before }: StepDetails): boolean => after.replies.length > before.replies.length

/** Narrates a service's reaction to an event, and any notification of the customer. */
const reacts = (narrate: (event: StepDetails) => string) => (event: StepDetails): string =>
  `${narrate(event)}${isNotified(event) ? " The customer is notified." : ""}`

/** The summary and failure scenarios of choreographed sagas. */
export const choreographedSagaPage: ProtocolPage = {
  group: "service",
  keywords: ["choreography", "event-driven saga"],
  usedIn: "Event-driven microservices that communicate through a broker such as Kafka or RabbitMQ.",
  nodes: { payment: "service", stock: "service", shipping: "service" },
  purpose:
    "A choreographed saga runs a transaction across services through events, without an orchestrator: either every step commits, or the committed steps are compensated.",
  idea:
    "Each service runs its step when it receives the event of the previous step. If a step is rejected, failure events travel backwards and each service compensates its own step.",
  surprise: "One crash between a commit and its event, and the paid order never reaches shipping.",
  promises:
    "Every saga eventually completes or is fully compensated. Each step and each compensation takes effect at most once.",
  assumes:
    "Events are delivered at least once, as by a broker. A service records its event in the same transaction as its step.",
  doesNotPromise:
    "Sagas are not isolated. No process knows the overall progress of a saga, so none can abort it after a deadline.",
  costs: "Each step and each compensation takes 1 message, half as many as with an orchestrator.",
  good: {
    configuration: "all-done",
    title: "Each service reacts to the previous step's event",
    reaches: (s) => s.replies.size > 0,
  },
  look: (s, process) => stepsInEffect(s, process) > 0 ? "done" : "free",
  looks: { done: "step committed" },
  lanes: (all) => ["payment", "stock", "shipping"].filter((name) => all.includes(name)),
  labels: { StepDone: "Done", StepUndone: "Undone" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "in effect": (s, process) => String(stepsInEffect(s, process)),
  },
  words: {
    ...sagaPage.words,
    begin: "A customer orders and pays.",
    StepDone: reacts(narrateStep),
    StepUndone: reacts(narrateCompensation),
  },
  claims: sagaPage.claims ?? {},
  configurations: {
    "sabotage-event-lost": {
      story: {
        id: "event-lost",
        title: "The customer has paid, but the event is lost",
        why: "The service crashes after committing the payment and before publishing the event.",
        end: "The payment stands, and no parcel is ever shipped.",
        rule: "Write the event in the same transaction as the data, and publish it from there until it is delivered.",
        troubles: ["Partially committed transaction"],
      },
    },
    "sabotage-done-twice": {
      story: {
        id: "done-twice",
        title: "A duplicate event takes two items from stock",
        why: "A broker with at-least-once delivery resends any event that was not acknowledged.",
        end: "Two items are gone for one order.",
        rule: "Record each processed event in the same transaction as its effect.",
        troubles: ["Duplicate side effects"],
      },
    },
    "sabotage-nobody-listens": {
      story: {
        id: "nobody-listens",
        title: "The item is out of stock, and nobody refunds",
        why: "The stock service publishes a failure event, but the payment service does not subscribe to it.",
        end: "The customer has paid and receives nothing.",
        rule: "List the subscribers of every failure event, or let an orchestrator handle failures.",
        troubles: ["Partially committed transaction"],
      },
    },
  },
  next: {
    "service/saga": "the orchestrated form, which supports deadlines",
    "service/transactional-outbox": "how to write an event atomically with the data",
  },
}
