/**
 * What the page of sagas says first.
 *
 * @module
 */
import type { Happening, ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isOrder = (process: string): boolean => process.startsWith("order")

const called = (process: string): string => isOrder(process) ? process : `The ${process}`

/** What is left at a service of all orders. */
export const leftAt = (s: any, service: string): number => s.kept[service].value

const PHASES: { readonly [phase: string]: string } = {
  idle: "not begun",
  doing: "goes on",
  undoing: "goes back",
  done: "done",
  undone: "undone",
}

/** What each service does, how it undoes that, and what it says if there is nothing to undo. */
const STEPS: { readonly [service: string]: readonly [does: string, undoes: string, nothing: string] } = {
  payment: ["charges the card", "pays the money back", "There is no money to pay back."],
  stock: ["takes an item", "puts the item back", "There is no item to put back."],
  shipping: ["sends the parcel", "calls the parcel back", "There is no parcel to call back."],
}

const changes = ({ after, before, process }: Happening): boolean => leftAt(after, process) !== leftAt(before, process)

/** A service is to do its step of an order. */
export const saysWhatIsDone = (happening: Happening): string => {
  const { after, before, message, process } = happening
  if (changes(happening)) return `The ${process} ${STEPS[process]?.[0]}${leftAt(after, process) > 1 ? " again" : ""}.`
  const isKnown = Object.keys(before.state[process].steps).some((step) => step.startsWith(`${message.saga}:`))
  return isKnown ? `The ${process} knows that already.` : `The ${process} refuses.`
}

/** A service is to undo its step of an order. */
export const saysWhatIsUndone = (happening: Happening): string => {
  const { process } = happening
  return changes(happening) ? `The ${process} ${STEPS[process]?.[1]}.` : STEPS[process]?.[2] ?? ""
}

/** What an orchestrator does when it is answered. */
const goesOn = ({ after, before, process }: Happening): string => {
  const [{ at: earlier }, { at, phase }] = [before.state[process], after.state[process]]
  if (after.status[process] === "down") return `${process} hears of it, and crashes.`
  if (at === earlier) return `${process} knows that already.`
  if (phase === "done") return "All is done, and the customer is told."
  if (phase === "undone") return "The customer is told that nothing is left of it."
  return phase === "doing" ? `${process} goes on with the next step.` : `${process} goes back a step.`
}

/** The page of sagas. */
export const sagaPage: ProtocolPage = {
  group: "service",
  purpose: "An order needs several services. All of it happens, or nothing is left of it.",
  idea:
    "An orchestrator asks one service after the other. If one refuses, it asks those before it to undo what they have done, the last one first.",
  surprise: "The refund overtakes the payment, and the customer pays for nothing.",
  promises:
    "Each order is done or undone in the end, and the customer is told which. No step happens twice, and none is undone twice.",
  assumes:
    "Each service changes its data and remembers the step in one transaction. Whatever must be undone can be undone at some time.",
  doesNotPromise: "Isolation. Others see each step at once, also if it is undone later.",
  costs: "2 messages for each step, and 2 for each that is undone.",
  good: {
    configuration: "all-done",
    title: "All services say yes",
    reaches: (s) => s.state.order1.phase === "done",
  },
  lanes: (all) => ["order1", "order2", "payment", "stock", "shipping"].filter((name) => all.includes(name)),
  look: (s, process) => {
    if (!isOrder(process)) return leftAt(s, process) > 0 ? "done" : "free"
    const { phase } = s.state[process]
    return phase === "done" || phase === "undone" ? phase : phase === "idle" ? "free" : "waits"
  },
  looks: { waits: "not ended", done: "done", undone: "undone" },
  labels: { DoStep: "Do", UndoStep: "Undo", StepDone: "Done", StepRefused: "No", StepUndone: "Undone" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    order: (s, process) => isOrder(process) ? PHASES[s.state[process].phase] ?? "" : "–",
    "in effect": (s, process) => isOrder(process) ? "–" : String(leftAt(s, process)),
  },
  words: {
    start: "Nobody has ordered yet.",
    begin: ({ process }) => `A customer orders. ${process} asks the first service.`,
    DoStep: saysWhatIsDone,
    UndoStep: saysWhatIsUndone,
    StepDone: goesOn,
    StepRefused: goesOn,
    StepUndone: goesOn,
    timeout: ({ process, timer }) =>
      `${process} has waited ${timer === "retry" ? "long, and asks again" : "too long, and gives up"}.`,
    crash: ({ process }) => `${called(process)} crashes.`,
    restart: ({ after, process }) =>
      isOrder(process) && after.state[process].phase === "idle"
        ? `${process} is back, and knows of no order.`
        : `${called(process)} is back.`,
    lose: ({ from }) => `A message of ${from} is lost.`,
  },
  claims: {
    once: "nothing is done or undone twice",
    inOrder: "the steps come in their order, and are undone the other way round",
    whole: "the customer is told the truth, and no order is half done then",
    orchestratorsWait: "an orchestrator has an alarm exactly while it needs one",
    ends: "each order ends",
  },
  configurations: {
    "all-done": { fails: "Nothing" },
    refused: { fails: "The last service refuses, and messages are repeated" },
    "refused-at-once": { fails: "The first service refuses" },
    lossy: { fails: "A service refuses, and messages are lost again and again" },
    crashes: { fails: "A service refuses, and somebody crashes again and again" },
    "crashes-3": { fails: "The same with three services, and the orchestrator gives up at any time" },
    deadline: { fails: "The same with two" },
    "deadline-pivot": { fails: "Messages are lost, and the orchestrator gives up while it still can" },
    "in-time": { fails: "Messages take up to a tick" },
    "item-comes-back": { fails: "One order waits for an item that the other one gives back" },
    "two-orders": { fails: "Two orders, crashes, and orchestrators that give up" },
    "sabotage-hanging": {
      fails: "A service forgets what it was told to undo",
      story: {
        id: "refund-overtakes-payment",
        title: "The refund comes first, and then the payment",
        why: "The request to pay was slow. So the order was given up, and the refund had nothing to do.",
        end: "The customer pays, and gets nothing.",
        rule: "Remember what was undone, even if it was never done. Refuse it when it comes later.",
        helps: "Seata calls this *hanging*.",
        troubles: ["Half of a transaction has happened", "Something happens twice, such as a payment"],
      },
    },
    "sabotage-log-forgotten": {
      fails: "The orchestrator keeps its log in memory",
      story: {
        id: "nobody-knows",
        title: "The orchestrator restarts, and forgets the order",
        why: "Only the orchestrator knows which steps are missing. It kept that in memory.",
        end: "The customer has paid, and never gets anything.",
        rule: "Write down each step before you ask for it. Go on from there after a crash.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-undone-twice": {
      fails: "A service undoes a step each time it is asked",
      story: {
        id: "refunded-twice",
        title: "The money is paid back twice",
        why: "The orchestrator must ask until it is answered. So a compensation may be asked for again.",
        end: "The customer has more money than before.",
        rule: "Remember in the same transaction that the step is undone.",
        troubles: ["Something happens twice, such as a payment"],
      },
    },
    "cannot-be-undone": {
      fails: "A step cannot be undone",
      story: {
        id: "cannot-be-undone",
        title: "An order that never ends",
        why: "The orchestrator can only ask again. It cannot go forwards either, because a service has refused.",
        end: "The order stays half undone, until a person helps.",
        rule: "What cannot be undone comes last, when nothing can fail any more.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "last-item": { fails: "Two customers order the last item, and one of them gives it back" },
    "sabotage-refusal-forgotten": { fails: "The same, and the stock forgets that it has refused" },
    "sabotage-never-undone": { fails: "The orchestrator undoes only the last step" },
    "sabotage-asks-once": { fails: "The orchestrator does not ask again" },
  },
  next: {
    "commit/two-phase-commit": "nobody sees a half, but all wait for each other",
    "replication/redundant-workers": "a single step that happens once",
  },
}
