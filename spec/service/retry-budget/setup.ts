/**
 * The system of the proofs about retries.
 *
 * @module
 */
import { caller, fallibleService } from "../../../src/service/call.ts"
import { retrierProcesses } from "../../../src/service/retry-budget/constructors.ts"
import { named } from "../../../src/system/blueprint.ts"
import type { Unknowns } from "../../../src/system/proof/language.ts"

/** Declares the unknowns, and returns them with the deployed processes. */
export const retrierSetup = (any: Unknowns) => {
  const callers = any.names("c", "callers")
  const calls = any.budget("calls")
  const attempts = any.integer("attempts", 1)
  const budget = { reserve: any.integer("reserve", 1), callsPerRetry: any.fixed("callsPerRetry", 10) }
  any.fixed("retriers", 1)
  any.fixed("payloads", "none")
  any.fixed("other options", "default")
  const processes = [
    ...retrierProcesses(["retrier" as const], "service", callers, { attempts, budget }),
    named("service", fallibleService({ outages: "unbounded" })),
    ...callers.map((self) => named(self, caller({ self, to: "retrier", calls }))),
  ] as const
  const unreachable = { "retrier receives Refused": "there is no breaker", "c receives Refused": "there is no breaker" }
  return { attempts, budget, callers, processes, unreachable }
}
