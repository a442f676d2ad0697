import { twoPhaseCommit } from "../../../src/commit/two-phase-commit/constructors.ts"
import { unordered } from "../../../src/index.ts"

/** Two-phase commit as deployed, with unbounded loss, duplication and crashes. */
export const transfer = twoPhaseCommit({
  participants: 2,
  maxDecisionRequests: "unbounded",
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})
