/**
 * # Proof that a retrier changes no request and no result
 *
 * @module
 */
import type { RetrierState } from "../../../src/service/retry-budget.ts"
import { retrierProcesses } from "../../../src/service/retry-budget/constructors.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { payloadSetup, wasGiven } from "../call-payloads.ts"

/**
 * The proof that every attempt of a call carries its caller's request, and that the call returns its result.
 *
 * @category Proofs
 */
export const retryPayloadProof: Proof = proof(
  { name: "service/retry-budget/payload", module: import.meta.url },
  (any) => {
    const callers = any.names("c", "callers")
    const attempts = any.integer("attempts", 1)
    const budget = { reserve: any.integer("reserve", 1), callsPerRetry: any.integer("callsPerRetry", 1) }
    any.fixed("retriers", 1)
    const [retrier] = retrierProcesses(["retrier" as const], "service", callers, { attempts, budget })
    const unreachable = {
      "retrier receives Refused": "there is no breaker",
      "c receives Refused": "there is no breaker",
    }
    const { lemma, statements } = payloadSetup(any, callers, retrier, unreachable)
    return {
      ...statements,
      storedIsGiven: lemma("The retrier stores each call as its caller has made it.", (s) =>
        callers.every((c) => {
          const call = (s.state("retrier") as RetrierState).underWay[c]?.call
          return call === undefined || (call.caller === c && wasGiven(s.ghost(c, "given"), call.id, call.request))
        })),
    }
  },
)
