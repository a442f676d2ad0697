import {
  exclusiveAtResource,
  fencedLeaseWaits,
  fencingTokens,
  noDeadlock,
  noLostUpdate,
  withReaders,
  withSections,
} from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { fencedLease } from "../../../src/lock/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"
import { CLIENTS, jumping, someAttemptArrives, withoutWitnesses } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients, and a resource that checks all tokens",
  roles: { server: ["server"], resource: ["resource"], client: CLIENTS },
  networks: ["unordered", "fifo"],
  system: ({ faults, jumps, network }) =>
    withReaders(
      withSections(
        fencedLease({
          clients: 2,
          lease: { term: 1, lease: 2, mayOverlap: jumps > 0 },
          fencing: "all",
          requests: 1,
          network,
          clock: jumping(jumps, 2, 2),
          faults,
        }),
      ),
    ),
  safety: (system) => ({
    exclusiveAtResource: exclusiveAtResource(system),
    noLostUpdate: noLostUpdate(system),
    ...withoutWitnesses(fencingTokens(system)),
    ...fencedLeaseWaits(system),
  }),
  progress: (system) => ({ noDeadlock: noDeadlock(system), becomesFree: endsIn(system, ["server"], { owner: null }) }),
  completes: (before, after) => after.value.resource > before.value.resource,
  assumptions: [
    {
      text: "The resource recovers from every crash.",
      brokenBy: ["crashStop of resource"],
      forfeits: [WITNESS],
    },
    someAttemptArrives,
  ],
  limits: { safety: { maxStates: 100_000 } },
})]
