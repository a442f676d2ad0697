/**
 * # Proof of presumed abort
 *
 * Agreement, validity and stability for any number of participants, although crashes lose unforced records. The
 * coordinator answers "abort" whenever it has forgotten the transaction. After a commit that is harmless, because it
 * forgets only when every participant that voted yes has forced its own commit record.
 *
 * @module
 */
import { presumedAbortProcesses } from "../../src/commit/presumed-abort.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { decisionGhosts } from "./presumed-abort.ts"
import { repliesOf } from "./replies-ghost.ts"

/**
 * The proof that presumed abort is safe for any number of participants.
 *
 * @category Proofs
 */
export const presumedAbortProof: Proof = proof({ name: "commit/presumed-abort", module: import.meta.url }, (any) => {
  const participants = any.names("p", "participants")
  const { decision, vote } = decisionGhosts(participants)
  const processes = presumedAbortProcesses(
    participants,
    any.budget("maxDecisionRequests"),
    any.budget("maxAnnouncements"),
  )
  const { always, lemma, step } = any.system({
    processes,
    ghosts: { decision, replied: repliesOf(processes[0].process), vote },
  })
  type View = ViewOf<typeof always>
  type Participant = (typeof participants)[number]

  const hasCommitted = (s: View) => s.state("coordinator").commitRecord !== null
  const isVoting = (s: View) => s.state("coordinator").phase === "voting"
  const isReplied = (s: View, outcome: "committed" | "aborted") => s.ghost("coordinator", "replied").includes(outcome)
  const someoneCommitted = (s: View) => participants.some((p) => s.ghost(p, "decision") === "committed")
  const yesVoters = (s: View, test: (p: Participant) => boolean) =>
    participants.every((p) => s.ghost(p, "vote") !== "yes" || test(p))

  return {
    agreement: always(
      "No two participants decide differently; one that only reads does not count.",
      (s) =>
        !someoneCommitted(s) ||
        participants.every((p) => s.ghost(p, "decision") !== "aborted" || s.ghost(p, "vote") === "readOnly"),
    ),
    validity: always(
      "A participant commits only if all have voted yes, or only read.",
      (s) =>
        !someoneCommitted(s) ||
        participants.every((p) => s.ghost(p, "vote") === "yes" || s.ghost(p, "vote") === "readOnly"),
    ),
    stability: step(
      "A decision never changes.",
      (s, t) =>
        participants.every((p) =>
          s.ghost(p, "decision") === "none" || t.ghost(p, "decision") === s.ghost(p, "decision")
        ),
    ),
    truthful: always(
      "The client never receives both outcomes, and no participant with updates contradicts the reply.",
      (s) =>
        !(isReplied(s, "aborted") && (isReplied(s, "committed") || someoneCommitted(s))) &&
        (!isReplied(s, "committed") ||
          participants.every((p) => s.ghost(p, "decision") !== "aborted" || s.ghost(p, "vote") === "readOnly")),
    ),
    repliesAreDecided: lemma(
      "The coordinator replies after the vote: committed only with its record or if all only read, aborted only without.",
      (s) => {
        if (isReplied(s, "aborted")) return !isVoting(s) && !hasCommitted(s) && !isReplied(s, "committed")
        return !isReplied(s, "committed") ||
          (!isVoting(s) && (hasCommitted(s) || participants.every((p) => s.ghost(p, "vote") === "readOnly")))
      },
    ),
    recordsAreTrue: lemma(
      "A participant's records agree with its vote and its decision.",
      (s) =>
        participants.every((p) =>
          s.state(p).prepareRecord === (s.ghost(p, "vote") === "yes") &&
          s.state(p).commitRecord === (s.ghost(p, "decision") === "committed") &&
          (!s.state(p).abortRecord || s.ghost(p, "decision") === "aborted")
        ),
    ),
    phasesFollowRecords: lemma("A participant's phase agrees with its records.", (s) =>
      participants.every((p) => {
        const { abortRecord, commitRecord, phase, prepareRecord } = s.state(p)
        if (phase === "prepared") return prepareRecord && !commitRecord && !abortRecord
        if (phase === "forgotten") return !prepareRecord || commitRecord || abortRecord
        return s.ghost(p, "vote") === "none" && s.ghost(p, "decision") === "none"
      })),
    votesAreCast: lemma(
      "A vote that was sent or counted was cast.",
      (s) =>
        participants.every((p) =>
          (s.ghost(p, "vote") === "yes" ||
            (s.sent("Yes", { from: p }).length === 0 && !s.state("coordinator").prepared.includes(p))) &&
          (s.ghost(p, "vote") === "readOnly" || s.sent("ReadOnly", { from: p }).length === 0)
        ),
    ),
    votingIsUndecided: lemma(
      "During the vote no abort has been sent, no yes-voter has aborted, and each participant is awaited or counted.",
      (s) => {
        const { awaited, prepared } = s.state("coordinator")
        return !isVoting(s) || (!hasCommitted(s) && s.sent("Abort").length === 0 &&
          yesVoters(s, (p) => s.ghost(p, "decision") !== "aborted") &&
          participants.every((p) => awaited.includes(p) || prepared.includes(p) || s.ghost(p, "vote") === "readOnly"))
      },
    ),
    commitHasCause: lemma(
      "The second phase begins only with the coordinator's commit record.",
      (s) =>
        hasCommitted(s) || (s.state("coordinator").phase !== "committing" && !s.state("coordinator").endRecord &&
          s.sent("Commit").length === 0 && s.sent("Ack").length === 0 && !someoneCommitted(s) &&
          (isVoting(s) || participants.every((p) => !s.armed("coordinator", p)))),
    ),
    recordListsYesVoters: lemma(
      "The commit record lists every participant that did not only read, and each has voted yes.",
      (s) => {
        const { commitRecord } = s.state("coordinator")
        return commitRecord === null ||
          participants.every((p) =>
            s.ghost(p, "vote") === "readOnly" || (s.ghost(p, "vote") === "yes" && commitRecord.includes(p))
          )
      },
    ),
    forgetsOnlyCommitted: lemma(
      "After the commit record, a yes-voter without its own record is still awaited, and was never told to abort.",
      (s) => {
        const { awaited, endRecord, phase } = s.state("coordinator")
        return !hasCommitted(s) || yesVoters(s, (p) =>
          s.state(p).commitRecord ||
          (phase === "committing" && !endRecord && awaited.includes(p) && s.ghost(p, "decision") === "none" &&
            s.sent("Abort", { to: p }).length === 0 && s.sent("Ack", { from: p }).length === 0))
      },
    ),
  }
})
