import { completes } from "../../../model-check/suites/replication/service-features.ts"
import { viewsSupersede, viewstampedProperties } from "../../../spec/replication/index.ts"
import type { Detector, Faults } from "../../../src/index.ts"
import { viewstampedReplication, viewstampedReplicationByHeartbeats } from "../../../src/replication/index.ts"
import { type Environment, type FaultMatrix, faultMatrix, WITNESS } from "../declaration.ts"
import {
  clientRuns,
  CRASHES,
  detectorIn,
  hasThrown,
  linearizability,
  messagesArrive,
  pairs,
  responsiveness,
  serviceIn,
} from "./view-based-service.ts"

const replicas = ["r1", "r2", "r3"]

const shared: Omit<FaultMatrix, "title" | "system"> = {
  roles: { server: replicas, client: ["c1"] },
  networks: ["unordered"],
  hasThrown,
  safety: (system) => ({
    ...linearizability(system),
    ...viewstampedProperties(system, replicas),
    supersedes: viewsSupersede(system, replicas),
  }),
  progress: (system) => responsiveness(system),
  completes,
  assumptions: [
    messagesArrive,
    clientRuns,
    {
      text: "At most f of 2f + 1 replicas are down or recovering at a time.",
      brokenBy: pairs(CRASHES, CRASHES),
      forfeits: ["keepsAcknowledged", "answers"],
    },
  ],
}

/** The detector must suspect a primary that is recovering. It infers that from a budget per process. */
const suspectingRecovered = (environment: Environment): { readonly detector: Detector; readonly faults: Faults } => {
  const { faults } = environment
  return faults.crashRecovery === undefined ? { detector: detectorIn(environment), faults } : {
    detector: { ...detectorIn(environment), recovered: "suspected" },
    faults: Object.fromEntries(Object.entries(faults).map(([kind, budget]) => [kind, { ...Object(budget), each: 2 }])),
  }
}

export const matrices = [
  faultMatrix({
    ...shared,
    title: "Three replicas with a failure detector and crash vectors",
    system: (environment) =>
      viewstampedReplication({
        ...serviceIn(environment),
        replicas,
        recovery: "crashVectors",
        ...suspectingRecovered(environment),
      }),
    limits: { safety: { maxStates: 6_000, walks: 40 } },
  }),
  faultMatrix({
    ...shared,
    title: "Three replicas with heartbeats and the view on disk",
    mayBeDeaf: ["r1", "r2"],
    delay: { min: 0, max: 1 },
    system: (environment) =>
      viewstampedReplicationByHeartbeats({
        ...serviceIn(environment),
        replicas,
        recovery: "viewOnDisk",
        period: 2,
        timeout: 4,
        clock: {},
      }),
    assumptions: [...shared.assumptions, {
      text: "A replica that cannot receive counts among the f that are down.",
      brokenBy: pairs(["deafness"], [...CRASHES, "deafness"]),
      forfeits: ["answers", WITNESS],
    }],
    limits: { safety: { maxStates: 4_000, walks: 40, depth: 150 } },
  }),
]
