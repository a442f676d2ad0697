import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock } from "../../../spec/lock/index.ts"
import { pooledLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, placedIn, someAttemptArrives, someClientSurvives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients, with transaction pooling and a transaction-scoped lock",
  roles: { database: ["database"], client: CLIENTS },
  networks: ["unordered", "fifo"],
  system: (environment) =>
    placedIn(
      environment,
      pooledLock({
        pooling: "transaction",
        lock: "transaction",
        clients: 2,
        sessions: 2,
        entries: 1,
        network: environment.network,
      }),
    ),
  safety: (system) => ({ exclusive: mutualExclusion(system).exclusive }),
  progress: (system) => ({ noDeadlock: noDeadlock(system) }),
  completes: acquires,
  assumptions: [
    {
      text: "No process restarts, and no message is duplicated.",
      brokenBy: ["crashRecovery", "replacement", "duplication"],
      forfeits: ["exclusive", "noDeadlock"],
    },
    {
      text: "No process stops, and no message is lost.",
      brokenBy: ["crashStop", "loss"],
      forfeits: ["noDeadlock"],
    },
    someClientSurvives,
    someAttemptArrives,
  ],
})]
