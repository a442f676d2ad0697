/**
 * # Proof of three-phase commit's validity
 *
 * Validity and stability for any number of participants, whenever timers fire.
 *
 * Agreement is not proved. It needs a perfect failure detector (`impatient-2` and `partition-2` violate it),
 * and a proof lets any timer fire at any time.
 *
 * @module
 */
import { threePhaseCommitProcesses } from "../../src/commit/three-phase-commit.ts"
import type { Proof } from "../../src/system/proof/proof.ts"
import { extendedProof } from "../rule-claims.ts"
import { voteClaims, voteGhosts } from "./input-rules.ts"

/**
 * The proof that three-phase commit never commits without every yes, for any number of participants. Its `model()`
 * lacks `voteIsGiven`.
 *
 * @category Proofs
 */
export const threePhaseCommitProof: Proof = extendedProof(
  { name: "commit/three-phase-commit", module: import.meta.url },
  (isExtended) => (any) => {
    const participants = any.names("p", "participants")
    const language = any.system({
      processes: threePhaseCommitProcesses(participants, any.budget("maxDecisionRequests")),
      ghosts: { ...isExtended && voteGhosts(participants) },
    })
    const { always, lemma, step } = language
    return {
      validity: always(
        "A participant commits only if all have voted yes.",
        (s) =>
          participants.every((p) => s.state(p).decision !== "committed") ||
          participants.every((p) => s.state(p).vote === "yes"),
      ),
      stability: step(
        "A decision never changes.",
        (s, t) =>
          participants.every((p) => s.state(p).decision === "none" || t.state(p).decision === s.state(p).decision),
      ),
      ...isExtended && voteClaims(language, participants),
      votedOrAwaited: lemma(
        "A yes that was sent is logged, and the coordinator awaits all other participants or none.",
        (s) => {
          const { awaited } = s.state("coordinator")
          return participants.every((p) =>
            s.state(p).vote === "yes" ||
            (s.sent("Yes", { from: p }).length === 0 && (awaited.length === 0 || awaited.includes(p)))
          )
        },
      ),
      preCommitNeedsEveryYes: lemma(
        "Until all have voted yes, no process pre-commits, acknowledges the coordinator or commits.",
        (s) =>
          participants.every((p) => s.state(p).vote === "yes") ||
          (s.state("coordinator").phase !== "preCommitted" && s.state("coordinator").decision !== "committed" &&
            s.sent("PreCommit").length === 0 && s.sent("Commit").length === 0 &&
            s.sent("Ack", { to: "coordinator" }).length === 0 &&
            participants.every((p) => !s.state(p).preCommitted)),
      ),
      recoveryWatchesNobody: lemma(
        "A coordinator that is recovering has no timer for a participant.",
        (s) => s.state("coordinator").phase !== "recovering" || participants.every((p) => !s.armed("coordinator", p)),
      ),
      leadersAreAhead: lemma(
        "A participant follows itself or a process ahead of it in line, and only those lead it.",
        (s) =>
          participants.every((p, own) =>
            s.state(p).leader >= 0 && s.state(p).leader <= own + 1 && !s.armed(p, p) &&
            participants.every((q, other) =>
              other < own ||
              (s.sent("PreCommit", { from: q, to: p }).length === 0 &&
                s.sent("FallBack", { from: q, to: p }).length === 0)
            )
          ),
      ),
      onlyParticipantsTakeOver: lemma(
        "The coordinator is never asked to take over.",
        (s) => s.sent("TakeOver", { to: "coordinator" }).length === 0,
      ),
      waitsOnlyUndecided: lemma(
        "A participant that has decided watches no process, and only an undecided leader that has voted awaits any.",
        (s) =>
          participants.every((p, own) => {
            const { awaited, decision, leader, vote } = s.state(p)
            return (decision === "none" || ["coordinator", ...participants].every((other) => !s.armed(p, other))) &&
              (awaited.length === 0 || (decision === "none" && vote !== "none" && leader === own + 1))
          }),
      ),
    }
  },
)
