/**
 * What the page of leader election by lease says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const STORE = "store"

/** The page of leader election by lease. */
export const leaderElectionPage: ProtocolPage = {
  group: "lock",
  purpose: "Several copies of a program run, and one of them leads. When it dies, another one takes over.",
  idea:
    "The leader writes its name into a record, and renews it again and again. If the record has not changed for long, another one takes it.",
  surprise: "A leader that was asleep goes on beside the new one.",
  promises:
    "No two believe that they lead, as long as everything is true that it assumes. When the leader is gone, another one leads.",
  assumes: "Messages take no longer than is known, clocks run at about the same rate, and no leader sleeps.",
  doesNotPromise:
    "That there is only one leader when a leader sleeps. What a leader does to others needs a fencing token.",
  costs: "4 messages for each renewal, and 2 whenever another one looks at the record.",
  good: {
    configuration: "healthy-1",
    title: "When nothing fails: c1 leads, and renews",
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
    start: "Nobody leads. All look at the record.",
    Get: ({ from }) => `${from} asks for the record.`,
    Record: ({ message, process }) =>
      message.leader === null
        ? `${process} sees that nobody leads.`
        : message.leader === process
        ? `${process} sees its own name.`
        : `${process} sees that ${message.leader} leads.`,
    Update: ({ after, from }) =>
      after.state.store.owner === from ? `The record names ${from} now.` : `The record refuses ${from}.`,
    Updated: ({ process }) => `${process} leads.`,
    timeout: ({ after, before, process, timer }) =>
      timer === "over"
        ? `For ${process}, the record is old enough.`
        : before.phase[process] === "holding" && after.phase[process] !== "holding"
        ? `${process} steps down.`
        : `${process} looks again.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up.`,
    stop: ({ process }) => `${process} stops for ever.`,
  },
  claims: {
    exclusive: "only one believes that it leads",
    leadsOn: "a leader that is well goes on leading",
    electsAgain: "another one leads when the leader is gone",
  },
  configurations: {
    "in-time-2": { fails: "Nothing" },
    "leader-stops-2": { fails: "The leader stops for ever" },
    "elected-again-2": { fails: "The leader stops, and another one leads in the end" },
    "crashes-2": { fails: "Anybody crashes and comes back" },
    "anybody-crashes-1": { fails: "One candidate, and anybody crashes" },
    "store-crashes-2": { fails: "The record is down for a while" },
    "stamp-without-skew-2": { fails: "Leases judged by the time in them; clocks agree" },
    "healthy-1": { fails: "Nothing, with one candidate" },
    "paused-2": {
      fails: "The leader falls asleep",
      story: {
        id: "split-brain",
        title: "The leader falls asleep, and there are two",
        why: "It renews nothing while it sleeps, so another one takes over. The old one does not know.",
        end: "Two believe that they lead: split brain.",
        helps: "Check the version of the record where the leader writes, as a [fencing token](lock/fenced-lease).",
        troubles: ["There are two leaders: split brain", "A process was paused, and does harm when it wakes up"],
      },
    },
    "no-margin-2": {
      fails: "The lease is only as long as a leader tries to renew it",
      story: {
        id: "no-margin",
        title: "The lease is too short, and two lead",
        why: "A leader first waits, and then tries to renew. The lease must last for both, and for the messages.",
        end: "Two believe that they lead, and nothing has failed.",
        rule: "Make the lease longer than the wait, the deadline and the slowest message together.",
        troubles: ["There are two leaders: split brain"],
      },
    },
    "sabotage-overwrites": {
      story: {
        id: "overwritten",
        title: "Both write their names, and both lead",
        why: "The record takes every write, also one that is based on an old version.",
        end: "Two believe that they lead.",
        rule: "Write only if the record has not changed since it was read.",
        troubles: ["There are two leaders: split brain"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "what keeps the data safe from an old leader",
    "consensus/multi-paxos": "leaders that no clock can confuse",
  },
}
