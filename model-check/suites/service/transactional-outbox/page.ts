/**
 * What the page of the transactional outbox says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const SERVICE = "service"

/** How often the consumer has done something for an order. */
const times = (s: any, order: string): number => s.object.consumer.filter((done: unknown) => done === order).length

/** The page of the transactional outbox. */
export const transactionalOutboxPage: ProtocolPage = {
  group: "service",
  purpose: "A service writes an order into its database, and another service hears of it: always, and only then.",
  idea:
    "The service writes the event into its own database too, in the same transaction. A relay sends it from there until the consumer answers.",
  surprise: "The order is saved, the server crashes, and nobody else ever hears of the order.",
  promises:
    "The consumer hears of each committed order, and of no other. It acts on each once, whatever crashes, and whatever is lost, late or repeated.",
  assumes: "The consumer writes the number of the event and what it does about it in one transaction.",
  doesNotPromise: "That events come in the order in which they were committed, or at once.",
  costs: "2 messages for each event, and a table that the relay looks through again and again.",
  good: {
    configuration: "two-orders",
    title: "The order is committed, and the consumer hears of it",
    reaches: ({ object, state }) =>
      object.consumer.length === 1 && state.service.outbox.some(({ isSent }: any) => isSent),
  },
  look: (s, process) => {
    if (process === SERVICE) return s.committed.service.length > 0 ? "done" : "free"
    const done: ReadonlyArray<string> = s.object.consumer
    return done.some((order) => times(s, order) > 1 || !s.committed.service.includes(order))
      ? "undone"
      : done.length > 0
      ? "done"
      : "free"
  },
  looks: { done: "has the order", undone: "has done what it should not" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "has committed": (s, process) => process === SERVICE ? s.committed.service.join(", ") || "nothing" : "–",
    "has acted on": (s, process) => process === SERVICE ? "–" : s.object.consumer.join(", ") || "nothing",
  },
  labels: { KeyedRequest: "Event", Completed: "Done" },
  words: {
    start: "The outbox is empty.",
    begin: ({ after, args: { order } }) => {
      const number = after.state.service.lastId
      return after.status.service === "down"
        ? `The service begins the transaction of ${order}, and crashes.`
        : `The service begins the transaction of ${order}: its event gets the number ${number}.`
    },
    commit: ({ after, args: { order } }) =>
      after.status.service === "down"
        ? `The service commits ${order}, and crashes.`
        : `The service commits ${order}.`,
    KeyedRequest: ({ after, before, message: { request } }) =>
      times(after, request.value) === times(before, request.value)
        ? "The consumer knows the event, and only answers."
        : times(after, request.value) > 1
        ? `The consumer acts on ${request.value} again.`
        : `The consumer acts on ${request.value}${after.status.consumer === "down" ? ", and crashes" : ""}.`,
    Completed: "The relay marks the event: it is sent.",
    timeout: ({ after, before }) =>
      after.network.length > before.network.length
        ? "The relay looks into the outbox, and sends what it finds."
        : "The relay looks into the outbox, and sends nothing new.",
    crash: ({ process }) => process === SERVICE ? "The service crashes." : "The consumer crashes.",
    restart: ({ process }) => process === SERVICE ? "The service is back." : "The consumer is back.",
    lose: ({ message }) => message._tag === "KeyedRequest" ? "The event is lost on its way." : "The answer is lost.",
  },
  claims: {
    onlyCommitted: "the consumer acts on committed orders only",
    once: "it acts on each at most once",
    allMarked: "the relay has nothing left to send, again and again",
    inTheEnd: "in the end it has acted on every committed order",
  },
  configurations: {
    "two-orders": { fails: "Messages are lost or repeated again and again" },
    "every-tick": { fails: "The same, while the relay looks every tick" },
    crashes: { fails: "The same, and one crash" },
    "sabotage-order-then-event": {
      fails: "No outbox: first the order, then the event",
      story: {
        id: "order-then-event",
        title: "The order is saved, and nobody knows",
        why: "The event was to be sent after the transaction. When the service is back, it does not know that.",
        end: "The customer has an order that is never shipped.",
        rule: "Write the event in the transaction of the order, and send it from there.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-event-then-order": {
      fails: "No outbox: first the event, then the order",
      story: {
        id: "event-then-order",
        title: "An order is shipped that does not exist",
        why: "The event is sent while the transaction is open. It may still fail, and the event cannot be taken back.",
        end: "The consumer has acted on an order that is not in the database.",
        rule: "Send nothing before the order is committed.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-above-the-last": {
      fails: "The relay asks for numbers above the last one that it has sent",
      story: {
        id: "above-the-last",
        title: "The relay skips an event, for ever",
        why:
          "Numbers are given when transactions begin. The relay has sent number 2 when the transaction with number 1 commits.",
        end: "The event of o1 stays in the outbox. The relay never looks below number 2 again.",
        rule: "Mark each event that was sent, and ask for those without a mark.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-mark-apart": {
      fails: "The consumer writes the number of the event in a transaction of its own",
      story: {
        id: "mark-apart",
        title: "The consumer crashes, and ships twice",
        why: "It has shipped the order, and not yet noted the event. So the relay sends that again.",
        end: "The customer gets two parcels.",
        rule: "Write the number of the event in the transaction of its effect.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-marked-too-early": { fails: "The relay marks an event when it sends it, and not when it is answered" },
    "sabotage-not-idempotent": { fails: "The consumer does not look for the number of the event" },
  },
  next: {
    "service/idempotency-key": "how the consumer knows what it has done",
    "commit/two-phase-commit": "when both must commit at the same time",
  },
}
