import { completes } from "../../../model-check/suites/replication/service-features.ts"
import {
  backupsAreCopies,
  failoverProperties,
  mayTakeOver,
  primaryBackupProperties,
  restoresRedundancy,
} from "../../../spec/replication/index.ts"
import { failover, failoverByHeartbeats } from "../../../src/replication/index.ts"
import { type FaultMatrix, faultMatrix, WITNESS } from "../declaration.ts"
import {
  clientRuns,
  detectorIn,
  FAILURES,
  hasThrown,
  keeperRestarts,
  linearizability,
  memberStaysUp,
  messagesArrive,
  responsiveness,
  serviceIn,
  SILENCES,
} from "./view-based-service.ts"

const servers = ["s1", "s2"]

const shared: Omit<FaultMatrix, "title" | "system" | "progress" | "assumptions"> = {
  roles: { server: servers, manager: ["manager"], client: ["c1"] },
  networks: ["fifo"],
  hasThrown,
  safety: (system) => ({
    ...linearizability(system),
    ...primaryBackupProperties(system, servers, "manager"),
    ...failoverProperties(system, servers),
    ...backupsAreCopies(system, servers),
    mayTakeOver: mayTakeOver(system, servers),
  }),
  completes,
}

export const matrices = [
  faultMatrix({
    ...shared,
    title: "Two servers with a failure detector",
    system: (environment) => failover({ ...serviceIn(environment), servers, detector: detectorIn(environment) }),
    progress: (system) => ({ ...responsiveness(system), regainsCopies: restoresRedundancy(system, servers) }),
    assumptions: [
      messagesArrive,
      clientRuns,
      keeperRestarts("manager", FAILURES),
      memberStaysUp(FAILURES),
    ],
    limits: { safety: { maxStates: 6_000, walks: 30 } },
  }),
  faultMatrix({
    ...shared,
    title: "Two servers with heartbeats",
    mayBeDeaf: servers,
    delay: { min: 0, max: 1 },
    system: (environment) =>
      failoverByHeartbeats({ ...serviceIn(environment), servers, period: 2, timeout: 4, clock: {} }),
    progress: (system) => responsiveness(system),
    assumptions: [messagesArrive, clientRuns, keeperRestarts("manager", SILENCES), memberStaysUp(SILENCES), {
      text: "Some server can receive.",
      brokenBy: ["deafness + deafness"],
      forfeits: ["answers", WITNESS],
    }],
    limits: { safety: { maxStates: 6_000, walks: 30, depth: 150 } },
    retries: [600, 1_500, 3_000].map((walks, seed) => ({ maxStates: 0, walks, depth: 100, seed })),
  }),
]
