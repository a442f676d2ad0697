import { acquires } from "../../../model-check/suites/progress.ts"
import { noDeadlock, notOvertaken, permitsHeld, sharedLockWaits } from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { semaphore } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, jumping, noClockJumps, placedIn, sharedLockAssumptions, someClientSurvives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "One permit, and two clients",
  roles: { server: ["server"], client: CLIENTS },
  networks: ["unordered"],
  delay: { min: 0, max: 1 },
  system: (environment) =>
    placedIn(
      environment,
      semaphore({
        permits: 1,
        clients: 2,
        lease: { term: 1, lease: 3, mayOverlap: environment.jumps > 0 },
        requests: 1,
        delay: environment.network.delay,
        clock: jumping(environment.jumps, 3, 2),
      }),
    ),
  safety: (system) => ({ ...permitsHeld(system, 1), notOvertaken: notOvertaken(system), ...sharedLockWaits(system) }),
  progress: (system) => ({
    noDeadlock: noDeadlock(system),
    becomesFree: endsIn(system, ["server"], { held: [], queue: [] }),
  }),
  completes: acquires,
  assumptions: [
    ...sharedLockAssumptions("atMost"),
    someClientSurvives,
    noClockJumps("atMost"),
  ],
})]
