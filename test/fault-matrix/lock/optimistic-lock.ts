import { becomes } from "../../../model-check/suites/progress.ts"
import { optimisticUpdates } from "../../../spec/lock/index.ts"
import { optimisticLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, restartIsNoticed, someAttemptArrives, withoutWitnesses } from "./shared.ts"

const UPDATES = [1, 10]

export const matrices = [faultMatrix({
  title: "Two clients, with two attempts each",
  roles: { store: ["store"], client: CLIENTS },
  networks: ["unordered", "fifo"],
  system: ({ faults, network }) => optimisticLock({ updates: UPDATES, maxAttempts: 2, network, faults }),
  safety: (system) => withoutWitnesses(optimisticUpdates(system, UPDATES)),
  progress: ({ deadlockFree }) => ({
    updatesEnd: deadlockFree((s) =>
      CLIENTS.every((c) => s.status[c] !== "up" || !["reading", "writing"].includes(s.phase[c]))
    ),
  }),
  completes: (before, after) =>
    after.state.store.version > before.state.store.version ||
    becomes(({ phase }) => phase === "updated")(before, after),
  assumptions: [
    {
      text: "The acknowledgement of a duplicated write arrives before the rejection of its copy.",
      brokenBy: ["unordered + duplication"],
      forfeits: ["noLostUpdate", "oneSucceeds"],
    },
    {
      text: "Every request gets a response, since a client has no timeout.",
      brokenBy: ["loss", "crashStop of store", "crashRecovery of store"],
      forfeits: ["updatesEnd"],
    },
    restartIsNoticed("client", "noLostUpdate", "oneSucceeds"),
    someAttemptArrives,
  ],
})]
