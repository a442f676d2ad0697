/**
 * # Proof of the length of the circuit breaker's cool-down
 *
 * The proof of the probe shows that an open breaker waits for the timer `rest`. This one shows how that timer is set.
 *
 * @module
 */
import { Schema } from "effect"
import type { BreakerState } from "../../../src/service/circuit-breaker.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { breakerSetup } from "./setup.ts"

/** How often `rest` was set since the circuit last changed, including the step that changed it, and its last delay. */
const rested = ghost({
  of: ["breaker"],
  schema: Schema.Struct({ times: Schema.Int, ticks: Schema.Int }),
  initial: { times: 0, ticks: 0 },
  next: (earlier, { before, reaction: { commands, state } }: GhostStep<BreakerState>) =>
    commands.reduce(
      (rested, command) =>
        command._tag === "SetTimer" && command.timer === "rest"
          ? { times: rested.times + 1, ticks: command.after }
          : rested,
      before.circuit === state.circuit ? earlier : { times: 0, ticks: 0 },
    ),
})

/**
 * The proof that the timer of an open breaker runs for `coolDown` ticks from the step in which it opened.
 *
 * @category Proofs
 */
export const circuitBreakerCoolDownProof: Proof = proof(
  { name: "service/circuit-breaker/cool-down", module: import.meta.url },
  (any) => {
    const { coolDown, processes, unreachable } = breakerSetup(any)
    const { always, lemma } = any.system({ processes, ghosts: { rested }, unreachable })
    return {
      coolDownLasts: always(
        "The step that opens the breaker sets its timer to coolDown ticks, and no other sets or cancels it while it is open.",
        (s) => {
          const { ticks, times } = s.ghost("breaker", "rested")
          return s.state("breaker").circuit !== "open" ||
            (s.armed("breaker", "rest") && times === 1 && ticks === coolDown)
        },
      ),
      noneCounts: lemma("No call counts while the breaker is open.", (s) => {
        const { circuit, underWay } = s.state("breaker")
        return circuit !== "open" || Object.values(underWay).every(({ counts }) => !counts)
      }),
    }
  },
)
