import { sagaEnded, shopOf } from "../../../model-check/suites/service/order.ts"
import { sagaProperties } from "../../../spec/service/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { saga } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

/** The second of two steps throws, waits forever, or succeeds. */
const orderOf = (throws: boolean, waits: boolean) =>
  shopOf({ orders: 1, steps: 2, refused: throws || waits ? 2 : 0 }, { throws, isPatient: waits })

export const matrices = [false, true].map((waits) =>
  faultMatrix({
    title: waits ? "A step that waits until the deadline" : "Two steps",
    roles: { orchestrator: ["order1"], service: ["payment", "stock"] },
    networks: ["unordered", "fifo", "connections"],
    ...!waits && { hasThrown: ({ steps }) => steps.stock["order1: take"] === "undone" },
    system: ({ faults, network, throws }) =>
      saga({ ...orderOf(throws, waits), ...waits && { deadline: 3 }, network, faults }),
    safety: (system, { throws }) => sagaProperties(system, orderOf(throws, waits).sagas),
    progress: (system) =>
      stabilizing(system.model(), {
        goal: ({ replies, state }) => state.order1.phase === "idle" || replies.size > 0,
        duration: ({ timer }) => timer === "deadline" ? 3 : 1,
        inputs: ["begin"],
        within: 30,
      }),
    completes: sagaEnded,
    assumptions: [
      {
        text: "Crashed processes restart.",
        brokenBy: ["crashStop"],
        forfeits: ["recovers", "recoversInTime", WITNESS],
      },
    ],
    limits: {
      safety: { maxStates: 0, walks: 10, depth: 50 },
      progress: { maxStates: 0, walks: 10, depth: 100, scheduler: "profiles" },
    },
  })
)
