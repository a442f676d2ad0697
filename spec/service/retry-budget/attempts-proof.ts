/**
 * # Proof that a call has a limited number of attempts
 *
 * A retry counts when its timer is set, as in the proof of the budget.
 *
 * @module
 */
import { Schema } from "effect"
import { type CallMessage, callTimer } from "../../../src/service/call.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { retrierSetup } from "./setup.ts"

/** For each caller, the attempts since its latest call arrived. */
const attemptsOf = (callers: ReadonlyArray<string>) =>
  ghost({
    of: ["retrier"],
    schema: Schema.Record(Schema.String, Schema.Int),
    initial: {},
    next: (made, { event, reaction: { commands } }: GhostStep<unknown>) => {
      const { length } = commands.filter((command) =>
        command._tag === "SetTimer" || (command._tag === "Send" && command.message._tag === "Call")
      )
      if (event._tag === "Timer" && length > 1) {
        // The timer's first attempt has been counted already.
        const caller = callers.find((caller) => event.timer === callTimer(caller))
        return caller === undefined ? made : { ...made, [caller]: (made[caller] ?? 0) + length - 1 }
      }
      if (event._tag !== "Message") return made
      const { _tag, caller } = event.message as CallMessage
      return { ...made, [caller]: (_tag === "Call" ? 0 : made[caller] ?? 0) + length }
    },
  })

/**
 * The proof that a retrier gives up after `attempts` failures of one call, for any number of callers.
 *
 * @category Proofs
 */
export const retryAttemptsProof: Proof = proof(
  { name: "service/retry-budget/attempts", module: import.meta.url },
  (any) => {
    const { attempts, callers, processes, unreachable } = retrierSetup(any)
    const { always, lemma } = any.system({ processes, ghosts: { made: attemptsOf(callers) }, unreachable })
    return {
      withinAttempts: always(
        "However often a call fails, the retrier schedules no more attempts than its policy allows.",
        (s) => callers.every((c) => (s.ghost("retrier", "made")[c] ?? 0) <= attempts),
      ),
      countsAgree: lemma("The retrier counts the same attempts as the ghost.", (s) =>
        callers.every((c) => {
          const tried = s.state("retrier").underWay[c]
          return tried === undefined || tried.attempt === s.ghost("retrier", "made")[c]
        })),
    }
  },
)
