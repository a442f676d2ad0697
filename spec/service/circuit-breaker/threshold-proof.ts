/**
 * # Proof that the circuit breaker opens at its threshold
 *
 * A ghost follows the calls that a closed breaker forwards, and counts their consecutive failures. So the claims do not
 * depend on the breaker's own count. A call fails if the service reports that, or if its timer fires.
 *
 * @module
 */
import { Schema } from "effect"
import { caller, type CallMessage, callTimer, fallibleService } from "../../../src/service/call.ts"
import { type BreakerState, circuitBreaker } from "../../../src/service/circuit-breaker.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import type { AnyProcess, MessageContext } from "../../../src/system/process/process.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"

/** A ghost sees only steps, so an ignored message becomes a step that changes nothing. Otherwise it could hide a failure. */
const observed = <P extends AnyProcess>(process: P): P => ({
  ...process,
  receive: Object.fromEntries(
    Object.keys(process.receive).map((tag) => [tag, (state: unknown, message: unknown, context: MessageContext) => {
      const reaction = process.receive[tag](state, message, context)
      return reaction._tag === "Ignored" ? { _tag: "Next", state, commands: [] } : reaction
    }]),
  ),
})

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
    const [callers, calls] = [any.names("c", "callers"), any.budget("calls")]
    const failures = any.integer("failures", 1)
    const { always, lemma, step } = any.system({
      processes: [
        named("breaker", observed(circuitBreaker({ callers, service: "service", failures }))),
        named("service", fallibleService({ outages: "unbounded" })),
        ...callers.map((self) => named(self, caller({ self, to: "breaker", calls }))),
      ],
      ghosts: { streak: streak(callers) },
      unreachable: { "breaker receives Refused": "there is no second breaker" },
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
