import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock, queueOrder, starvationFree } from "../../../spec/lock/index.ts"
import { queueLock } from "../../../src/lock/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"
import { CLIENTS, restartIsNoticed, someClientSurvives, withoutWitnesses } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients",
  roles: { ensemble: ["ensemble"], client: CLIENTS },
  networks: ["connections"],
  system: ({ faults, network, wrongSuspicions }) =>
    queueLock({ clients: 2, entries: 1, network, faults, detector: { kind: "eventuallyPerfect", wrongSuspicions } }),
  safety: (system) => ({ exclusive: mutualExclusion(system).exclusive, ...withoutWitnesses(queueOrder(system)) }),
  progress: (system) => ({ noDeadlock: noDeadlock(system), starvationFree: starvationFree(system) }),
  completes: acquires,
  assumptions: [
    {
      text: "A session expires only if its client is down.",
      brokenBy: ["wrongSuspicions", "partitions", "links"],
      forfeits: ["exclusive", "starvationFree"],
    },
    {
      text: "The ensemble recovers from every crash.",
      brokenBy: ["crashStop of ensemble"],
      forfeits: ["noDeadlock", "starvationFree", WITNESS],
    },
    restartIsNoticed("client", "oneNodeEach", "noDeadlock", "starvationFree"),
    someClientSurvives,
  ],
})]
