/**
 * # Proof of two-phase commit with acknowledgements
 *
 * The statements of two-phase commit with a payload, and that the end record follows every application of the outcome.
 * A participant that has decided and has no payload stays so, and only such a participant acknowledges.
 *
 * @module
 */
import { Schema } from "effect"
import { twoPhaseCommitWithPayloadProcesses } from "../../../src/commit/two-phase-commit-with-payload.ts"
import type { ProofLanguage, ViewOf } from "../../../src/system/proof/language.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { payloadClaims, payloadGhosts } from "../input-rules.ts"
import { repliesOf } from "../replies-ghost.ts"
import { payloadStatements } from "./payload-proof.ts"

/**
 * The proof that two-phase commit is safe with acknowledgements, and that a finished transaction is applied everywhere.
 *
 * @category Proofs
 */
export const twoPhaseCommitWithAcknowledgementsProof: Proof = proof(
  { name: "commit/two-phase-commit/acknowledgements", module: import.meta.url },
  (any) => {
    const participants = any.names("p", "participants")
    const [requests, payloads] = [any.budget("maxDecisionRequests"), ["", ...any.names("v", "payloads")]]
    const processes = twoPhaseCommitWithPayloadProcesses(participants, requests, payloads, Schema.String, true)
    const ghosts = { replied: repliesOf(processes[0].process), ...payloadGhosts(participants) }
    const language = any.system({ processes, ghosts })
    const { always, lemma } = language
    const hasApplied = (s: ViewOf<typeof always>, p: `p${number}`) =>
      s.state(p).decision !== "none" && s.state(p).work === null
    // The types of the processes are those without the option, so they lack this message.
    const hasAcknowledged = (s: ViewOf<ProofLanguage<any, any>["always"]>, p: string) =>
      s.sent("Ack", { from: p }).length > 0

    return {
      ...payloadStatements(language as ProofLanguage<any, any>, participants),
      ...payloadClaims(language, participants),
      finishedIsApplied: always(
        "The coordinator finishes only after every participant has applied the coordinator's outcome.",
        (s) => {
          const { committed, finished } = s.state("coordinator")
          return !finished ||
            participants.every((p) => hasApplied(s, p) && s.state(p).decision === (committed ? "committed" : "aborted"))
        },
      ),
      ackIsApplied: lemma(
        "A participant that has sent an acknowledgement has applied the outcome.",
        (s) => participants.every((p) => !hasAcknowledged(s, p) || hasApplied(s, p)),
      ),
      appliedOrAwaited: lemma(
        "The coordinator awaits the acknowledgement of each participant that has not applied the outcome.",
        (s) =>
          participants.every((p) => hasApplied(s, p) || s.state("coordinator").unacknowledged?.includes(p) === true),
      ),
      resendsOnlyDecided: lemma("The coordinator resends or finishes only after it has decided.", (s) => {
        const { aborted, committed, finished } = s.state("coordinator")
        return committed || aborted || (!finished && !s.armed("coordinator", "resend"))
      }),
    }
  },
)
