/**
 * What the page of the lease with a fencing token says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { clientLook } from "../shared-lock-look.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The page of the lease with a fencing token. */
export const fencedLeasePage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns with a shared file or record. A client that has been asleep must not spoil it.",
  idea:
    "The lock ends by itself, and each holder gets a higher number, its token. The resource refuses every request with an old token.",
  surprise: "Two clients can hold it at once. The data are safe only if the token is checked.",
  promises:
    "No update is lost, and holders never write at the same time. This holds however slow messages are, and whichever process sleeps or crashes.",
  assumes:
    "The server never gives a token twice. The resource remembers the highest token, and checks every request, also those that only read.",
  doesNotPromise: "That only one client believes that it holds the lock. Nor that every client that asks gets it.",
  costs: "2 messages to take the lock, 2 to give it back, and nothing more at the resource.",
  good: {
    configuration: "asks-again-1",
    title: "When nothing fails",
    reaches: (s) => s.value.resource === 1 && s.owner.server === null,
  },
  look: (s, process) =>
    isClient(process)
      ? clientLook(s, process)
      : "free",
  looks: { waits: "wants the lock", done: "believes that it holds the lock" },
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
    acquire: ({ process }) => `${process} wants the lock.`,
    Acquire: ({ after, before, from }) =>
      after.owner.server === from && before.owner.server !== from
        ? `The server gives it to ${from}, with token ${after.token.server}.`
        : `The server refuses ${from}.`,
    Granted: ({ message, process }) => `${process} holds the lock, with token ${message.token}.`,
    Refused: ({ process }) => `${process} does not get it.`,
    Read: ({ from }) => `${from} reads.`,
    Value: ({ message, process }) => `${process} has read ${message.value}, and adds 1.`,
    Write: ({ after, before, from, message }) =>
      after.value.resource === before.value.resource && message.value !== before.value.resource
        ? `The resource refuses the write of ${from}.`
        : `${from} writes ${message.value}.`,
    Written: ({ process }) => `${process} knows that it has written.`,
    Release: ({ from }) => `${from} gives the lock back.`,
    Released: ({ process }) => `${process} knows that the lock is free.`,
    timeout: ({ process, timer }) =>
      timer === "expire" ? "The lease has ended. The lock is free." : `${process} gives the lock up.`,
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up, and notices nothing.`,
    tick: "Time passes.",
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    exclusiveAtResource: "holders do not write at the same time",
    noLostUpdate: "no update is lost",
    tokensIncrease: "each token is higher than all before",
    tokensAreRemembered: "the resource forgets no token",
    onlyTheOwnerReleases: "only its owner gives the lock back",
    becomesFree: "the lock becomes free",
    noDeadlock: "everybody goes on",
  },
  configurations: {
    "asks-again-1": { fails: "One client, twice" },
    "slow-2": { fails: "Messages are slow" },
    "loses-2": { fails: "A message is lost" },
    "crashes-2": { fails: "Anybody crashes" },
    "paused-2": { fails: "A client falls asleep" },
    "paused-prompt-2": { fails: "A client falls asleep, and messages are quick" },
    "nobody-paused-2": { fails: "Nothing, and the resource checks no tokens" },
    "nobody-paused-writes-2": { fails: "Nothing, and only writes are checked" },
    "too-short-2": { fails: "The lease is far too short" },
    "lost-update-2": {
      fails: "A client falls asleep, and the resource checks no tokens",
      story: {
        id: "lost-update",
        title: "A client sleeps, and an update is lost",
        why: "Its lease ends while it sleeps, and another one has the lock. The resource checks no token.",
        end: "Both have added 1, and the value is 1.",
        rule: "The resource refuses every token that is lower than one it has seen.",
        troubles: ["Updates are lost", "A process was paused, and does harm when it wakes up"],
      },
    },
    "two-holders-2": {
      fails: "A client falls asleep while it holds the lock",
      story: {
        id: "two-holders",
        title: "Two clients hold the lock at once",
        why: "While it sleeps, a client cannot notice that its lease has ended. Another one gets the lock.",
        end: "Both believe that they hold the lock.",
        helps: "No lease can prevent it. Check the token where it matters: at the data.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "reads-unfenced-2": {
      fails: "Only writes are checked",
      story: {
        id: "reads-unchecked",
        title: "Reads go unchecked, and an update is lost",
        why: "The old holder writes after the new one has read. Until the new one writes, no higher token is known.",
        end: "Both have added 1, and the value is 1.",
        rule: "Show the token when you read, too.",
        troubles: ["Updates are lost"],
      },
    },
  },
  next: {
    "lock/redlock": "a lock on several servers, which has no token",
    "lock/pessimistic-lock": "a client that looks at its clock, and no resource that helps",
  },
}
