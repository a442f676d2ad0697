import { keepsLock, renewingLock } from "../../../model-check/suites/lock/pessimistic-lock/renewal.ts"
import { acquires } from "../../../model-check/suites/progress.ts"
import { holdersOwn, mutualExclusion, noDeadlock, pessimisticLockWaits } from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { pessimisticLock } from "../../../src/lock/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"
import { CLIENTS, jumping, noClockJumps, someClientSurvives } from "./shared.ts"

export const matrices = [
  faultMatrix({
    title: "Two clients, with one extension each",
    roles: { server: ["server"], client: CLIENTS },
    networks: ["unordered", "fifo"],
    limits: { safety: { maxStates: 60_000 } },
    system: ({ faults, jumps, network }) =>
      pessimisticLock({
        clients: 2,
        lease: { term: 1, lease: 2, mayOverlap: jumps > 0 },
        requests: 1,
        extensions: 1,
        network,
        clock: jumping(jumps, 2, 2),
        faults,
      }),
    safety: (system) => ({
      exclusive: mutualExclusion(system).exclusive,
      holdersOwn: holdersOwn(system),
      ...pessimisticLockWaits(system),
    }),
    progress: (system) => ({
      noDeadlock: noDeadlock(system),
      becomesFree: endsIn(system, ["server"], { owner: null }),
    }),
    completes: acquires,
    assumptions: [
      {
        text: "No client is paused while it holds the lock.",
        brokenBy: ["pause of client"],
        forfeits: ["exclusive", "holdersOwn"],
      },
      someClientSurvives,
      noClockJumps("exclusive", "holdersOwn"),
    ],
  }),
  faultMatrix({
    title: "One client that extends periodically",
    roles: { server: ["server"], client: ["c1"] },
    networks: ["unordered"],
    delay: { min: 1, max: 1 },
    system: ({ faults, network }) =>
      renewingLock({ clients: 1, term: 14, requests: 1, extensions: 2, network, faults }),
    safety: (system) => ({ holdersOwn: holdersOwn(system) }),
    progress: (system) => keepsLock(system, 2),
    completes: (before, after) => after.state.c1.extension > before.state.c1.extension,
    assumptions: [
      {
        text: "No client is paused while it holds the lock.",
        brokenBy: ["pause of client"],
        forfeits: ["holdersOwn", "keepsLock"],
      },
      {
        text: "A holder reaches the server within its term.",
        brokenBy: ["crashStop of server", "crashRecovery of server", "pause of server", "partitions", "links"],
        forfeits: ["keepsLock"],
      },
      {
        text: "The client survives.",
        brokenBy: ["crashStop of client"],
        forfeits: [WITNESS],
      },
    ],
  }),
]
