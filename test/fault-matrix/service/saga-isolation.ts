import { contending } from "../../../model-check/suites/service/choreographed-saga/contending.ts"
import { sagaEnded } from "../../../model-check/suites/service/order.ts"
import { isolated, withJournal } from "../../../spec/service/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { saga } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "Two sagas that compete for a semantic lock",
  roles: { orchestrator: ["order1", "order2"], service: ["payment", "stock"] },
  networks: ["unordered", "fifo", "connections"],
  hasThrown: ({ steps }) => steps.payment["order1: charge"] === "undone",
  system: ({ faults, network, throws }) => saga({ ...withJournal(contending(throws)), network, faults }),
  safety: (system) => ({ isolated: isolated(system, contending(false).sagas, contending(false).services) }),
  progress: (system) =>
    stabilizing(system.model(), {
      goal: ({ state }) => [state.order1, state.order2].every(({ phase }) => !["doing", "undoing"].includes(phase)),
      inputs: ["begin"],
      within: 60,
    }),
  completes: sagaEnded,
  assumptions: [
    {
      text: "Crashed processes restart, as for any saga.",
      brokenBy: ["crashStop"],
      forfeits: ["recovers", "recoversInTime", WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 0, walks: 5, depth: 100 },
    progress: { maxStates: 0, walks: 5, depth: 200, scheduler: "profiles" },
  },
})]
