/**
 * What the page of choreographed sagas says first.
 *
 * @module
 */
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { leftAt, sagaPage, saysWhatIsDone, saysWhatIsUndone } from "../saga/page.ts"

/** Whether a client is told the end of a saga in this step. */
const isTold = ({ after, before }: Happening): boolean => after.replies.length > before.replies.length

/** What a service does when it hears of another's step. */
const reacts = (says: (happening: Happening) => string) => (happening: Happening): string =>
  `${says(happening)}${isTold(happening) ? " The customer is told." : ""}`

/** The page of choreographed sagas. */
export const choreographedSagaPage: ProtocolPage = {
  group: "service",
  purpose: "An order needs several services, and nobody leads them. All of it happens, or nothing is left of it.",
  idea:
    "Each service does its step when it hears that the one before is done. If a step fails, each undoes its own, the last one first.",
  surprise: "The customer has paid, and the service that should send the parcel never hears of it.",
  promises: "Each order is done or undone in the end. No step happens twice, and none is undone twice.",
  assumes:
    "Each event arrives at some time, perhaps twice, as from a broker. A service writes down the event in the same transaction as its step.",
  doesNotPromise: "Isolation. And nobody knows how far an order is, so nobody can give it up.",
  costs: "1 message for each step, and 1 for each that is undone: half as many as with an orchestrator.",
  good: {
    configuration: "all-done",
    title: "Each service hears of the one before",
    reaches: (s) => s.replies.size > 0,
  },
  look: (s, process) => leftAt(s, process) > 0 ? "done" : "free",
  looks: { done: "has done its step" },
  lanes: (all) => ["payment", "stock", "shipping"].filter((name) => all.includes(name)),
  labels: { StepDone: "Done", StepUndone: "Undone" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "in effect": (s, process) => String(leftAt(s, process)),
  },
  words: {
    ...sagaPage.words,
    begin: (happening) =>
      happening.after.status[happening.process] === "down"
        ? `A customer orders and pays. Then the ${happening.process} crashes, before it has told anybody.`
        : "A customer orders, and pays.",
    StepDone: reacts(saysWhatIsDone),
    StepUndone: reacts(saysWhatIsUndone),
  },
  claims: sagaPage.claims ?? {},
  configurations: {
    "all-done": { fails: "Nothing" },
    crashes: { fails: "The last service refuses, and services crash again and again" },
    "crashes-accepted": { fails: "Services crash again and again" },
    "two-orders": { fails: "Two orders, and services crash again and again" },
    "never-up-together": { fails: "Two services are never up at the same time" },
    "sabotage-event-lost": {
      fails: "A service does not publish again after a crash",
      story: {
        id: "event-lost",
        title: "The customer has paid, and nobody knows",
        why: "The payment is written, and its event is not. A crash comes between the two.",
        end: "The money is there, and no parcel ever leaves.",
        rule: "Write the event in the same transaction as the data, and send it from there until it has arrived.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-done-twice": {
      fails: "A service does not know an event that it has had",
      story: {
        id: "done-twice",
        title: "The event arrives twice, and two items go",
        why: "A broker that loses nothing must send again what was not confirmed.",
        end: "Two items are gone, for one order.",
        rule: "Remember in the same transaction which events you have had.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-nobody-listens": {
      fails: "A service does not listen to what comes after it",
      story: {
        id: "nobody-listens",
        title: "The item is missing, and nobody pays back",
        why: "The stock says that it has none. Nobody has told the payment to listen to that.",
        end: "The customer has paid, and gets nothing.",
        rule: "For each event that says no, write down who must listen. Or let an orchestrator know it.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-done-after-all": { fails: "A service forgets what it has undone" },
  },
  next: {
    "service/saga": "the same with an orchestrator, which can give up",
    "service/transactional-outbox": "how an event is written with the data",
  },
}
