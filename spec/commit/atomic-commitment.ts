/**
 * # Atomic commitment
 *
 * The specification that every atomic commitment protocol must satisfy, stated over the participants' votes and
 * decisions and the reply to the client. Follows Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery
 * in Database Systems* (1987), section 7.3, and Skeen, *Nonblocking Commit Protocols* (1981).
 *
 * A participant is a process with the observed fields or ghost variables `asked`, `vote` and `decision`. The client
 * receives `committed` or `aborted`. A participant that votes `readOnly` has made no changes, so it is consistent with
 * either decision and takes part in neither.
 *
 * @module
 */
import type { Schema } from "effect"
import type { Decision, TransactionOutcome, Vote } from "../../src/commit/index.ts"
import {
  type Always,
  type AnyModel,
  type CommonVariables,
  type DeadlockFree,
  type Language,
  type Liveness,
  type Processes,
  type Properties,
  range,
  type RecordOf,
  type Reply,
  type SetOf,
  type State,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { asLemma } from "../lemma.ts"

/**
 * The observed state of the participants, the replies to the client, and the faults so far.
 *
 * @category Atomic commitment
 */
export type CommitmentVariables = Pick<CommonVariables<Processes>, "status" | "cut" | "left"> & {
  readonly asked: RecordOf<string, Schema.Schema<boolean>>
  readonly vote: RecordOf<string, Schema.Schema<Vote | "readOnly">>
  readonly decision: RecordOf<string, typeof Decision>
  readonly replies: SetOf<Reply<string, TransactionOutcome>>
}

/**
 * The parts of a system that the specification needs: its processes and its property constructors.
 *
 * @category Atomic commitment
 */
export interface CommitmentSystem
  extends Pick<Language<CommitmentVariables>, "always" | "deadlockFree" | "reachable" | "step">
{
  readonly definition: {
    readonly processes: Processes
    readonly ghosts?: { readonly [name: string]: { readonly of: ReadonlyArray<string> } }
  }
  /** Builds the model without properties. */
  readonly model: () => AnyModel
}

type Observed = State<CommitmentVariables>

/**
 * The names of a system's participants: the processes with an observed field or ghost variable `vote`.
 *
 * @category Atomic commitment
 */
export const participantsOf = ({ definition }: CommitmentSystem): ReadonlyArray<string> =>
  definition.processes
    .filter(({ name, process }) =>
      (process.observed as ReadonlyArray<string>).includes("vote") ||
      definition.ghosts?.["vote"]?.of.includes(name) === true
    )
    .map(({ name }) => name)

/**
 * The safety properties of atomic commitment, which must hold under any faults, and witnesses for both outcomes.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `agreement` | no two participants decide differently, even if one has since crashed | `∀ p, q : ¬(decision[p] = committed ∧ decision[q] = aborted)` |
 * | `validity` | a participant commits only if every participant voted yes | `∀ p, q : decision[p] = committed ⇒ vote[q] = yes` |
 * | `stability` | a decision never changes | `∀ p : decision[p] ≠ none ⇒ decision′[p] = decision[p]` |
 * | `votedWhenAsked` | a participant votes at most once, after it is asked and before it decides | `∀ p : vote′[p] ≠ vote[p] ⇒ vote[p] = none ∧ asked[p] ∧ decision[p] = none` |
 * | `truthful` | the client never receives both outcomes, and no participant contradicts the reply | `¬({committed, aborted} ⊆ replies) ∧ ∀ p : (decision[p] = committed ⇒ aborted ∉ replies) ∧ (decision[p] = aborted ⇒ committed ∉ replies)` |
 * | `mayCommit` | in some run, all participants commit and the client is notified | `(∀ p : decision[p] = committed) ∧ committed ∈ replies` |
 * | `mayAbort` | in some run, all participants abort and the client is notified | `(∀ p : decision[p] = aborted) ∧ aborted ∈ replies` |
 *
 * Where a protocol has a `readOnly` vote, it counts as a yes, and that participant's abort contradicts nothing.
 *
 * @category Atomic commitment
 * @example
 * ```ts
 * import { check, unordered } from "touchstone"
 * import { twoPhaseCommit } from "touchstone/commit"
 * import { atomicCommitment } from "touchstone/spec/commit"
 * import { Effect } from "effect"
 *
 * const system = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network: unordered({ loss: 1 }) })
 * Effect.runSync(check(system.model(atomicCommitment(system)))).verdict // => "holds"
 * ```
 */
export const atomicCommitment = (system: CommitmentSystem): Properties => {
  const { always, reachable, step } = system
  const Participant = participantsOf(system)
  const isReplied = (s: Observed, value: TransactionOutcome): boolean => s.replies.some({ _tag: "Reply", value })
  /** Whether a participant that is not read-only has aborted. */
  const hasAborted = (s: Observed, p: string): boolean => s.decision[p] === "aborted" && s.vote[p] !== "readOnly"
  const all = (decision: TransactionOutcome) => (s: Observed) =>
    Participant.every((p) => s.decision[p] === decision) && isReplied(s, decision)
  return {
    agreement: always(
      { one: Participant, other: Participant },
      (s, { one, other }) => !(s.decision[one] === "committed" && hasAborted(s, other)),
    ),
    validity: always(
      { committed: Participant, voter: Participant },
      (s, { committed, voter }) =>
        s.decision[committed] !== "committed" || s.vote[voter] === "yes" || s.vote[voter] === "readOnly",
    ),
    stability: step(
      { p: Participant },
      (before, after, { p }) => before.decision[p] === "none" || after.decision[p] === before.decision[p],
    ),
    votedWhenAsked: asLemma(step(
      { p: Participant },
      (before, after, { p }) =>
        after.vote[p] === before.vote[p] ||
        (before.vote[p] === "none" && before.asked[p] === true && before.decision[p] === "none"),
    )),
    truthful: always((s) =>
      !(isReplied(s, "committed") && isReplied(s, "aborted")) &&
      Participant.every((p) =>
        !(s.decision[p] === "committed" && isReplied(s, "aborted")) &&
        !(hasAborted(s, p) && isReplied(s, "committed"))
      )
    ),
    mayCommit: reachable(all("committed")),
    mayAbort: reachable(all("aborted")),
  }
}

/**
 * Only the intended participants vote.
 *
 * @param system - a system whose participants are `p1`, `p2`, ….
 * @param participants - the intended number of participants.
 * @category Atomic commitment
 */
export const onlyParticipantsVote = (system: CommitmentSystem, participants: number): Always => {
  validateLimits({ participants })
  const names = new Set(range(1, participants).map((index) => `p${index}`))
  return system.always({ p: participantsOf(system) }, (s, { p }) => s.vote[p] === "none" || names.has(p))
}

/**
 * Non-triviality, the converse of validity: a participant aborts only after a no vote or a failure. A failure means
 * that a process is not up, the network is partitioned, or part of a fault budget is spent. Processes cannot
 * distinguish a premature timeout from a failure, so this holds only for systems without premature timeouts, such as
 * under {@link failStop}.
 *
 * @category Atomic commitment
 */
export const abortsForCause = (system: CommitmentSystem): Always => {
  const Participant = participantsOf(system)
  const initialBudgets = (system.model().initial[0] as Observed).left
  const budgets = Object.keys(initialBudgets) as ReadonlyArray<keyof typeof initialBudgets>
  const hasFailed = (s: Observed): boolean =>
    Object.values(s.status).some((status) => status !== "up") || s.cut !== null ||
    budgets.some((budget) => s.left[budget] !== initialBudgets[budget])
  return system.always(
    { aborted: Participant },
    (s, { aborted }) =>
      s.decision[aborted] !== "aborted" || Participant.some((p) => s.vote[p] === "no") || hasFailed(s),
  )
}

/**
 * No participant blocks: in every terminal state, each live participant has decided or is read-only.
 *
 * This says nothing about infinite runs; see {@link terminates}. If all runs are finite, it implies that every
 * participant decides or fails. All runs are finite if the budgets are finite and each timer is set finitely often,
 * since every step then consumes a message, a timer, a vote or a budget. A crashed process can always restart, so
 * waiting for a process that will recover does not count as blocking. Waiting for one that has crashed permanently
 * does.
 *
 * | property | formula |
 * |---|---|
 * | `nonBlocking` | `¬ENABLED Next ⇒ ∀ p : decision[p] ≠ none ∨ status[p] ≠ up` |
 *
 * @category Atomic commitment
 */
export const nonBlocking = (system: CommitmentSystem): DeadlockFree => {
  const Participant = participantsOf(system)
  return system.deadlockFree((s) =>
    Participant.every((p) => s.decision[p] !== "none" || s.status[p] !== "up" || s.vote[p] === "readOnly")
  )
}

/**
 * Termination: every participant eventually decides, however often it crashes, unless it crashes permanently or is
 * read-only. No participant holds its locks forever.
 *
 * | property | formula |
 * |---|---|
 * | `terminates` | `∀ p : ◇ (decision[p] ≠ none ∨ status[p] = stopped)` |
 *
 * @category Atomic commitment
 * @example
 * ```ts
 * import { twoPhaseCommit } from "touchstone/commit"
 * import { check, unordered } from "touchstone"
 * import { terminates } from "touchstone/spec/commit"
 * import { Effect } from "effect"
 *
 * const network = unordered({ duplication: "unbounded" })
 * const ends = (fault: "crashRecovery" | "crashStop") => {
 *   const faults = { [fault]: { total: 1, of: ["coordinator"] } }
 *   const system = twoPhaseCommit({ participants: 2, maxDecisionRequests: "unbounded", network, faults })
 *   return Effect.runSync(check(system.model({ ends: terminates(system) }))).verdict
 * }
 * ends("crashRecovery") // => "holds"
 * ends("crashStop") // => "violated"
 * ```
 */
export const terminates = (
  system: CommitmentSystem & Pick<Language<CommitmentVariables>, "eventually">,
): Liveness =>
  system.eventually(
    { p: participantsOf(system) },
    (s, { p }) => s.decision[p] !== "none" || s.status[p] === "stopped" || s.vote[p] === "readOnly",
  )
