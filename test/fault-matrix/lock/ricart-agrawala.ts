import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/index.ts"
import { ricartAgrawala } from "../../../src/lock/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"
import { someAttemptArrives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two nodes that enter twice",
  roles: { node: ["p1", "p2"] },
  networks: ["unordered", "fifo"],
  system: ({ faults, network }) => ricartAgrawala({ nodes: 2, entries: 2, network, faults }),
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
    {
      text: "Some node survives.",
      brokenBy: ["crashStop + crashStop"],
      forfeits: [WITNESS],
    },
    someAttemptArrives,
  ],
})]
