import { sagaEnded } from "../../../model-check/suites/service/order.ts"
import { sagaShopProperties } from "../../../spec/service/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { sagaShop, type SagaStep } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const services = { stock: 2, payment: 2 }

const stepsOf = (throws: boolean): ReadonlyArray<SagaStep<number>> => [
  { name: "take", service: "stock", does: (left) => left - 1, undoes: (left) => left + 1 },
  {
    name: "charge",
    service: "payment",
    does: (left) => {
      if (throws) throw new Error("the card is blocked")
      return left - 1
    },
  },
]

export const matrices = [faultMatrix({
  title: "One order",
  roles: { database: ["outbox.service"], orchestrator: ["orders"], service: ["saga.stock", "saga.payment"] },
  networks: ["unordered", "fifo", "connections"],
  hasThrown: ({ state }) => state["saga.payment"].steps["order: charge"] === "undone",
  system: ({ faults, network, throws }) => sagaShop({ steps: stepsOf(throws), services, network, faults }),
  safety: (system) => sagaShopProperties(system, services),
  progress: (system) =>
    stabilizing(system.model(), {
      goal: ({ replies, state }) => state["outbox.service"].committed.length === 0 || replies.size > 0,
      inputs: ["begin", "commit"],
      within: 30,
    }),
  completes: sagaEnded,
  assumptions: [
    {
      text: "Every crashed process restarts.",
      brokenBy: ["crashStop"],
      forfeits: ["recovers", "recoversInTime", WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 0, walks: 10, depth: 60 },
    progress: { maxStates: 0, walks: 10, depth: 120, scheduler: "profiles" },
  },
})]
