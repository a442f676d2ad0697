/**
 * The text of the specification page for the pessimistic lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { isChanged, isSent } from "../step-effects.ts"

/** The page of the pessimistic lock. */
export const pessimisticLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["SET NX", "TTL", "distributed lock"],
  usedIn: "Single-instance Redis locks (`SET … NX PX`).",
  purpose:
    "A distributed lock with a lease on a single server, such as Redis: one client holds it at a time, and it expires if that client crashes.",
  idea:
    "The server grants the lock with an owner token and a time to live. The client uses the lock for a shorter time on its own clock, its *term*, and so stops before the lease expires.",
  surprise: "A paused client does not notice that its lease has expired.",
  promises: "At most one client believes that it holds the lock, provided that the assumptions hold.",
  assumes:
    "No client is paused between checking its clock and doing its work. Clock drift is bounded, and the server's lease outlasts the client's term: `lease > rate.max × ⌈(term + late) / rate.min⌉`, where timers fire up to `late` ticks late. {@link minLease} adds skew and jumps.",
  doesNotPromise: "A paused client is not excluded. There is no queue, so a client can starve.",
  costs: "2 messages to acquire the lock, and 2 to release it.",
  good: {
    configuration: "extended-2",
    title: "A run without failures",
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
      return `The term of ${process} ends, and it stops${step.before.phase[process] === "waiting" ? " waiting" : ""}.`
    },
    tick: "Time passes.",
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes.`,
    crash: ({ process }) => isClient(process) ? `${process} crashes.` : "The server crashes.",
    restart: ({ process }) => isClient(process) ? `${process} restarts.` : "The server restarts.",
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    keepsLock: "a holder that extends periodically keeps the lock",
    becomesFree: "the lock becomes free",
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
  configurations: {
    "paused-2": {
      story: {
        id: "asleep",
        title: "A process pause leaves two lock holders",
        why:
          "The lease expires during the pause. The client cannot check its clock, and another client acquires the lock.",
        end: "Both clients believe that they hold the lock.",
        helps: "Make the resource reject the old holder, using a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
    "no-margin-2": {
      story: {
        id: "no-margin",
        title: "A lease without a margin leaves two lock holders",
        why:
          "The lease must outlast the client's term, which includes the messages before the work. Here both end in the same tick.",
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
    "lock/fenced-lease": "safe under pauses, if the resource can check a token",
    "lock/optimistic-lock": "no client waits, but some retry",
  },
}
