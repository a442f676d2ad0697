import { breakerProperties, breakerWaits, withCallGhosts } from "../../../spec/service/index.ts"
import { callsThroughBreaker } from "../../../src/service/index.ts"
import { endsCall, hasFailed, withThrowingService } from "../calls.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "One caller with two calls",
  roles: { breaker: ["breaker"], service: ["service"], caller: ["c1"] },
  networks: ["unordered", "fifo", "connections"],
  hasThrown: hasFailed,
  system: ({ faults, network, throws }) => {
    const { definition } = callsThroughBreaker({ callers: 1, calls: 2, outages: 0, network, faults })
    return withCallGhosts({ definition: throws ? withThrowingService(definition) : definition })
  },
  safety: (system) => ({ ...breakerProperties(system, 1), waits: breakerWaits(system) }),
  progress: ({ leadsTo }) => ({
    callsEnd: leadsTo(({ waits }) => waits["c1"], ({ status, waits }) => !waits["c1"] || status["c1"] === "stopped"),
  }),
  completes: endsCall,
  assumptions: [
    {
      text: "The breaker and its connection to the caller do not fail, since the caller has no timeout of its own.",
      brokenBy: ["crashStop of breaker", "crashRecovery of breaker", "replacement of breaker", "loss", "disconnects"],
      forfeits: ["callsEnd", WITNESS],
    },
    {
      text: "The breaker's state is in memory, so it restarts closed.",
      brokenBy: ["crashStop of breaker", "crashRecovery of breaker", "replacement of breaker"],
      forfeits: ["learnsFromThese"],
    },
    {
      text: "Calls keep coming.",
      brokenBy: ["crashStop of caller"],
      forfeits: [WITNESS],
    },
  ],
})]
