import { fencedLeaseWaits, fencingTokens, noDeadlock } from "../../../spec/lock/index.ts"
import { tokensDiffer } from "../../../spec/lock/token-lock.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { tokenLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, jumping, someAttemptArrives, someClientSurvives } from "./shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients",
  roles: { server: ["server"], client: CLIENTS },
  networks: ["unordered", "fifo"],
  system: ({ faults, jumps, network }) =>
    tokenLock({
      clients: 2,
      lease: { term: 1, lease: 2, mayOverlap: jumps > 0 },
      requests: 1,
      network,
      clock: jumping(jumps, 2, 2),
      faults,
    }),
  safety: (system) => ({
    tokensDiffer: tokensDiffer(system),
    tokensIncrease: fencingTokens(system)["tokensIncrease"],
    ...fencedLeaseWaits(system),
  }),
  progress: (system) => ({ noDeadlock: noDeadlock(system), becomesFree: endsIn(system, ["server"], { owner: null }) }),
  completes: (before, after) => CLIENTS.some((c) => before.phase[c] !== "holding" && after.phase[c] === "holding"),
  assumptions: [someAttemptArrives, someClientSurvives],
})]
