/**
 * What the page of redundant workers says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const SERVICE = "service"

const TIMES = ["not yet", "once", "twice"]

/** The page of redundant workers. */
export const redundantWorkersPage: ProtocolPage = {
  group: "replication",
  purpose: "A task is done although workers fail, and only once: a card is charged, a letter is sent.",
  idea:
    "Several workers ask for the same task, again and again. Each request has a key that names the task. The service does nothing for a key that it knows.",
  surprise: "One slow answer, and the card is charged twice.",
  promises:
    "The task is done at most once, whatever crashes, and whatever is lost, late or repeated. In the end it is done.",
  assumes:
    "The service writes the key and does the task in one step, as in one transaction of a database. All workers use the same key.",
  doesNotPromise:
    "Anything if the effect is outside of the database, as with a letter. Then choose: at most once, or at least once.",
  costs: "2 messages for each worker, and one write to disk.",
  good: {
    configuration: "same-key",
    title: "Two workers ask, and it is done once",
    reaches: ({ isDone }) => isDone.w1 && isDone.w2,
  },
  lanes: ([service = "", first = "", ...others]) => [first, service, ...others],
  look: (s, process) =>
    process !== SERVICE
      ? s.isDone[process] ? "done" : "free"
      : s.performed.service > 1
      ? "undone"
      : s.performed.service === 1
      ? "done"
      : "free",
  looks: { done: "done", undone: "done twice" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "has done it": (s, process) => process === SERVICE ? TIMES[s.performed.service] ?? "many times" : "–",
    "knows it": (s, process) => process === SERVICE ? "–" : s.isDone[process] ? "yes" : "no",
  },
  labels: { Perform: "Do it", Performed: "Done" },
  words: {
    start: "Each worker asks for the task.",
    Perform: ({ after, before, from }) =>
      after.performed.service === before.performed.service
        ? "The service knows the key, and does nothing."
        : after.status.service === "down"
        ? "The service does the task, and crashes."
        : before.performed.service === 0
        ? `The service does the task for ${from}.`
        : `The service does it again, for ${from}.`,
    Performed: ({ process }) => `${process} hears that it is done.`,
    timeout: ({ after, before, process }) =>
      `${process} has waited long, and ${
        after.state[process].attempts > before.state[process].attempts ? "asks again" : "does nothing"
      }.`,
    restart: ({ process }) => process === SERVICE ? "The service is back." : `${process} is back.`,
    lose: ({ from, message }) => message._tag === "Perform" ? `The request of ${from} is lost.` : "The answer is lost.",
  },
  claims: {
    once: "it is done once",
    doneIsDone: "what a worker takes for done is done",
    inTheEnd: "it is done in the end",
  },
  configurations: {
    "same-key": { fails: "Nothing" },
    "one-crash": { fails: "Somebody crashes, and a message is lost" },
    crashes: { fails: "Two crashes, one message lost, one repeated" },
    lossy: { fails: "Messages are lost or repeated again and again" },
    "slow-taken-for-dead": {
      fails: "One worker, started again, and no key",
      story: {
        id: "slow-answer",
        title: "The answer is slow, and it happens twice",
        why: "The worker has heard nothing, so it asks again. But the service has done the task already.",
        end: "The card is charged twice.",
        rule: "Give each request a key that names the task, and do nothing for a key that is known.",
        troubles: ["Something happens twice, such as a payment", "A server is taken for dead, and is not"],
      },
    },
    "key-of-attempt": {
      fails: "The key names the attempt",
      story: {
        id: "new-key",
        title: "Each attempt has a new key",
        why: "The worker makes a new key when it asks again. So the service takes it for another task.",
        end: "The service has two keys, and has done it twice.",
        rule: "Make the key before the first attempt, and keep it.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-key-forgotten": {
      fails: "The service forgets its keys in a crash",
      story: {
        id: "key-forgotten",
        title: "The service restarts, and does it again",
        why: "It kept the keys only in memory. So it does not know that it has done the task.",
        end: "The key was the same, and it has happened twice.",
        rule: "Write the key in the same transaction as the effect.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "sabotage-not-restarted": {
      fails: "A worker does not ask again",
      story: {
        id: "never-done",
        title: "A message is lost, and nothing ever happens",
        why: "The worker asks only once. Nobody else knows of the task.",
        end: "The task is never done.",
        rule: "Ask again until the service answers.",
      },
    },
    "no-key": { fails: "Two workers, and no key" },
    "key-of-worker": { fails: "The key names the worker" },
  },
  next: {
    "service/idempotency-key": "how a service keeps the keys",
    "lock/fenced-lease": "lets only one of them work at a time",
    "commit/two-phase-commit": "when several databases take part",
  },
}
