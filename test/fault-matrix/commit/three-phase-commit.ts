import { becomes } from "../../../model-check/suites/progress.ts"
import { atomicCommitment } from "../../../spec/commit/atomic-commitment.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { threePhaseCommit } from "../../../src/commit/index.ts"
import type { Budget } from "../../../src/index.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"

const systemOf = ({ faults, network, wrongSuspicions }: Environment, maxDecisionRequests: Budget) => {
  const { crashRecovery } = faults
  return threePhaseCommit({
    participants: 2,
    maxDecisionRequests,
    network,
    // The detector infers from a process's own budget that it has failed.
    faults: typeof crashRecovery === "object" ? { ...faults, crashRecovery: { ...crashRecovery, each: 2 } } : faults,
    detector: {
      ...wrongSuspicions > 0 ? { kind: "eventuallyPerfect", wrongSuspicions } : { kind: "failStop" },
      ...crashRecovery !== undefined && { recovered: "suspected" },
    },
  })
}

export const matrices = [faultMatrix({
  title: "Two participants",
  roles: { coordinator: ["coordinator"], participant: ["p1", "p2"] },
  networks: ["unordered", "fifo"],
  system: (environment) => systemOf(environment, 1),
  safety: atomicCommitment,
  progress: (_, environment) =>
    stabilizing(systemOf(environment, "unbounded").model(), {
      goal: (s) => ["p1", "p2"].every((p) => s.decision[p] !== "none" || s.status[p] === "stopped"),
      inputs: ["vote"],
      within: 40,
    }),
  completes: becomes(({ decision, vote }) => vote === "yes" && decision !== "none"),
  assumptions: [
    { text: "No message is lost.", brokenBy: ["loss"], forfeits: ["recovers", "recoversInTime"] },
    {
      text: "The network is never partitioned.",
      brokenBy: ["partitions", "links"],
      forfeits: ["agreement", "truthful"],
    },
    {
      text: "Only a process that has failed is suspected.",
      brokenBy: ["wrongSuspicions"],
      forfeits: ["agreement", "truthful"],
    },
    {
      text: "Some participant survives.",
      brokenBy: ["crashStop of participant + crashStop of participant"],
      forfeits: [WITNESS],
    },
  ],
  limits: { progress: { maxStates: 0, depth: 150, scheduler: "profiles" } },
})]
