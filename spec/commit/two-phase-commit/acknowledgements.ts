/**
 * The properties that acknowledgements add to two-phase commit with a payload.
 *
 * @module
 */
import type { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import type { Liveness, Properties } from "../../../src/index.ts"
import { asLemma } from "../../lemma.ts"
import { participantsOf } from "../atomic-commitment.ts"

type PayloadSystem = ReturnType<typeof twoPhaseCommitWithPayload<string>>

/**
 * The coordinator finishes a transaction only after every participant has applied its outcome.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `finishedIsApplied` | the coordinator finishes only after every participant has applied the coordinator's outcome | `finished ⇒ ∀ p : decision[p] = outcome ∧ payload[p] = none` |
 * | `staysFinished` | a finished coordinator stays finished, even after a crash | `finished ⇒ finished′` |
 * | `mayFinishCommitted` | in some run, the coordinator finishes a commit | `finished ∧ committed` |
 * | `mayFinishAborted` | in some run, the coordinator finishes an abort that a participant had to roll back | `finished ∧ ¬committed ∧ ∃ p : vote[p] = yes` |
 */
export const acknowledgedOutcome = (system: PayloadSystem): Properties => {
  const { always, reachable, step } = system
  const Participant = participantsOf(system) as ReadonlyArray<`p${number}`>
  return {
    finishedIsApplied: always({ p: Participant }, (s, { p }) => {
      const { committed, finished } = s.state.coordinator
      return !finished || (s.decision[p] === (committed ? "committed" : "aborted") && s.state[p].work === null)
    }),
    staysFinished: asLemma(
      step((before, after) => !before.state.coordinator.finished || after.state.coordinator.finished === true),
    ),
    mayFinishCommitted: reachable((s) => s.state.coordinator.finished === true && s.state.coordinator.committed),
    mayFinishAborted: reachable((s) =>
      s.state.coordinator.finished === true && !s.state.coordinator.committed &&
      Participant.some((p) => s.vote[p] === "yes")
    ),
  }
}

/**
 * A transaction that has started eventually finishes, if all processes recover.
 *
 * | property | formula |
 * |---|---|
 * | `transactionFinishes` | `payload[coordinator] ≠ none ↝ finished` |
 */
export const transactionFinishes = ({ leadsTo }: PayloadSystem): Liveness =>
  leadsTo((s) => s.state.coordinator.work !== null, (s) => s.state.coordinator.finished === true)
