/**
 * # Agreement
 *
 * The specification that every consensus protocol must satisfy: processes that decide agree on one proposed value, and
 * never change their decision. For protocols with acceptors, at most one value is ever *chosen* (voted for by a quorum
 * in one ballot), and only that value is decided. A chosen value stays chosen by definition, since votes are never
 * withdrawn.
 *
 * The properties are stated over the observed field `decided`, and over all `votes` that each acceptor has ever cast.
 * An acceptor may forget all but its last vote, so `votes` is a {@link ghost} variable.
 *
 * @module
 */
import type { Schema } from "effect"
import type { PaxosDecided } from "../../src/consensus/index.ts"
import type {
  CommonVariables,
  DeadlockFree,
  Language,
  Liveness,
  Processes,
  Properties,
  RecordOf,
  Reply,
  SetOf,
  State,
} from "../../src/index.ts"

/**
 * A vote, as recorded for {@link agreement}.
 *
 * @category Consensus
 */
export interface CastVote {
  readonly ballot: number
  readonly value: string
}

/**
 * The parameters of the system that {@link agreement} checks.
 *
 * @category Consensus
 */
export interface Decree {
  /** The processes that decide. */
  readonly deciders: ReadonlyArray<string>
  /** The values that they may propose. */
  readonly values: ReadonlyArray<string>
  readonly ballots: ReadonlyArray<number>
  /** The sets of acceptors whose votes choose a value. */
  readonly quorums: ReadonlyArray<ReadonlyArray<string>>
}

/**
 * The variables that the properties read: the decisions, and each acceptor's history of votes.
 *
 * @category Consensus
 */
export type DecreeVariables = {
  readonly decided: RecordOf<string, Schema.Schema<string | null>>
  readonly votes: RecordOf<string, Schema.Schema<ReadonlyArray<CastVote>>>
}

type Observed = State<DecreeVariables>

/**
 * Whether a quorum has voted for a value in a ballot.
 *
 * @category Consensus
 */
export const isChosenBy = (
  { votes }: Pick<Observed, "votes">,
  quorum: ReadonlyArray<string>,
  ballot: number,
  value: string,
): boolean =>
  quorum.every((acceptor) => votes[acceptor]?.some((vote) => vote.ballot === ballot && vote.value === value) === true)

/**
 * The properties of a decree.
 *
 * | property | formula |
 * |---|---|
 * | `agreement` | `∀ p, q : decided[p] = none ∨ decided[q] = none ∨ decided[p] = decided[q]` |
 * | `validity` | `∀ p : decided[p] = none ∨ decided[p] ∈ Values` |
 * | `integrity` | `∀ p : decided[p] = none ∨ decided′[p] = decided[p]` |
 * | `oneChosen` | `∀ v ≠ w : ¬(Chosen(v) ∧ Chosen(w))` |
 * | `decidedIsChosen` | `∀ p : decided[p] ≠ none ⇒ Chosen(decided[p])` |
 * | `mayDecide v` | `∃ p : decided[p] = v` in some run |
 *
 * where `Chosen(v) ≜ ∃ b, Q : ∀ a ∈ Q : ⟨b, v⟩ ∈ votes[a]`.
 *
 * @param language - the property constructors of a system that observes `decided` and has the ghost `votes`.
 * @category Consensus
 */
export const agreement = (
  { always, reachable, step }: Pick<Language<DecreeVariables>, "always" | "reachable" | "step">,
  { ballots, deciders, quorums, values }: Decree,
): Properties => {
  const pairs = <A>(of: ReadonlyArray<A>) =>
    of.flatMap((one, index) => of.slice(index + 1).map((other) => ({ one, other })))
  const isNone = (value: string | null | undefined): value is null | undefined => value === null
  const isChosen = (s: Observed, value: string): boolean =>
    quorums.some((quorum) => ballots.some((ballot) => isChosenBy(s, quorum, ballot, value)))
  return {
    agreement: always(
      { pair: pairs(deciders) },
      ({ decided }, { pair: { one, other } }) =>
        decided[one] === null || decided[other] === null || decided[one] === decided[other],
    ),
    validity: always(
      { p: deciders },
      ({ decided }, { p }) => isNone(decided[p]) || values.includes(decided[p]),
    ),
    integrity: step(
      { p: deciders },
      (before, after, { p }) => before.decided[p] === null || after.decided[p] === before.decided[p],
    ),
    oneChosen: always(
      { pair: pairs(values) },
      (s, { pair: { one, other } }) => !(isChosen(s, one) && isChosen(s, other)),
    ),
    decidedIsChosen: always(
      { p: deciders },
      (s, { p }) => isNone(s.decided[p]) || isChosen(s, s.decided[p]),
    ),
    ...Object.fromEntries(
      values.map((value) => [
        `mayDecide ${value}`,
        reachable((s) => deciders.some((p) => s.decided[p] === value)),
      ]),
    ),
  }
}

/**
 * The decisions, the status of each process, and the replies.
 *
 * @category Consensus
 */
export type DecisionVariables = Pick<CommonVariables<Processes>, "status"> & Pick<DecreeVariables, "decided"> & {
  readonly replies: SetOf<Reply<string, typeof PaxosDecided.Type>>
}

const hasReplied = ({ decided, replies }: State<DecisionVariables>, p: string): boolean => {
  const value = decided[p]
  return value !== null && value !== undefined &&
    replies.some({ _tag: "Reply", from: p, value: { _tag: "Decided", value } })
}

/**
 * Decisions are reported: in every terminal state, each live process that has decided has replied with its decision,
 * even if it crashed in between.
 *
 * @category Consensus
 */
export const decisionReplied = (
  { deadlockFree }: Pick<Language<DecisionVariables>, "deadlockFree">,
  deciders: ReadonlyArray<string>,
): DeadlockFree =>
  deadlockFree((s) => deciders.every((p) => s.status[p] !== "up" || s.decided[p] === null || hasReplied(s, p)))

/**
 * In every terminal state, each live process has decided and replied. This holds only if proposers do not preempt each
 * other. It says nothing about infinite runs; see {@link decides}.
 *
 * @category Consensus
 */
export const termination = (
  { deadlockFree }: Pick<Language<DecisionVariables>, "deadlockFree">,
  deciders: ReadonlyArray<string>,
): DeadlockFree => deadlockFree((s) => deciders.every((p) => s.status[p] !== "up" || hasReplied(s, p)))

/**
 * Every process eventually decides and replies, unless it crashes permanently.
 *
 * @category Consensus
 * @example Two proposers with one ballot each. One can preempt the other, which only its budget prevents from retrying.
 * ```ts
 * import { majority, singleDecreePaxos } from "touchstone/consensus"
 * import { check, fifo } from "touchstone"
 * import { decides } from "touchstone/spec/consensus"
 * import { Effect } from "effect"
 *
 * const decided = (...values: ReadonlyArray<string>) => {
 *   const proposals = values.map((value) => ({ value, rounds: 1 }))
 *   const system = singleDecreePaxos({ proposals, quorums: majority(["a1"]), network: fifo() })
 *   const deciders = values.map((_, index) => `p${index + 1}`)
 *   return Effect.runSync(check(system.model({ decides: decides(system, deciders) }))).verdict
 * }
 * decided("v1") // => "holds"
 * decided("v1", "v2") // => "incomplete"
 * ```
 */
export const decides = (
  { eventually }: Pick<Language<DecisionVariables>, "eventually">,
  deciders: ReadonlyArray<string>,
): Liveness => eventually({ p: deciders }, (s, { p }) => s.status[p] === "stopped" || hasReplied(s, p))
