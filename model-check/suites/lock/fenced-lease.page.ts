/**
 * The text of the specification page for the lease with a fencing token.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { isChanged, onlyIf } from "../step-effects.ts"
import { clientStyle } from "./shared-lock-style.ts"

/** The page of the lease with a fencing token. */
export const fencedLeasePage: ProtocolPage = {
  group: "lock",
  keywords: ["fencing token", "sequencer", "GC pause"],
  usedIn: "Chubby's sequencers, and Hazelcast's `FencedLock`.",
  purpose:
    "A fencing token makes a distributed lock safe: a client that resumes after a pause, such as garbage collection, cannot corrupt the shared resource.",
  idea:
    "The lock is a lease, and each holder gets a higher number, its fencing token. The resource rejects every request with an outdated token. A client's *term* is the time for which it trusts its lease.",
  surprise: "Two clients can believe that they hold the lock. Only the token check keeps the data safe.",
  promises:
    "No update is lost, and the operations of different holders never interleave. This holds under any message delay, pause or crash.",
  assumes:
    "The server never issues a token twice. The resource persists the highest token, and checks every request, including reads.",
  doesNotPromise: "Several clients can believe that they hold the lock, and a client can starve.",
  costs: "2 messages to acquire the lock, 2 to release it, and no extra messages at the resource.",
  good: {
    configuration: "asks-again-1",
    title: "A run without failures",
    reaches: (s) => s.value.resource === 1 && s.owner.server === null,
  },
  look: (s, process) =>
    isClient(process)
      ? clientStyle(s, process)
      : "free",
  looks: { waits: "waits for the lock", done: "believes that it holds the lock" },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, "resource", "server", ...others]
  },
  state: {
    lock: (s, process) => process === "server" ? s.owner.server ?? "free" : isClient(process) ? s.phase[process] : "–",
    token: (s, process) => String(s.state[process].token),
    value: (s, process) => process === "resource" ? String(s.value.resource) : "–",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} requests the lock.`,
    Acquire: ({ after, before, from }) =>
      after.owner.server === from && before.owner.server !== from
        ? `The server grants it to ${from}, with token ${after.token.server}.`
        : `The server rejects ${from}.`,
    Granted: onlyIf(
      (step) => isChanged(step) && step.after.state[step.process].phase === "holding",
      ({ message, process }) => `${process} holds the lock, with token ${message.token}.`,
    ),
    Refused: ({ process }) => `${process} does not get the lock.`,
    Read: ({ from }) => `${from} reads.`,
    Value: ({ message, process }) => `${process} reads ${message.value}, and adds 1.`,
    Write: ({ after, before, from, message }) =>
      after.value.resource === before.value.resource && message.value !== before.value.resource
        ? `The resource rejects the write of ${from}.`
        : `${from} writes ${message.value}.`,
    Written: ({ process }) => `${process} receives the acknowledgement.`,
    Release: ({ from }) => `${from} releases the lock.`,
    Released: ({ process }) => `${process} learns that the lock is released.`,
    timeout: onlyIf(
      isChanged,
      ({ process, timer }) =>
        timer === "expire" ? "The lease expires. The lock is free." : `The term of ${process} ends.`,
    ),
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes, unaware of the pause.`,
    tick: "Time passes.",
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    exclusiveAtResource: "the operations of different holders never interleave",
    noLostUpdate: "no update is lost",
    tokensIncrease: "tokens increase",
    tokensAreRemembered: "the resource forgets no token",
    onlyTheOwnerReleases: "only the owner releases the lock",
    becomesFree: "the lock becomes free",
    noDeadlock: "no client waits forever",
    answered: "a waiting client has a request or a response in flight",
    clientsEnd: "in a terminal state, every live client is idle",
    holdersOwn: "a client that believes that it holds the lock is its owner",
  },
  configurations: {
    "lost-update-2": {
      story: {
        id: "lost-update",
        title: "A paused client causes a lost update",
        why: "Its lease expires during the pause, and another client acquires the lock. The resource checks no tokens.",
        end: "Both clients have added 1, and the value is 1.",
        rule: "The resource must reject any token lower than the highest that it has seen.",
        troubles: ["Lost updates", "A paused process acts on stale state"],
      },
    },
    "two-holders-2": {
      story: {
        id: "two-holders",
        title: "Two clients hold the lock concurrently",
        why: "A paused client cannot notice that its lease has expired, and another client acquires the lock.",
        end: "Both clients believe that they hold the lock.",
        helps: "No lease can prevent this. Check the fencing token at the resource.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "reads-unfenced-2": {
      story: {
        id: "reads-unchecked",
        title: "Unfenced reads cause a lost update",
        why:
          "The old holder writes after the new holder has read. The resource sees no higher token until the new holder writes.",
        end: "Both clients have added 1, and the value is 1.",
        rule: "Check the token on reads as well as writes.",
        troubles: ["Lost updates"],
      },
    },
  },
  next: {
    "lock/redlock": "a lock on several Redis servers, without a token",
    "lock/pessimistic-lock": "a lease that relies on clocks alone",
  },
}
