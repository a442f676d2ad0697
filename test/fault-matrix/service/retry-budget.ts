import { countingSurplus, onlyFailedRepeated } from "../../../model-check/suites/service/retry-budget/surplus.ts"
import { retriesInChain } from "../../../src/service/index.ts"
import { endsCall, hasFailed, withThrowingService } from "../calls.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "One retrier with a budget",
  roles: { caller: ["c1"], retrier: ["s1"], service: ["service"] },
  networks: ["unordered", "fifo", "connections"],
  hasThrown: hasFailed,
  system: ({ faults, network, throws }) => {
    const budget = { reserve: 1, callsPerRetry: 10 }
    const { definition } = retriesInChain({
      callers: 1,
      calls: 1,
      services: 1,
      attempts: 3,
      budget,
      outages: 1,
      network,
    })
    return countingSurplus({ definition: throws ? withThrowingService(definition) : definition }, faults)
  },
  safety: (system) => ({
    onlyFailedRepeated: onlyFailedRepeated(system),
    withinBudget: system.always(({ state }: any) => (state.s1.underWay.c1?.attempt ?? 1) <= 2),
  }),
  progress: ({ leadsTo }) => ({
    callsEnd: leadsTo(({ waits }) => waits["c1"], ({ status, waits }) => !waits["c1"] || status["c1"] === "stopped"),
  }),
  completes: endsCall,
  assumptions: [
    {
      text: "Failed calls are reported: a retrier has no timeout.",
      brokenBy: ["crashStop of service", "crashRecovery of service", "loss", "disconnects"],
      // A loss ends the only call, so a second fault of that call cannot be observed.
      forfeits: ["callsEnd", WITNESS, "faultsOccur"],
    },
    {
      text: "The retrier does not crash, since its calls are in memory.",
      brokenBy: ["crashStop of retrier", "crashRecovery of retrier", "replacement of retrier"],
      forfeits: ["callsEnd", WITNESS],
    },
    {
      text: "The caller survives to receive the outcome.",
      brokenBy: ["crashStop of caller"],
      forfeits: [WITNESS],
    },
  ],
})]
