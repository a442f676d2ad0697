import { acquires } from "../../../model-check/suites/progress.ts"
import { noDeadlock, notOvertaken, readersAndWriters, sharedLockWaits } from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { readerWriterLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { jumping, noClockJumps, placedIn, sharedLockAssumptions, someClientSurvives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "One reader and one writer",
  roles: { server: ["server"], client: ["r1", "w1"] },
  networks: ["unordered"],
  delay: { min: 0, max: 1 },
  system: (environment) =>
    placedIn(
      environment,
      readerWriterLock({
        readers: 1,
        writers: 1,
        lease: { term: 1, lease: 3, mayOverlap: environment.jumps > 0 },
        requests: 1,
        delay: environment.network.delay,
        clock: jumping(environment.jumps, 3, 2),
      }),
    ),
  safety: (system) => ({
    ...readersAndWriters(system),
    notOvertaken: notOvertaken(system),
    ...sharedLockWaits(system),
  }),
  progress: (system) => ({
    noDeadlock: noDeadlock(system),
    becomesFree: endsIn(system, ["server"], { held: [], queue: [] }),
  }),
  completes: acquires,
  assumptions: [
    ...sharedLockAssumptions("noReaderWithWriter"),
    someClientSurvives,
    noClockJumps("noReaderWithWriter"),
  ],
})]
