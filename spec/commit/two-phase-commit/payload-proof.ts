/**
 * # Proof of two-phase commit with a payload
 *
 * The statements of two-phase commit, and those about the payload. No handler inspects a payload, so names stand for the
 * values of any Schema, and the empty string for the falsy ones.
 *
 * @module
 */
import { Schema } from "effect"
import { twoPhaseCommitWithPayloadProcesses } from "../../../src/commit/two-phase-commit-with-payload.ts"
import type { ProofLanguage, ViewOf } from "../../../src/system/proof/language.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { extendedProof } from "../../rule-claims.ts"
import { payloadClaims, payloadGhosts } from "../input-rules.ts"
import { repliesOf } from "../replies-ghost.ts"
import { twoPhaseCommitStatements } from "../two-phase-commit-proof.ts"

/**
 * The proof that two-phase commit is safe with a payload, and that all participants have the same one. Its
 * `model()` lacks the falsy payload, `voteIsGiven`, `payloadIsGiven` and `onlyAppliedErases`.
 *
 * @category Proofs
 */
export const twoPhaseCommitWithPayloadProof: Proof = extendedProof(
  { name: "commit/two-phase-commit/payload", module: import.meta.url },
  (isExtended) => (any) => {
    const participants = any.names("p", "participants")
    const requests = any.budget("maxDecisionRequests")
    const payloads = [...isExtended ? [""] : [], ...any.names("v", "payloads")]
    const processes = twoPhaseCommitWithPayloadProcesses(participants, requests, payloads, Schema.String)
    const watching = isExtended && payloadGhosts(participants)
    const language = any.system({ processes, ghosts: { replied: repliesOf(processes[0].process), ...watching } })
    return { ...payloadStatements(language, participants), ...isExtended && payloadClaims(language, participants) }
  },
)

type Language = ProofLanguage<
  ReturnType<typeof twoPhaseCommitWithPayloadProcesses<`p${number}`, string>>,
  { readonly replied: ReturnType<typeof repliesOf> }
>

/** The claims and lemmas, which hold with and without acknowledgements. */
export const payloadStatements = (language: Language, participants: ReadonlyArray<`p${number}`>) => {
  const { always, lemma, step } = language
  const payloadOf = (s: ViewOf<typeof always>, name: "coordinator" | `p${number}`) =>
    s.state(name).work?.payload ?? null

  return {
    ...twoPhaseCommitStatements(language as ProofLanguage<any, any>, participants),
    samePayload: always(
      "A participant has no payload other than the coordinator's.",
      (s) => participants.every((p) => payloadOf(s, p) === null || payloadOf(s, p) === payloadOf(s, "coordinator")),
    ),
    firstPayloadStays: step(
      "The coordinator keeps the first payload that it is given.",
      (s, t) => payloadOf(s, "coordinator") === null || payloadOf(t, "coordinator") === payloadOf(s, "coordinator"),
    ),
    votesOnPayload: always(
      "An undecided participant that may vote, or has voted yes, has the payload.",
      (s) =>
        participants.every((p) => {
          const { asked, decision, vote } = s.state(p)
          return decision !== "none" || (!asked && vote !== "yes") || payloadOf(s, p) !== null
        }),
    ),
    payloadOutlastsDecision: step(
      "A participant erases its payload only in a later step than its decision.",
      (s, t) =>
        participants.every((p) =>
          payloadOf(s, p) === null || payloadOf(t, p) !== null || s.state(p).decision !== "none"
        ),
    ),
    prepareHasPayload: lemma(
      "Each Prepare has the coordinator's payload.",
      (s) => s.sent("Prepare").every(({ payload }) => payload === payloadOf(s, "coordinator")),
    ),
    recordNeedsPayload: lemma(
      "Until the coordinator has a payload, no participant is asked or has voted.",
      (s) =>
        payloadOf(s, "coordinator") !== null ||
        participants.every((p) => !s.state(p).asked && s.state(p).vote === "none"),
    ),
  }
}
