/**
 * # Proof that the circuit breaker opens at its threshold
 *
 * A ghost follows the calls that a closed breaker forwards, and counts their consecutive failures. So the claims do not
 * depend on the breaker's own count. A call fails if the service reports that, or if its timer fires.
 *
 * @module
 */
import { Schema } from "effect"
import { type CallMessage, callTimer } from "../../../src/service/call.ts"
import type { BreakerState } from "../../../src/service/circuit-breaker.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { breakerSetup, observed } from "./setup.ts"

/** The id of each caller's outstanding call, and the consecutive failures, since the breaker last closed. */
const streak = (callers: ReadonlyArray<string>) =>
  ghost({
    of: ["breaker"],
    schema: Schema.Struct({ calls: Schema.Record(Schema.String, Schema.Int), failed: Schema.Int }),
    initial: { calls: {}, failed: 0 },
    next: ({ calls, failed }, { before, event }: GhostStep<BreakerState>) => {
      if (event._tag === "Restart" || before.circuit !== "closed") return { calls: {}, failed: 0 }
      const ended = (caller: string | undefined, hasFailed: boolean) => {
        if (caller === undefined || calls[caller] === undefined) return { calls, failed }
        const { [caller]: _, ...others } = calls
        return { calls: others, failed: hasFailed ? failed + 1 : 0 }
      }
      if (event._tag === "Timer") return ended(callers.find((caller) => event.timer === callTimer(caller)), true)
      if (event._tag !== "Message") return { calls, failed }
      const { _tag, caller, id } = event.message as typeof CallMessage.Type
      if (_tag === "Call") return { calls: { ...calls, [caller]: id }, failed }
      return calls[caller] === id ? ended(caller, _tag !== "Answer") : { calls, failed }
    },
  })

/**
 * The proof that a closed breaker opens exactly when as many calls in a row have failed as its threshold says.
 *
 * @category Proofs
 */
export const circuitBreakerThresholdProof: Proof = proof(
  { name: "service/circuit-breaker/threshold", module: import.meta.url },
  (any) => {
    const { callers, failures, processes, unreachable } = breakerSetup(any)
    const { always, lemma, step } = any.system({
      processes: observed(processes),
      ghosts: { streak: streak(callers) },
      unreachable,
    })
    return {
      opensAtThreshold: step(
        "A closed breaker opens in the step in which the consecutive failures reach the threshold, and otherwise stays closed.",
        (s, t) =>
          s.state("breaker").circuit !== "closed" ||
          t.state("breaker").circuit === (t.ghost("breaker", "streak").failed < failures ? "closed" : "open"),
      ),
      callsAreTimed: always(
        "Each call that a closed breaker awaits has a timer.",
        (s) =>
          s.state("breaker").circuit !== "closed" ||
          callers.every((c) => s.ghost("breaker", "streak").calls[c] === undefined || s.armed("breaker", callTimer(c))),
      ),

      restsWhileOpen: lemma(
        "The cool-down runs only while the circuit is open.",
        (s) => !s.armed("breaker", "rest") || s.state("breaker").circuit === "open",
      ),
      countsAgree: lemma("A closed breaker counts the same calls and failures as the ghost.", (s) => {
        const [state, { calls, failed }] = [s.state("breaker"), s.ghost("breaker", "streak")]
        return state.circuit !== "closed" ||
          (state.failures === failed && failed < failures &&
            callers.every((c) => calls[c] === (state.underWay[c]?.counts ? state.underWay[c].id : undefined)))
      }),
    }
  },
)
