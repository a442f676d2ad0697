import { completes } from "../../../model-check/suites/replication/service-features.ts"
import { chainKeepsAcknowledged, restoresRedundancy, updatePropagation } from "../../../spec/replication/index.ts"
import { chainReplication } from "../../../src/replication/index.ts"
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
  object,
  responsiveness,
  serviceIn,
  SUSPICIONS,
} from "./view-based-service.ts"

const servers = ["s1", "s2"]
const clients = ["c1", "c2"]

export const matrices = [faultMatrix({
  title: "Two servers, with reads at the tail",
  roles: { server: servers, "view service": ["views"], client: clients },
  networks: ["unordered", "fifo"],
  hasThrown,
  system: (environment) => {
    const service = serviceIn(environment)
    // Only a second client can read in a view that the writer has left.
    const reader = { operations: ["read"], requests: 1 }
    return chainReplication({
      ...service,
      clients: [{ ...service.clients[0], requests: 1 }, reader],
      servers,
      detector: detectorIn(environment),
    })
  },
  safety: (system) => ({
    ...linearizability(system),
    keepsAcknowledged: chainKeepsAcknowledged(system, { object, servers }),
    updatePropagation: updatePropagation(system, { object, servers }),
  }),
  progress: (system) => ({
    ...responsiveness(system, clients),
    regainsCopies: restoresRedundancy(system, servers, "views"),
  }),
  completes,
  assumptions: [
    messagesArrive,
    { ...clientRuns, brokenBy: ["crashStop of client + crashStop of client"] },
    keeperRestarts("view service", FAILURES),
    memberStaysUp(FAILURES),
    {
      text: "A suspected server has really failed, unless reads travel down the chain.",
      brokenBy: SUSPICIONS,
      forfeits: ["linearizable"],
    },
  ],
  limits: { safety: { maxStates: 6_000, walks: 30 } },
  retries: [{ maxStates: 40_000 }],
})]
