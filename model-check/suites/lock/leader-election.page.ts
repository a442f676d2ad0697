/**
 * The text of the specification page for leader election by lease.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"

const STORE = "store"

/** The page of leader election by lease. */
export const leaderElectionPage: ProtocolPage = {
  group: "lock",
  keywords: ["Kubernetes", "client-go", "Lease"],
  usedIn: "Kubernetes controllers, through client-go's `leaderelection`.",
  nodes: { c: "candidate" },
  purpose:
    "Lease-based leader election, as in Kubernetes: one of several replicas leads, and another takes over when it fails.",
  idea:
    "The leader writes its name into a shared record with compare-and-set, and renews it periodically. If the record is unchanged for the lease duration, another candidate takes it.",
  surprise: "A leader that was paused keeps acting alongside its successor.",
  promises:
    "At most one candidate believes that it leads, provided that the assumptions hold. When the leader fails, another takes over.",
  assumes: "Clock drift has a known bound, no candidate is paused, and no response arrives long after a restart.",
  doesNotPromise: "There can be two leaders after a pause. A leader's actions on other systems need a fencing token.",
  costs: "4 messages per renewal, and 2 each time another candidate polls the record.",
  good: {
    configuration: "healthy-1",
    title: "A run without failures: c1 leads and renews",
    reaches: (s) => s.phase.c1 === "holding" && s.state.c1.version === 2,
  },
  look: (s, process) => process !== STORE && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it leads" },
  lanes: ([store = "", first = "", ...others]) => [first, store, ...others],
  state: {
    process: (s, process) => s.status[process] ?? "up",
    leader: (s, process) =>
      process === STORE ? s.state.store.owner ?? "none" : s.phase[process] === "holding" ? "leads" : "–",
    version: (s, process) => String(s.state[process].version),
  },
  words: {
    start: "There is no leader. All candidates poll the record.",
    Get: ({ from }) => `${from} reads the record.`,
    Record: ({ message, process }) =>
      message.leader === null
        ? `${process} sees that there is no leader.`
        : message.leader === process
        ? `${process} sees its own name.`
        : `${process} sees that ${message.leader} leads.`,
    Update: ({ after, from }) =>
      after.state.store.owner === from ? `The record names ${from} now.` : `The store rejects the update from ${from}.`,
    Updated: (step) => {
      const { after, process } = step
      if (after.phase[process] !== "holding") return `${process} gets its confirmation too late.`
      return isChanged(step) ? `${process} leads.` : `${process} ignores the confirmation.`
    },
    timeout: onlyIf(
      (step) => isChanged(step) || isSent(step, "Get"),
      ({ after, before, process, timer }) =>
        timer === "over"
          ? `${process} considers the lease expired.`
          : timer === "confirmation"
          ? `${process} stops waiting for a confirmation.`
          : before.phase[process] === "holding" && after.phase[process] !== "holding"
          ? `${process} steps down.`
          : `${process} polls again.`,
    ),
    tick: "Time passes.",
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes.`,
    stop: ({ process }) => `${process} crashes permanently.`,
  },
  claims: {
    exclusive: "at most one candidate believes that it leads",
    leadsOn: "a healthy leader keeps leading",
    electsAgain: "another candidate takes over when the leader fails",
  },
  configurations: {
    "paused-2": {
      story: {
        id: "split-brain",
        title: "A paused leader causes split brain",
        why: "It cannot renew while paused, so another candidate takes over. The old leader does not know.",
        end: "Two candidates believe that they lead: split brain.",
        helps: "Use the record's version as a [fencing token](lock/fenced-lease) wherever the leader writes.",
        troubles: ["Split brain: two leaders", "A paused process acts on stale state"],
      },
    },
    "no-margin-2": {
      story: {
        id: "no-margin",
        title: "A lease that is too short gives two leaders",
        why: "A leader first waits, and then tries to renew. The lease must cover both periods and the message delay.",
        end: "Two candidates believe that they lead, although nothing has failed.",
        rule: "Make the lease longer than the sum of the retry period, the renew deadline and the maximum delay.",
        troubles: ["Split brain: two leaders"],
      },
    },
    "sabotage-overwrites": {
      story: {
        id: "overwritten",
        title: "Without compare-and-set, both candidates lead",
        why: "The store accepts every write, even one that is based on an outdated version.",
        end: "Two candidates believe that they lead.",
        rule: "Write only if the record has not changed since it was read.",
        troubles: ["Split brain: two leaders"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "protects the data from a stale leader",
    "consensus/multi-paxos": "leadership whose safety does not depend on clocks",
  },
}
