/**
 * The text of the specification page for the pessimistic lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { isChanged, isSent, ticksLeft } from "../step-effects.ts"

/** The page of the pessimistic lock. */
export const pessimisticLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["SET NX", "TTL", "distributed lock"],
  usedIn: "Single-instance Redis locks (`SET … NX PX`).",
  purpose:
    "A distributed lock with a lease on a single server, such as Redis: one client holds it at a time, and it expires if that client crashes.",
  idea:
    "The server grants the lock for a limited time, a *lease*, to an *owner token*: the client's name and the number of its request. Only that token can extend or release it.\n\n" +
    "The client relies on the lock for a shorter time, its *validity* (`term` in the code), which it counts on its own clock from sending the request. So it stops before the lease expires.",
  surprise: "A paused client does not notice that its lease has expired.",
  promises:
    "At most one client believes that it holds the lock. A free lock is granted on request. Only the owner releases or extends it. Once the owner stops extending it, even by crashing, the lock becomes free. Messages may be delayed, lost or duplicated.",
  assumes:
    "No client is paused while it holds the lock. The server persists the owner, and eventually stays up. Each client persists its request number. Clock drift and timer delays are bounded, and the lease outlasts the validity by the margin that {@link minLease} computes.",
  doesNotPromise:
    "A paused holder still believes in its lock after the lease has expired. The resource is not protected, since a holder's request to it can arrive late. There is no queue, so a client can starve.",
  costs: "2 messages each to acquire, extend and release the lock.",
  whyItWorks: [
    `The server records one owner at a time, so it is enough that a client which believes that it holds the lock is
    that owner ([[holdersOwn]]).`,
    `The validity starts before the request is sent, and the lease only when it arrives ([[termsStartFirst]]). So the
    shorter validity ends first, however slow the messages are ([[grantsAreCovered]]), unless the client [counts from
    the response](bug:sabotage-counts-from-answer). An extension repeats the argument, unless the client [relies on it
    before it is confirmed](bug:sabotage-hasty-extension).`,
    `The lease also needs a margin. Suppose that the validity is 1,000 ms, the client's timer can fire 50 ms late, and
    the server's clock can run 10% faster. Then the lease must exceed 1,050 × 1.1 = 1,155 ms. One that [only equals
    this bound](bug:margin-too-small-2) allows two holders.`,
    `Nothing may end the lease early. A release can arrive late, so the server checks both the client's name
    ([[onlyTheOwnerReleases]]) and the request number ([[serverDuties]]). With [the name
    alone](bug:sabotage-released-by-name), an old release would free that client's new lock. Likewise, a client
    accepts only the grant of its current request, and must not [reuse a number](bug:sabotage-lives-share-token)
    ([[numbersAreUsed]]).`,
    `A restarted server must not [forget the owner](bug:sabotage-server-forgets), and gives it a whole new lease.
    Together, these rules give mutual exclusion ([[exclusive]]). Only the owner or such a restart prolongs a lease, so
    a crashed owner cannot [keep the lock forever](bug:sabotage-no-lease) ([[becomesFree]]).`,
  ],
  departures:
    "Redis uses a random value as the owner token, and its client subtracts two timestamps. Ours numbers its " +
    "requests, and sets a timer.",
  // The row with the most faults has no second request, no extension and no drift.
  evidence: {
    properties: {
      exclusive: ["clocks-run-apart-2", "client-crashes-2", "server-crashes-2"],
      becomesFree: ["client-crashes-2"],
    },
  },
  fields: ["request", "extension"],
  good: {
    configuration: "extended-2",
    title: "Two clients request the lock, and one gets it",
    reaches: (s) => s.phase.c1 === "idle" && s.phase.c2 === "holding" && s.state.c1.requests === 1,
  },
  look: (s, process) => isClient(process) && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, "server", ...others]
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    lock: (s, process) => isClient(process) ? s.phase[process] : s.state.server.owner ?? "free",
  },
  picture: {
    caption: "The ticks that are left of each client's validity, and of the lease.",
    cells: (s) => {
      const timed = (what: string, process: string): string => {
        const left = ticksLeft(s, process)
        return left === undefined ? what : `${what}: ${left}`
      }
      const { owner } = s.state.server
      return {
        c1: timed(s.phase.c1, "c1"),
        server: timed(owner === null ? "free" : `lease of ${owner}`, "server"),
        c2: timed(s.phase.c2, "c2"),
      }
    },
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} requests the lock.`,
    release: ({ process }) => `${process} releases the lock.`,
    extend: ({ process }) => `${process} requests an extension.`,
    Acquire: (step) => {
      const { after, from } = step
      if (isSent(step, "Refused")) return `The server rejects ${from}.`
      return after.state.server.owner === from ? `The server grants the lock to ${from}.` : undefined
    },
    Granted: ({ after, process }) =>
      after.state[process].phase === "holding" ? `${process} holds the lock.` : `${process} does not use the grant.`,
    Refused: ({ process }) => `${process} does not get the lock.`,
    Release: (step) =>
      `The server receives the release of ${step.from}${isChanged(step, "owner") ? ", and frees the lock" : ""}.`,
    Extend: (step) => {
      if (isChanged(step, "owner")) return `The server gives the lock to ${step.from}, which had no lease to extend.`
      return isSent(step, "Extended") ? `The server extends the lease of ${step.from}.` : undefined
    },
    Extended: ({ process }) => `${process} receives the extension.`,
    Released: ({ process }) => `${process} learns that the lock is released.`,
    timeout: (step) => {
      const { process, timer } = step
      if (timer === "expire") return isChanged(step, "owner") ? "The lease expires. The lock is free." : undefined
      if (isSent(step, "Extend")) return `${process} requests an extension.`
      if (!isChanged(step, "phase")) return undefined
      return `The validity of ${process} ends, and it stops${
        step.before.phase[process] === "waiting" ? " waiting" : ""
      }.`
    },
    tick: "Time passes.",
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes.`,
    crash: ({ process }) => isClient(process) ? `${process} crashes.` : "The server crashes.",
    stop: ({ process }) => `${process} crashes permanently.`,
    restart: ({ process }) => isClient(process) ? `${process} restarts.` : "The server restarts.",
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    keepsLock: "a holder that extends periodically keeps the lock",
    becomesFree: "in a terminal state, the lock is free, even if its owner has crashed",
    requestsEnd: "every request and every lease eventually ends",
    onlyTheOwnerReleases: "only the owner releases the lock",
    starvationFree: "every waiting client eventually gets the lock",
    answersAreDue: "every waiting client has a request or a response in flight",
    clientsEnd: "in a terminal state, every live client is idle",
    holdersOwn: "a client that believes that it holds the lock is its owner",
    noDeadlock: "in a terminal state, no live client waits for the lock or holds it",
    serverEnds: "in a terminal state, the server has no lease left",
    extensionsKeepTheOwner: "an extension never changes the owner of the lock",
  },
  explorer: { configuration: "client-crashes-2", reaches: (s) => s.phase.c1 === "holding" },
  configurations: {
    "client-stops-2": {
      story: {
        id: "holder-crashes",
        title: "The holder crashes, and its lease expires",
        isDefining: true,
        why:
          "The holder never releases the lock. The server frees it when the lease expires, and can then grant it again.",
        end: "c2 holds the lock, although c1 never released it.",
        settings: "The validity is 1 tick, and the lease is 2.",
        reaches: ({ phase, status }) => status.c1 === "stopped" && phase.c1 === "holding" && phase.c2 === "holding",
      },
    },
    "paused-2": {
      story: {
        id: "asleep",
        title: "A process pause leaves two lock holders",
        why:
          "The lease expires during the pause. The client cannot check its clock, and another client acquires the lock.",
        end: "Both clients believe that they hold the lock.",
        settings: "The validity is 1 tick, and the lease is 2.",
        helps: "Make the resource reject the old holder, using a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
    "no-margin-2": {
      story: {
        id: "no-margin",
        title: "A lease without a margin leaves two lock holders",
        why:
          "The lease and the validity end in the same tick, so the server can grant the lock again before the holder's timer fires.",
        end: "Both clients believe that they hold the lock.",
        rule: "Make the lease at least `minLease(term, clock)`.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-server-forgets": {
      story: {
        id: "server-forgets",
        title: "A server restart leaves two lock holders",
        why: "The owner was stored only in memory, so the server grants the lock again after the crash.",
        end: "Both clients believe that they hold the lock.",
        rule: "Write the owner to disk before responding.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "protects the resource under pauses, if it checks a token",
    "lock/optimistic-lock": "needs no lease, but a client may have to redo its work",
  },
}
