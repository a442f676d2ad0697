/**
 * What the page of idempotency keys says first.
 *
 * @module
 */
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const SERVICE = "service"

const ANSWERS: { readonly [tag: string]: string } = {
  Completed: "it is done",
  InProgress: "please wait",
  KeyReused: "the key is in use",
}

/** How often the service has done something, for a client that asks for it. */
const times = (s: any): number => s.object.service.length

/** What the service does with a request. */
const saysWhatItFinds = ({ after, before, from }: Happening): string => {
  const [working, known] = [after.state.service.working, before.state.service]
  if (working.length > known.working.length) {
    if (after.status.service === "down") return `The service begins with the request of ${from}, and crashes.`
    return known.working.length + known.done.length > 0
      ? `The service does not find the key, and begins with the request of ${from} ${
        known.working.length > 0 ? "too" : "again"
      }.`
      : `The service has never seen the key, and begins with the request of ${from}.`
  }
  return `The service finds the key of ${from}${after.status.service === "down" ? ", and crashes" : ""}.`
}

/** The page of idempotency keys. */
export const idempotencyKeyPage: ProtocolPage = {
  group: "service",
  purpose: "A client that hears nothing asks again, and its card is charged only once.",
  idea:
    "The client makes a key before it asks, and sends it with each attempt. The service works once for each key, and then repeats its answer.",
  surprise: "Two requests look for the key at the same moment. Neither finds it, and both charge the card.",
  promises:
    "Each request has its effect at most once, whatever crashes, and whatever is lost, late or repeated. In the end every client that goes on asking has its answer.",
  assumes:
    "The effect and the key are written in one transaction. A client keeps its key, also in a crash, and stops asking before the key is forgotten.",
  doesNotPromise:
    "An order of the requests. Nor anything for an effect outside of the database, unless the key is passed on to where it happens.",
  costs:
    "2 messages, and a row for each request as long as its key lives. No write to disk that the effect does not need.",
  good: {
    configuration: "asked-twice",
    title: "Two requests with one key, and it happens once",
    reaches: ({ answer }) => answer.c1?._tag === "Completed" && answer.c2?._tag === "Completed",
  },
  lanes: ([service = "", first = "", ...others]) => [first, service, ...others],
  look: (s, process) => {
    if (process !== SERVICE) return s.answer[process]?._tag === "Completed" ? "done" : "free"
    return new Set(s.object.service).size < times(s) ? "undone" : times(s) > 0 ? "done" : "free"
  },
  looks: { done: "done", undone: "done twice" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "has done": (s, process) => process === SERVICE ? s.object.service.join(", ") || "nothing" : "–",
    "was told": (s, process) => process === SERVICE ? "–" : ANSWERS[s.answer[process]?._tag] ?? "nothing",
  },
  labels: { KeyedRequest: "Order, key k", Completed: "Done", InProgress: "Wait", KeyReused: "Refused" },
  words: {
    start: "Each client sends its order, with the same key.",
    KeyedRequest: saysWhatItFinds,
    Completed: ({ process }) => `${process} hears that its order is done.`,
    InProgress: ({ process }) => `${process} hears that the service is still at it.`,
    KeyReused: ({ process }) => `${process} hears that another order has this key.`,
    timeout: ({ after, before, process }) =>
      process !== SERVICE
        ? `${process} has waited long enough, and asks again.`
        : times(after) > 1 && new Set(after.object.service).size === new Set(before.object.service).size
        ? "The service charges the card again."
        : `The service charges the card${after.status.service === "down" ? ", and crashes" : ""}.`,
    tick: "Time passes.",
    crash: ({ process }) => process === SERVICE ? "The service crashes." : `${process} crashes.`,
    restart: ({ process }) => process === SERVICE ? "The service is back." : `${process} is back, and asks again.`,
    lose: ({ from, message }) =>
      message._tag === "KeyedRequest" ? `The request of ${from} is lost.` : "The answer is lost.",
  },
  claims: {
    once: "each order is done at most once",
    mayAnswerAll: "every client may be answered",
    toldIsDone: "an order of which a client hears that it is done is done",
    worksAwake: "the service has an alarm as long as it works",
    asksAgain: "a client has an alarm as long as it may ask again",
    inTheEnd: "every client hears in the end what became of its order",
  },
  configurations: {
    "asked-twice": { fails: "Nothing" },
    crashes: { fails: "One crash, one message lost, one repeated" },
    lossy: { fails: "Messages are lost or repeated again and again" },
    "key-reused": { fails: "Two different orders have the same key, and one crash" },
    "forgotten-in-time": { fails: "The key is forgotten when nobody asks any more" },
    "forgotten-drifting": { fails: "The same, and the clock of the service is too fast" },
    "sabotage-look-then-charge": {
      fails: "The service looks for the key, and claims it only when it is done",
      story: {
        id: "look-then-charge",
        title: "Two requests look first, and both charge",
        why: "The key is written when the card is charged. Until then, nobody can see that somebody is at it.",
        end: "The card is charged twice, with one key.",
        rule: "Claim the key first, in one step that only one can win, such as an insert into a unique column.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "client-down-too-long": {
      fails: "A client is down for longer than its key lives",
      story: {
        id: "key-expired",
        title: "A retry comes after the key has expired",
        why: "The client was down, or its request lay in a queue. The service has forgotten the key by then.",
        end: "The order is done for a second time.",
        rule:
          "Look at the clock before you ask again. When the key may have expired, find out first what has happened.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-not-compared": {
      fails: "The service does not compare the order with the first one",
      story: {
        id: "not-compared",
        title: "The client hears that its order is done",
        why: "Two clients have made the same key. The service repeats the answer to the first one.",
        end: "c1 believes that its order is done. Nobody has ever looked at it.",
        rule: "Keep the request with its key, and refuse another one.",
      },
    },
    "sabotage-claim-outlives-crash": {
      fails: "After a crash, the key is in use, and nobody is at it",
      story: {
        id: "in-progress-for-ever",
        title: "“Please wait”, for ever",
        why: "The service has noted that it works on the order, and crashed. When it is back, it works on nothing.",
        end: "The client asks again and again, and the order is never done.",
        rule: "Let the claim end with the process that has it, as the lock of a session does.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-key-forgotten": { fails: "The service forgets its keys in a crash" },
    "forgotten-too-soon": { fails: "The key is forgotten one tick too soon" },
    "forgotten-too-soon-drifting": { fails: "The same, and the clock of the service is too fast" },
  },
  next: {
    "replication/redundant-workers": "what the key must name",
    "commit/two-phase-commit": "when the effect is in several databases",
  },
}
