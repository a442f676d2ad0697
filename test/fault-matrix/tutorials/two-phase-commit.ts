import { becomes } from "../../../model-check/suites/progress.ts"
import { atomicCommitment, terminates } from "../../../spec/commit/atomic-commitment.ts"
import { tutorialCommit } from "../../../src/commit/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "Two participants, with all fixes",
  roles: { coordinator: ["c1"], participant: ["p1", "p2"] },
  networks: ["fifo", "connections"],
  system: ({ faults, network }) => tutorialCommit({ participants: 2, network, faults }),
  safety: atomicCommitment,
  progress: (system) => ({ terminates: terminates(system) }),
  completes: becomes(({ decision, vote }) => vote === "yes" && decision !== "none"),
  assumptions: [
    {
      text: "The coordinator does not crash, since it has no log.",
      brokenBy: ["crashStop of coordinator", "crashRecovery of coordinator"],
      forfeits: ["terminates", WITNESS],
    },
    {
      text: "No new coordinator runs the same transaction again.",
      brokenBy: ["replacement of coordinator"],
      forfeits: ["agreement", "stability", "truthful"],
    },
    {
      text: "No participant restarts, since it has no log.",
      brokenBy: ["crashRecovery of participant", "replacement of participant"],
      forfeits: ["terminates", "stability", "validity", "votedWhenAsked", "agreement", "truthful"],
    },
    { text: "No message is lost.", brokenBy: ["loss", "disconnects"], forfeits: ["terminates"] },
    {
      text: "Some participant survives.",
      brokenBy: ["crashStop of participant + crashStop of participant"],
      forfeits: [WITNESS],
    },
  ],
})]
