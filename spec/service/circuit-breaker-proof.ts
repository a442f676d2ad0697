/**
 * # Proof of the circuit breaker
 *
 * An open breaker forwards no call, and a half-open one at most one, for any number of callers and any threshold. A
 * ghost counts the calls that the breaker sends, so the claims do not depend on its own record of them.
 *
 * @module
 */
import { Schema } from "effect"
import type { BreakerState } from "../../src/service/circuit-breaker.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { breakerSetup } from "./circuit-breaker/setup.ts"

/** The number of calls that were forwarded since the circuit last changed, including the step that changed it. */
const passed = ghost({
  of: ["breaker"],
  schema: Schema.Int,
  initial: 0,
  next: (passed, { before, reaction: { commands, state } }: GhostStep<BreakerState>) => {
    const { length } = commands.filter((command) => command._tag === "Send" && command.message._tag === "Call")
    return before.circuit === state.circuit ? passed + length : length
  },
})

/**
 * The proof that an open breaker forwards no call, and a half-open one at most one, for any number of callers.
 *
 * @category Proofs
 */
export const circuitBreakerProof: Proof = proof({ name: "service/circuit-breaker", module: import.meta.url }, (any) => {
  const { processes, unreachable } = breakerSetup(any)
  const { always, lemma } = any.system({ processes, ghosts: { passed }, unreachable })
  return {
    refusesWhileOpen: always(
      "An open breaker forwards no call.",
      (s) => s.state("breaker").circuit !== "open" || s.ghost("breaker", "passed") === 0,
    ),
    oneProbe: always(
      "A half-open breaker forwards at most one call.",
      (s) => s.state("breaker").circuit !== "half-open" || s.ghost("breaker", "passed") <= 1,
    ),

    restsWhileOpen: lemma(
      "The cool-down runs only while the circuit is open.",
      (s) => !s.armed("breaker", "rest") || s.state("breaker").circuit === "open",
    ),
    probeCounts: lemma("Unless the circuit is closed, a call counts exactly if one was forwarded.", (s) => {
      const { circuit, underWay } = s.state("breaker")
      const isProbed = Object.values(underWay).some(({ counts }) => counts)
      return circuit === "closed" || s.ghost("breaker", "passed") === (isProbed ? 1 : 0)
    }),
  }
})
