/**
 * What the page of the optimistic lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const STORE = "store"

/** The page of the optimistic lock. */
export const optimisticLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Several clients change the same record. No client waits, and no change is lost.",
  idea:
    "A client reads the record with its version. It may write only if the version is still the same. If not, it begins again.",
  surprise: "Comparing values is not enough: the old value may have come back.",
  promises:
    "No update is lost. A write is refused only because another write took place, so at least one client always succeeds.",
  assumes: "The store compares and writes in one step, survives a crash, and never uses a version again.",
  doesNotPromise: "That a given client ever succeeds. Nor that it knows what it has done, when the answer is lost.",
  costs: "4 messages, and 2 more for each conflict.",
  good: {
    configuration: "loses-and-crashes-2",
    title: "Two write at the same time, and one begins again",
    reaches: (s) => s.state.store.value === 3 && s.phase.c1 === "updated" && s.phase.c2 === "updated",
  },
  lanes: ([store = "", first = "", ...others]) => [first, store, ...others],
  state: {
    value: (s, process) => process === STORE ? String(s.state.store.value) : "–",
    version: (s, process) => process === STORE ? String(s.state.store.version) : "–",
  },
  labels: { CompareAndSet: "Write" },
  words: {
    start: "Both want to change the record.",
    Read: ({ from }) => `${from} reads.`,
    Current: ({ message, process }) => `${process} has read ${message.value}.`,
    CompareAndSet: ({ after, before, from, message }) =>
      after.state.store.version === before.state.store.version && after.state.store.value === before.state.store.value
        ? `The store refuses the write of ${from}.`
        : `The store takes the ${message.value} of ${from}.`,
    Written: ({ process }) => `${process} knows that it has written.`,
    Refused: ({ process }) => `${process} must begin again.`,
    crash: ({ process }) => `${process} crashes.`,
  },
  claims: {
    noLostUpdate: "no update is lost",
    updated: "everybody succeeds in the end",
    refusedForCause: "refuse only for a reason",
    oneSucceeds: "at least one client always succeeds",
    updatesEnd: "everybody gets an answer",
  },
  configurations: {
    "conflict-3": { fails: "Three clients write at the same time" },
    "loses-and-crashes-2": { fails: "A message is lost, and anybody crashes" },
    "message-repeated-3": { fails: "Messages are repeated" },
    "undisturbed-in-the-end-2": { fails: "Everybody is left alone in the end" },
    "value-compared-3": { fails: "Values are compared, and each write arrives once" },
    "lost-update": {
      fails: "The store compares nothing",
      story: {
        id: "lost-update",
        title: "Both write, and one update is lost",
        why: "The second write is based on what was there before the first. The store does not compare.",
        end: "The update of c2 is gone, and it believes that it has written.",
        rule: "Write only if the version is still the one that was read.",
        troubles: ["Updates are lost"],
      },
    },
    aba: {
      fails: "The store compares values, and a write arrives twice",
      story: {
        id: "old-value-comes-back",
        title: "The old value returns, and deceives the store",
        why: "A write arrives once more. Meanwhile another client has restored the value that it compares with.",
        end: "One update has happened twice.",
        rule: "Compare versions, not values: a version never comes back.",
        troubles: ["Updates are lost"],
      },
    },
    starves: {
      fails: "One client is disturbed again and again",
      story: {
        id: "starves",
        title: "One client never succeeds",
        why: "Whenever it writes, the other one has written before. So it begins again, for ever.",
        end: "One writes again and again, and the other never.",
        helps: "Wait for a random time before you try again, or take a [lock](lock/pessimistic-lock).",
        troubles: ["Somebody is never served: starvation"],
      },
    },
  },
  next: { "lock/pessimistic-lock": "wait first, and then write undisturbed" },
}
