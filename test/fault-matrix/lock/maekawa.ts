import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/index.ts"
import { lines, maekawa } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"

const NODES = ["p1", "p2", "p3"]

export const matrices = [faultMatrix({
  title: "Three nodes, two of which compete",
  roles: { node: NODES },
  networks: ["fifo"],
  system: ({ faults, network }) => maekawa({ requestSets: lines(NODES, [0, 1]), entries: [1, 1], network, faults }),
  safety: (system) => ({ exclusive: mutualExclusion(system).exclusive }),
  progress: (system) => ({ noDeadlock: noDeadlock(system), starvationFree: starvationFree(system) }),
  completes: acquires,
  assumptions: [
    {
      text: "No node restarts, and no message is duplicated.",
      brokenBy: ["crashRecovery", "replacement", "duplication"],
      forfeits: ["exclusive", "noDeadlock", "starvationFree"],
    },
    {
      text: "No node stops, and no message is lost.",
      brokenBy: ["crashStop", "loss"],
      forfeits: ["noDeadlock", "starvationFree"],
    },
  ],
})]
