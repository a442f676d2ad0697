import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { replicatedLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, placedIn, restartIsNoticed, someClientSurvives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients, with synchronous replication",
  roles: { primary: ["primary"], replica: ["replica"], client: CLIENTS },
  networks: ["fifo"],
  system: (environment) =>
    placedIn(
      environment,
      replicatedLock({
        clients: 2,
        answers: "afterCopy",
        // With one request, a client could not mistake an earlier response for the current one.
        requests: 2,
        detector: { kind: "eventuallyPerfect", wrongSuspicions: environment.wrongSuspicions },
      }),
    ),
  safety: (system) => ({ exclusive: mutualExclusion(system).exclusive }),
  progress: ({ deadlockFree }) => ({
    nobodyWaits: deadlockFree((s) => CLIENTS.every((c) => s.status[c] !== "up" || s.phase[c] !== "waiting")),
  }),
  completes: acquires,
  assumptions: [
    {
      text: "The replica does not fail.",
      brokenBy: ["crashStop of replica", "crashRecovery of replica", "replacement of replica"],
      forfeits: ["nobodyWaits"],
    },
    {
      text: "No message is lost.",
      brokenBy: ["loss"],
      forfeits: ["nobodyWaits"],
    },
    {
      text: "All processes suspect a primary that has failed, even after it restarts, and none suspects a healthy one.",
      brokenBy: ["wrongSuspicions", "partitions", "links", "crashRecovery of primary", "replacement of primary"],
      forfeits: ["nobodyWaits"],
    },
    {
      text: "No message is duplicated.",
      brokenBy: ["duplication"],
      forfeits: ["exclusive"],
    },
    restartIsNoticed("replica", "exclusive"),
    restartIsNoticed("client", "exclusive"),
    someClientSurvives,
  ],
  limits: { safety: { maxStates: 100_000 } },
})]
