import { becomes } from "../../../model-check/suites/progress.ts"
import { deadlineTimers, noOrphanedCalls } from "../../../spec/service/index.ts"
import { system } from "../../../src/index.ts"
import { callsWithDeadline } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const services = ["s1", "s2"]

export const matrices = [faultMatrix({
  title: "A chain of two services",
  roles: { caller: ["c1"], service: services },
  networks: ["unordered", "fifo"],
  delay: { min: 0, max: 1 },
  system: ({ faults, jumps, network }) => {
    const { definition } = callsWithDeadline({ timeouts: [5, 1], horizon: 6, network })
    return system({ ...definition, clock: { ...definition.clock, jumps: { total: jumps, by: [-2, 2] } }, faults })
  },
  safety: (calls) => ({ notInVain: noOrphanedCalls(calls, services) }),
  // The clock has a horizon, so progress is stated as an invariant: a timer ends every wait.
  progress: (calls) => deadlineTimers(calls, services),
  completes: becomes(({ outcome }) => ["answered", "failed", "gone"].includes(outcome)),
  assumptions: [
    {
      text: "Message delay has a known bound.",
      brokenBy: ["partitions", "links", "pause of service"],
      forfeits: ["notInVain"],
    },
    {
      text: "Clocks run at the same rate.",
      brokenBy: ["jumps"],
      forfeits: ["notInVain"],
    },
    {
      text: "Calls are not duplicated.",
      brokenBy: ["duplication"],
      forfeits: ["notInVain"],
    },
    {
      text: "No process crashes while it waits: nothing cancels its call, which runs until the deadline.",
      brokenBy: ["crashStop of service", "crashRecovery", "replacement"],
      forfeits: ["notInVain"],
    },
    {
      text: "The caller survives to receive the outcome.",
      brokenBy: ["crashStop of caller"],
      forfeits: [WITNESS],
    },
  ],
  limits: { safety: { maxStates: 2_000, walks: 30, depth: 40 } },
})]
