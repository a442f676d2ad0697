/**
 * # Proof that the circuit breaker closes only after a probe
 *
 * A ghost follows the call that a half-open breaker forwards, and classifies each step of a breaker that is not closed.
 * So the claims do not depend on the breaker's own record of its probe.
 *
 * @module
 */
import { Schema } from "effect"
import { type CallMessage, callTimer } from "../../../src/service/call.ts"
import type { BreakerState } from "../../../src/service/circuit-breaker.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { breakerSetup, observed } from "./setup.ts"

const Trial = Schema.Struct({
  /** The outstanding probe. */
  probe: Schema.NullOr(Schema.Struct({ caller: Schema.String, id: Schema.Int })),
  /** What happened in the breaker's latest step. */
  latest: Schema.Literals(["restarted", "cooled down", "probe succeeded", "probe failed", "other"]),
})

const trial = ghost({
  of: ["breaker"],
  schema: Trial,
  initial: { probe: null, latest: "other" },
  next: ({ probe }, { before, event, reaction: { commands } }: GhostStep<BreakerState>): typeof Trial.Type => {
    const unchanged = { probe, latest: "other" } as const
    if (event._tag === "Restart") return { probe: null, latest: "restarted" }
    if (event._tag === "Timer") {
      if (event.timer === "rest") return { probe: null, latest: "cooled down" }
      return probe !== null && event.timer === callTimer(probe.caller)
        ? { probe: null, latest: "probe failed" }
        : unchanged
    }
    if (event._tag !== "Message" || before.circuit !== "half-open") return unchanged
    const { _tag, caller, id } = event.message as CallMessage
    if (_tag === "Call") {
      const isForwarded = commands.some((command) => command._tag === "Send" && command.message._tag === "Call")
      return isForwarded ? { probe: { caller, id }, latest: "other" } : unchanged
    }
    if (probe?.caller !== caller || probe.id !== id) return unchanged
    return { probe: null, latest: _tag === "Answer" ? "probe succeeded" : "probe failed" }
  },
})

/**
 * The proof that an open breaker waits for its cool-down, and that its probe then decides whether it closes.
 *
 * @category Proofs
 */
export const circuitBreakerProbeProof: Proof = proof(
  { name: "service/circuit-breaker/probe", module: import.meta.url },
  (any) => {
    const { callers, processes, unreachable } = breakerSetup(any)
    const { always, lemma, step } = any.system({
      processes: observed(processes),
      ghosts: { trial },
      unreachable,
    })
    return {
      closesOnlyAfterProbe: step(
        "The breaker closes only when its probe succeeds, or when it restarts.",
        (s, t) =>
          s.state("breaker").circuit === "closed" || t.state("breaker").circuit !== "closed" ||
          ["probe succeeded", "restarted"].includes(t.ghost("breaker", "trial").latest),
      ),
      coolsDown: step(
        "The breaker becomes half-open only when the timer of its cool-down fires.",
        (s, t) =>
          s.state("breaker").circuit === "half-open" || t.state("breaker").circuit !== "half-open" ||
          t.ghost("breaker", "trial").latest === "cooled down",
      ),
      probeDecides: always(
        "A probe that succeeds closes the breaker, and one that fails or times out opens it.",
        (s) => {
          const { circuit } = s.state("breaker")
          const { latest } = s.ghost("breaker", "trial")
          return (latest !== "probe succeeded" || circuit === "closed") &&
            (latest !== "probe failed" || circuit === "open")
        },
      ),

      restsWhileOpen: lemma(
        "The cool-down runs exactly while the circuit is open.",
        (s) => s.armed("breaker", "rest") === (s.state("breaker").circuit === "open"),
      ),
      onlyProbeCounts: lemma(
        "Only a half-open breaker has a probe. Unless it is closed, no other call counts.",
        (s) => {
          const { circuit, underWay } = s.state("breaker")
          const { probe } = s.ghost("breaker", "trial")
          if (probe !== null && circuit !== "half-open") return false
          return circuit === "closed" ||
            callers.every((c) =>
              probe?.caller === c ? underWay[c]?.counts === true && underWay[c].id === probe.id : !underWay[c]?.counts
            )
        },
      ),
    }
  },
)
