/**
 * The specification page of the isolation of sagas.
 *
 * @module
 */
import { Struct } from "effect"
import type { ProtocolPage, StepDetails } from "../../suite-definition/protocol-page.ts"
import { phaseStyle } from "./saga-style.ts"
import { sagaPage } from "./saga.page.ts"

const SERVICES = ["stock", "payment", "shipping"]

/** A service's count, without semantic locks and recorded reads. */
const valueAt = (s: any, service: string): number => {
  const { value } = s.kept[service]
  return value.left ?? value.value ?? value
}

const changes = ({ after, before, process }: StepDetails): number => valueAt(after, process) - valueAt(before, process)

const CHANGE_PHRASES: { readonly [service: string]: readonly [more: string, less: string] } = {
  stock: ["one more item", "one item fewer"],
  payment: ["one more payment", "one payment fewer"],
  shipping: ["one more parcel", "one parcel fewer"],
}

/** Narrates how a service handles a step or compensation. */
const narrateRequest = (event: StepDetails): string => {
  const { after, message, process } = event
  const difference = changes(event)
  const isDone = after.state[process].steps[`${message.saga}: ${message.step}`] === "done"
  if (difference !== 0) {
    return `${message.saga}: the ${process} service has ${CHANGE_PHRASES[process]?.[difference > 0 ? 0 : 1]}, ${
      valueAt(after, process)
    } in total.`
  }
  return isDone
    ? `${message.saga}: the ${process} service records the step.`
    : message._tag === "DoStep"
    ? `The ${process} service rejects ${message.saga}.`
    : `${message.saga}: the ${process} service changes nothing.`
}

/** The summary and failure scenarios of the isolation of sagas. */
export const sagaIsolationPage: ProtocolPage = {
  ...Struct.omit(sagaPage, ["whyItWorks", "departures", "proved", "picture", "explorer"]),
  keywords: ["semantic lock", "saga countermeasures", "commutative updates", "reread value"],
  usedIn: "Any system with concurrent sagas. An order state such as `APPROVAL_PENDING` is a semantic lock.",
  nodes: { order: "orchestrator", cancel: "orchestrator", payment: "service", stock: "service", shipping: "service" },
  purpose:
    "Sagas are not isolated, so concurrent sagas suffer dirty reads and lost updates. Four countermeasures restore serializability.",
  idea:
    "A saga holds no database locks between steps, so the steps themselves must prevent anomalies: with a semantic lock, a pessimistic view, commutative updates, or by rereading a value.",
  surprise: "A dirty read sells the last item although it has already been shipped.",
  promises: "With a suitable countermeasure, the completed sagas are serializable.",
  assumes: "All sagas that access the same data use the same countermeasure.",
  doesNotPromise: "A saga that would succeed alone may have to wait, or be rejected and start again.",
  costs: "A semantic lock adds one step. The other countermeasures add none.",
  good: {
    configuration: "commutative-updates",
    title: "One order is compensated without affecting the other",
    reaches: (s) => s.state.order1.phase === "undone" && s.state.order2.phase === "done",
  },
  lanes: (all) => ["cancel1", "order1", ...SERVICES, "order2"].filter((name) => all.includes(name)),
  look: (s, process) => {
    if (SERVICES.includes(process)) return valueAt(s, process) < 0 ? "undone" : "free"
    return phaseStyle(s.state[process].phase)
  },
  looks: { waits: "in progress", done: "done", undone: "compensated, or negative stock" },
  state: {
    saga: (s, process) => SERVICES.includes(process) ? "–" : s.state[process].phase,
    count: (s, process) => SERVICES.includes(process) ? String(valueAt(s, process)) : "–",
  },
  words: {
    ...sagaPage.words,
    start: ({ after }) => `There are ${valueAt(after, "stock")} items.`,
    begin: ({ process }) => `${process} starts.`,
    DoStep: narrateRequest,
    UndoStep: narrateRequest,
  },
  claims: {
    isolated: "the completed sagas are serializable",
    ends: "every saga eventually reports an outcome",
  },
  configurations: {
    "dirty-read": {
      story: {
        id: "sold-twice",
        title: "A dirty read sells an item that does not exist",
        why:
          "A cancellation returns the item to stock, and another order takes it. The cancellation then fails, because the parcel has already left.",
        end: "The stock is −1.",
        rule:
          "Mark data that may still be compensated, and make other sagas wait. Or return the item last, after every step that can fail.",
        troubles: ["Stale reads"],
      },
    },
    "old-value-restored": {
      story: {
        id: "restored",
        title: "A compensation overwrites another order's update",
        why: "The compensation restores the old count, although another order has taken an item since.",
        end: "The stock includes an item that was sold.",
        rule: "Compensate with the inverse update, which commutes with the updates of other sagas.",
        troubles: ["Lost updates"],
      },
    },
    "stale-value": {
      story: {
        id: "stale-value",
        title: "A lost update: two sales, one decrement",
        why: "Both orders read the same count and write it back reduced by one. The second write overwrites the first.",
        end: "Two items are sold, but the stock has dropped by one.",
        rule: "Reread the value before writing, and reject the step if it has changed.",
        troubles: ["Lost updates"],
      },
    },
    deadlock: {
      story: {
        id: "deadlock",
        title: "Semantic locks deadlock",
        why: "Each saga holds one semantic lock and waits for the other's.",
        end: "Neither saga ever ends.",
        rule: "Take the locks in the same order everywhere, or abort after a deadline.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "service/saga": "how a saga completes or compensates despite faults",
    "lock/optimistic-lock": "the same technique for a single record",
  },
}
