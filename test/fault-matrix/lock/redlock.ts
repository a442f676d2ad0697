import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock, redlockWaits } from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { redlock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, jumping, noClockJumps, someClientSurvives } from "./shared.ts"

export const matrices = ([
  ["Two clients, and three nodes with delayed restarts", ["n1", "n2", "n3"], "delayedRestart"],
  ["Two clients, and one node with a disk", ["n1"], "disk"],
] as const).map(([title, nodes, persistence]) =>
  faultMatrix({
    title,
    roles: { node: nodes, client: CLIENTS },
    networks: ["unordered"],
    limits: { safety: { maxStates: 100_000, walks: 20 } },
    system: ({ faults, jumps, network }) =>
      redlock({
        nodes: nodes.length,
        clients: 2,
        lease: { term: 1, lease: 2, mayOverlap: jumps > 0 },
        persistence,
        requests: 1,
        timeout: 3,
        network,
        // With three nodes, the search reaches the failure of a jump within its limit only if no other time passes.
        clock: jumping(jumps, 2, nodes.length > 1 ? 0 : 2),
        faults,
      }),
    safety: (system) => ({ exclusive: mutualExclusion(system).exclusive, ...redlockWaits(system) }),
    progress: (system) => ({
      noDeadlock: noDeadlock(system),
      becomesFree: endsIn(system, nodes, { owner: null, silent: false }),
    }),
    completes: acquires,
    assumptions: [
      {
        text: "No client is paused while it holds the lock.",
        brokenBy: ["pause of client"],
        forfeits: ["exclusive"],
      },
      someClientSurvives,
      ...persistence === "disk" ? [] : [{
        text:
          "A node that has lost its key stays out for one lease. The runtime ensures that in a new folder too, unless it records a trace.",
        brokenBy: ["replacement of node"],
        forfeits: ["exclusive"],
      }],
      noClockJumps("exclusive"),
    ],
  })
)
