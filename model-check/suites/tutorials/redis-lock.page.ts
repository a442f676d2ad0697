/**
 * The text of the specification page for the Redis lock of tutorials.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const SERVER = "server"

/** The page for the Redis lock of tutorials. */
export const tutorialLockPage: ProtocolPage = {
  group: "tutorials",
  purpose:
    "The distributed lock that many tutorials build on a single Redis key, with its common bugs and their fixes.",
  idea: "SET acquires the lock, and DEL releases it. The key has a time to live, in case the client crashes.",
  surprise: "A client can delete another client's lock.",
  promises:
    "With every fix applied, at most one client believes that it holds the lock, provided that no client is paused.",
  assumes: "The work finishes before the key expires, and every client checks the response to SET.",
  doesNotPromise: "There is no mutual exclusion if a client is paused, or works for longer than expected.",
  good: {
    configuration: "in-time-2",
    title: "One client gets the lock, and the server rejects the other",
    reaches: (s) => s.phase.c1 === "holding" && s.network.some({ _tag: "Envelope", to: "c2" }),
  },
  look: (s, process) => process === SERVER ? "free" : s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: ([server = "", first = "", ...others]) => [first, server, ...others],
  state: {
    key: (s, process) => process === SERVER ? s.state.server.owner ?? "none" : "–",
    lock: (s, process) => process === SERVER ? "–" : s.phase[process],
  },
  words: {
    start: "The lock is free.",
    lock: ({ process }) => `${process} requests the lock.`,
    Set: ({ after, from }) =>
      after.state.server.owner === from
        ? `The server sets the key for ${from}.`
        : `The server rejects the SET of ${from}.`,
    Ok: ({ process }) => `${process} receives OK, and starts its work.`,
    Nil: ({ after, process }) =>
      after.phase[process] === "holding"
        ? `${process} ignores the rejection, and starts its work.`
        : `${process} is rejected.`,
    Del: ({ from }) => `The server deletes the key for ${from}.`,
    timeout: ({ process, timer }) => timer === "expire" ? "The key expires." : `${process} is done, and sends DEL.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} is paused.`,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    onlyTheOwnerReleases: "only the owner deletes the key",
    answered: "a waiting client has a request or a response in flight",
  },
  configurations: {
    "set-overwrites": {
      story: {
        id: "set-without-nx",
        title: "SET without NX, and both hold the lock",
        why: "SET overwrites another client's key, and returns OK.",
        end: "Both clients believe that they hold the lock.",
        rule: "Use `SET key value NX`, which sets the key only if it does not exist.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "deletes-anothers": {
      story: {
        id: "deletes-anothers",
        title: "A client deletes another client's lock",
        why: "The client's key has expired, and another client has set it again. DEL does not check the owner.",
        end: "The key of c2 is deleted while c2 works.",
        rule: "Delete the key only if it still has the value that this client set.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "needs-longer": {
      story: {
        id: "needs-longer",
        title: "The work outlasts the lock",
        why: "The key expires during the work, and the server grants the lock to the next client.",
        end: "Both clients believe that they hold the lock.",
        helps: "Use a [lease with a fencing token](lock/fenced-lease), so that the storage rejects the old holder.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/pessimistic-lock": "a correct version of this lock",
    "lock/fenced-lease": "a lock that also protects the data",
  },
}
