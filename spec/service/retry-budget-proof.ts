/**
 * # Proof of the retry budget
 *
 * Between two restarts of a retrier, *n* calls cause at most `reserve` + (*n* − 1) / `callsPerRetry` retries, for any
 * number of callers and attempts and any reserve. The proof is about one retrier, not a chain. It fixes
 * `callsPerRetry`, since the prover cannot multiply two unknowns.
 *
 * @module
 */
import { Schema } from "effect"
import type { RetrierState } from "../../src/service/retry-budget.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { retrierSetup } from "./retry-budget/setup.ts"

/**
 * The calls that the retrier has received since its last restart, and its retries. A retry counts when its timer is
 * set. A timer fires at most once, so each call that the retrier sends is covered by a received call or by a retry.
 */
const load = ghost({
  of: ["retrier"],
  schema: Schema.Struct({ calls: Schema.Int, retries: Schema.Int }),
  initial: { calls: 0, retries: 0 },
  next: (before, { event, reaction: { commands } }: GhostStep<RetrierState>) => {
    const { calls, retries } = event._tag === "Restart" ? { calls: 0, retries: 0 } : before
    const isCall = event._tag === "Message" && event.message._tag === "Call"
    const scheduled = commands.filter((command) => command._tag === "SetTimer").length
    const sent = commands.filter((command) => command._tag === "Send" && command.message._tag === "Call").length
    const unscheduled = isCall || event._tag === "Timer" ? Math.max(0, sent - 1) : sent
    return { calls: isCall ? calls + 1 : calls, retries: retries + scheduled + unscheduled }
  },
})

/**
 * The proof that the retries of one retrier stay within its budget, for any number of callers.
 *
 * @category Proofs
 */
export const retryBudgetProof: Proof = proof({ name: "service/retry-budget", module: import.meta.url }, (any) => {
  const { budget: { callsPerRetry, reserve }, processes, unreachable } = retrierSetup(any)
  const { always, lemma } = any.system({ processes, ghosts: { load }, unreachable })
  /** The credit that a number of calls provides. The bucket starts full, so the first call earns none. */
  const earnedBy = (calls: number) => reserve * callsPerRetry + Math.max(0, calls - 1)

  return {
    withinBudget: always(
      "Between two restarts of one retrier, n calls cause at most reserve + (n − 1) / callsPerRetry retries.",
      (s) => {
        const { calls, retries } = s.ghost("retrier", "load")
        return retries * callsPerRetry <= earnedBy(calls)
      },
    ),

    creditIsEarned: lemma(
      "The remaining credit and the price of all retries add up to at most what was earned.",
      (s) => {
        const [{ credit }, { calls, retries }] = [s.state("retrier"), s.ghost("retrier", "load")]
        return credit >= 0 && credit + retries * callsPerRetry <= earnedBy(calls)
      },
    ),
    startsIdle: lemma("Before its first call, the retrier has nothing to retry.", (s) => {
      const { calls, retries } = s.ghost("retrier", "load")
      return calls > 0 || (calls === 0 && retries === 0 && Object.keys(s.state("retrier").underWay).length === 0)
    }),
  }
})
