import { completes } from "../../../model-check/suites/replication/service-features.ts"
import {
  backupsAreCopies,
  mayTakeOver,
  primaryBackupProperties,
  restoresRedundancy,
} from "../../../spec/replication/index.ts"
import { primaryBackup } from "../../../src/replication/index.ts"
import { faultMatrix } from "../declaration.ts"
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
} from "./view-based-service.ts"

const servers = ["s1", "s2"]

export const matrices = [faultMatrix({
  title: "Two servers",
  roles: { server: servers, "view service": ["views"], client: ["c1"] },
  networks: ["unordered", "fifo"],
  hasThrown,
  system: (environment) => primaryBackup({ ...serviceIn(environment), servers, detector: detectorIn(environment) }),
  safety: (system) => ({
    ...linearizability(system),
    ...primaryBackupProperties(system, servers),
    ...backupsAreCopies(system, servers),
    mayTakeOver: mayTakeOver(system, servers, { views: "views" }),
  }),
  progress: (system) => ({ ...responsiveness(system), regainsCopies: restoresRedundancy(system, servers, "views") }),
  completes,
  assumptions: [
    messagesArrive,
    clientRuns,
    keeperRestarts("view service", FAILURES),
    memberStaysUp(FAILURES),
  ],
  limits: { safety: { maxStates: 6_000, walks: 30 } },
})]
