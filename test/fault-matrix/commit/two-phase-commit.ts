import { becomes } from "../../../model-check/suites/progress.ts"
import { atomicCommitment } from "../../../spec/commit/atomic-commitment.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "Two participants",
  roles: { coordinator: ["coordinator"], participant: ["p1", "p2"] },
  networks: ["unordered", "fifo", "connections"],
  system: ({ faults, network }) => twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network, faults }),
  safety: atomicCommitment,
  progress: (_, { faults, network }) =>
    stabilizing(twoPhaseCommit({ participants: 2, maxDecisionRequests: "unbounded", network, faults }).model(), {
      goal: (s) => ["p1", "p2"].every((p) => s.decision[p] !== "none" || s.status[p] === "stopped"),
      inputs: ["vote"],
      within: 40,
    }),
  completes: becomes(({ decision, vote }) => vote === "yes" && decision !== "none"),
  assumptions: [
    {
      text: "The coordinator recovers from every crash.",
      brokenBy: ["crashStop of coordinator"],
      forfeits: ["recovers", "recoversInTime"],
    },
    {
      text: "Some participant survives.",
      brokenBy: ["crashStop of participant + crashStop of participant"],
      forfeits: [WITNESS],
    },
  ],
  limits: { progress: { maxStates: 0, depth: 150, scheduler: "profiles" } },
})]
