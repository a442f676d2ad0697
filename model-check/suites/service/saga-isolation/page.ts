/**
 * What the page of the isolation of sagas says first.
 *
 * @module
 */
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { sagaPage } from "../saga/page.ts"

const SERVICES = ["stock", "payment", "shipping"]

/** What a service has, apart from marks and notes. */
const valueAt = (s: any, service: string): number => {
  const { value } = s.kept[service]
  return value.left ?? value.value ?? value
}

const changes = ({ after, before, process }: Happening): number => valueAt(after, process) - valueAt(before, process)

const DID: { readonly [service: string]: readonly [more: string, less: string] } = {
  stock: ["one more item", "one item less"],
  payment: ["one payment more", "one payment less"],
  shipping: ["one parcel more", "one parcel less"],
}

/** What a service does with a request. */
const does = (happening: Happening): string => {
  const { after, message, process } = happening
  const difference = changes(happening)
  const isDone = after.state[process].steps[`${message.saga}: ${message.step}`] === "done"
  if (difference !== 0) {
    return `${message.saga}: the ${process} has ${DID[process]?.[difference > 0 ? 0 : 1]}, ${
      valueAt(after, process)
    } in all.`
  }
  return isDone
    ? `${message.saga}: the ${process} notes that.`
    : message._tag === "DoStep"
    ? `The ${process} refuses ${message.saga}.`
    : `${message.saga}: the ${process} is as it was.`
}

/** The page of the isolation of sagas. */
export const sagaIsolationPage: ProtocolPage = {
  ...sagaPage,
  purpose: "Several sagas run at the same time, and see what the others may still undo.",
  idea:
    "A saga never locks anything. So write its steps in such a way that others can do no harm with what they see: here are four.",
  surprise: "The last item is sold, although it is already in a parcel.",
  promises: "With the right countermeasure, sagas do together only what they could do one after the other.",
  assumes: "All sagas that use the same data have the same countermeasure.",
  doesNotPromise: "That a saga succeeds that would do so alone: it may have to wait, or to begin again.",
  costs: "A semantic lock costs one step more. The others cost nothing.",
  good: {
    configuration: "commutative-updates",
    title: "One order is undone, the other is not",
    reaches: (s) => s.state.order1.phase === "undone" && s.state.order2.phase === "done",
  },
  lanes: (all) => ["cancel1", "order1", ...SERVICES, "order2"].filter((name) => all.includes(name)),
  look: (s, process) => {
    if (SERVICES.includes(process)) return valueAt(s, process) < 0 ? "undone" : "free"
    const { phase } = s.state[process]
    return phase === "done" || phase === "undone" ? phase : phase === "idle" ? "free" : "waits"
  },
  looks: { waits: "not ended", done: "done", undone: "undone, or less than nothing" },
  state: {
    saga: (s, process) => SERVICES.includes(process) ? "–" : s.state[process].phase,
    has: (s, process) => SERVICES.includes(process) ? String(valueAt(s, process)) : "–",
  },
  words: {
    ...sagaPage.words,
    start: ({ after }) => `There are ${valueAt(after, "stock")} items.`,
    begin: ({ process }) => `${process} begins.`,
    DoStep: does,
    UndoStep: does,
  },
  claims: {
    isolated: "they could have come one after the other",
    ends: "each saga ends",
  },
  configurations: {
    "dirty-read": {
      fails: "An order takes what a cancelled one has put back for a moment",
      story: {
        id: "sold-twice",
        title: "An item is sold that was never there",
        why:
          "An order is cancelled, but its parcel has already left. The item was put back, and another customer has it.",
        end: "The stock has one item less than none.",
        rule:
          "Mark what may still be undone, and let others wait. Or put it back last, when nothing can fail any more.",
        troubles: ["A read shows old data"],
      },
    },
    "semantic-lock": { fails: "The same, and the item is marked until the order has ended" },
    "pessimistic-view": { fails: "The same, and the item is put back last" },
    "old-value-restored": {
      fails: "An order is undone, and writes back the number that it had found",
      story: {
        id: "restored",
        title: "An order is undone, and another with it",
        why: "The compensation writes back the old number. Somebody else has taken an item since.",
        end: "The stock has an item that is sold.",
        rule: "A compensation adds what was taken. Then the order does not matter.",
        troubles: ["Updates are lost"],
      },
    },
    "commutative-updates": { fails: "The same, and it adds what it had taken" },
    "stale-value": {
      fails: "Two orders write a number that they have computed from an old one",
      story: {
        id: "stale-value",
        title: "Two orders, and only one item is missing",
        why: "Both have read the same number, and write what is left then. The second takes the first away.",
        end: "Two items are sold, and the stock has counted one.",
        rule: "Read again before you write. Refuse if it has changed.",
        troubles: ["Updates are lost"],
      },
    },
    "reread-value": { fails: "The same, and they read again before they write" },
    deadlock: {
      fails: "Two sagas mark two things in different orders",
      story: {
        id: "deadlock",
        title: "Each order waits for the other",
        why: "Both mark what they change, and each needs what the other has marked.",
        end: "Neither ever ends.",
        rule: "Mark things in the same order everywhere. Or give up after a deadline.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "deadlock-ends": { fails: "The same, and they give up after a while" },
  },
  next: {
    "service/saga": "how a saga is done or undone, whatever fails",
    "lock/optimistic-lock": "the same for a single record",
  },
}
