/**
 * # Voting
 *
 * The abstract algorithm behind Paxos, without messages. Follows Lamport, *The Paxos algorithm, or how to win a Turing
 * Award* (lectures, 2019), and its TLA+ specification `Voting`.
 *
 * Acceptors vote in numbered ballots, each at most once per ballot. A value is *chosen* if a quorum has voted for it in
 * one ballot, and any two quorums intersect. An acceptor votes for `v` in ballot `b` only if `v` is *safe at b*: no
 * other value has been or can be chosen in a lower ballot. The evidence is a quorum `Q` whose members have all promised
 * not to vote below `b`. Let `c` be the highest ballot below `b` in which one of them voted. If that vote was for `v`,
 * then `v` is safe; if none of them has voted, every value is safe.
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  majorities,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  set,
  type SetOf,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { Consensus } from "./consensus.ts"

/**
 * A vote for a value in a ballot.
 *
 * @category Consensus
 */
export interface BallotVote {
  readonly bal: number
  readonly val: `v${number}`
}

/**
 * The variables of {@link Voting}.
 *
 * @category Consensus
 */
export type Voting = {
  readonly votes: RecordOf<`a${number}`, SetOf<BallotVote>>
  readonly maxBal: RecordOf<`a${number}`, Schema.Literals<ReadonlyArray<number>>>
}

/**
 * The constants of {@link Voting} and of {@link Paxos}.
 *
 * @category Consensus
 */
export interface ConsensusConstants {
  readonly acceptors: number
  readonly values: number
  /** The number of ballots, which are numbered from 0. */
  readonly ballots: number
}

/**
 * A set of acceptors. Any two quorums intersect.
 *
 * @category Consensus
 */
export type AcceptorQuorum = ReadonlyArray<`a${number}`>

/**
 * Whether an acceptor has voted for a value in a ballot.
 *
 * @category Consensus
 * @example
 * ```ts
 * import { check, variant } from "touchstone"
 * import { votedFor, Voting } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const constants = { acceptors: 3, values: 2, ballots: 1 }
 * const model = variant(Voting(constants), "Voting, never for v1", ({ always }) => ({
 *   properties: { never: always((s) => !votedFor(s, "a1", 0, "v1")) },
 * }))
 * Effect.runSync(check(model)).verdict // => "violated"
 * ```
 */
export const votedFor = (s: State<Voting>, a: `a${number}`, bal: number, val: `v${number}`): boolean =>
  s.votes[a].has({ bal, val })

/**
 * Whether the promises and votes of a quorum show that a value is safe at a ballot:
 * `(∀ a ∈ Q : maxBal[a] ≥ b) ∧ ∃ c ∈ −1 ‥ b−1 : (c ≠ −1 ⇒ ∃ a ∈ Q : VotedFor(a, c, v)) ∧ ∀ d ∈ c+1 ‥ b−1, a ∈ Q : DidNotVoteAt(a, d)`.
 *
 * @category Consensus
 * @example
 * ```ts
 * import { check, variant } from "touchstone"
 * import { showsSafeAt, Voting } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const constants = { acceptors: 3, values: 2, ballots: 2 }
 * const model = variant(Voting(constants), "Voting, safe at 1", ({ reachable }) => ({
 *   properties: { safe: reachable((s) => showsSafeAt(s, ["v1", "v2"], ["a1", "a2"], 1, "v1")) },
 * }))
 * Effect.runSync(check(model)).verdict // => "holds"
 * ```
 */
export const showsSafeAt = (
  s: State<Voting>,
  values: ReadonlyArray<`v${number}`>,
  quorum: AcceptorQuorum,
  bal: number,
  val: `v${number}`,
): boolean =>
  quorum.every((a) => s.maxBal[a] >= bal) &&
  range(-1, bal - 1).some((c) => showsSafeBy(s, values, quorum, bal, val, c))

const didNotVoteAt = (s: State<Voting>, values: ReadonlyArray<`v${number}`>, a: `a${number}`, bal: number): boolean =>
  values.every((val) => !votedFor(s, a, bal, val))

/** The part of {@link showsSafeAt} for one `c`. */
const showsSafeBy = (
  s: State<Voting>,
  values: ReadonlyArray<`v${number}`>,
  quorum: AcceptorQuorum,
  bal: number,
  val: `v${number}`,
  c: number,
): boolean =>
  (c === -1 || quorum.some((a) => votedFor(s, a, c, val))) &&
  range(c + 1, bal - 1).every((d) => quorum.every((a) => didNotVoteAt(s, values, a, d)))

/**
 * The voting algorithm.
 *
 * **Matching TLC's counts.** `voteFor` takes the witnesses of `ShowsSafeAt` as parameters (the quorum, the ballot `c`,
 * and the acceptor that voted in it), because TLC counts each as a separate transition.
 *
 * | property | formula |
 * |---|---|
 * | `votesSafe` | `∀ a, b, v : VotedFor(a, b, v) ⇒ SafeAt(b, v)` |
 * | `oneValuePerBallot` | `∀ a1, a2, b, v1 ≠ v2 : ¬(VotedFor(a1, b, v1) ∧ VotedFor(a2, b, v2))` |
 * | `chooses` | `Voting ⇒ Consensus`, with `chosen = {v : ∃ b, Q : ∀ a ∈ Q : VotedFor(a, b, v)}` |
 *
 * where `SafeAt(b, v) ≜ ∀ c ∈ 0 ‥ b−1 : ∃ Q : ∀ a ∈ Q : VotedFor(a, c, v) ∨ (maxBal[a] > c ∧ DidNotVoteAt(a, c))`.
 *
 * @param constants - `acceptors`, `values`, `ballots` (numbered from 0).
 * @param quorums - the quorums. Default: majorities. They are not checked for intersection, so you can see what happens
 *   without it.
 * @category Consensus
 */
export const Voting = (
  constants: ConsensusConstants,
  quorums?: ReadonlyArray<AcceptorQuorum>,
): Model<Voting> => {
  const { acceptors, ballots, values } = knownOptions("Voting", constants, ["acceptors", "values", "ballots"])
  wholeNumber("ballots", ballots)
  const Acceptor = names("a", acceptors)
  const Value = names("v", values)
  const Ballot = range(0, ballots - 1)
  const Quorums = quorums ?? majorities(Acceptor)
  const allVotes = Ballot.flatMap((bal) => Value.map((val) => ({ bal, val })))
  const { action, always, model, refines } = variables({
    votes: record(Acceptor, set(allVotes)),
    /** The highest ballot that the acceptor has joined. It no longer votes in lower ones. */
    maxBal: record(Acceptor, Schema.Literals([-1, ...Ballot])),
  })

  /** A ballot to vote in and, only to match TLC's counts, the evidence that the value is safe at it. */
  const shown = Ballot.flatMap((bal) =>
    Quorums.flatMap((quorum) =>
      range(-1, bal - 1).flatMap((c) =>
        c === -1 ? [{ bal, quorum, c, voter: quorum.slice(0, 0) }] : quorum.map((a) => ({ bal, quorum, c, voter: [a] }))
      )
    )
  )

  const noneOtherChoosableAt = (s: State<Voting>, bal: number, val: `v${number}`): boolean =>
    Quorums.some((quorum) =>
      quorum.every((a) => votedFor(s, a, bal, val) || (s.maxBal[a] > bal && didNotVoteAt(s, Value, a, bal)))
    )

  return model({
    name: "Voting",
    initial: { votes: () => [], maxBal: () => -1 },
    actions: {
      increaseMaxBal: action({ a: Acceptor, b: Ballot }, (s, { a, b }) => b > s.maxBal[a] && { maxBal: { [a]: b } }),

      voteFor: action(
        { a: Acceptor, v: Value, shown },
        (s, { a, shown: { bal: b, c, quorum, voter }, v }) =>
          s.maxBal[a] <= b &&
          didNotVoteAt(s, Value, a, b) &&
          Acceptor.every((other) => other === a || Value.every((w) => w === v || !votedFor(s, other, b, w))) &&
          quorum.every((member) => s.maxBal[member] >= b) &&
          voter.every((member) => votedFor(s, member, c, v)) &&
          range(c + 1, b - 1).every((d) => quorum.every((member) => didNotVoteAt(s, Value, member, d))) && {
            votes: { [a]: add({ bal: b, val: v }) },
            maxBal: { [a]: b },
          },
      ),
    },
    properties: {
      votesSafe: always(
        { a: Acceptor, vote: allVotes },
        (s, { a, vote: { bal, val } }) =>
          !votedFor(s, a, bal, val) || range(0, bal - 1).every((c) => noneOtherChoosableAt(s, c, val)),
      ),
      oneValuePerBallot: always(
        { a1: Acceptor, a2: Acceptor, b: Ballot, v1: Value, v2: Value },
        (s, { a1, a2, b, v1, v2 }) => v1 === v2 || !(votedFor(s, a1, b, v1) && votedFor(s, a2, b, v2)),
      ),
      chooses: refines(Consensus({ values }), {
        chosen: (s) =>
          Value.filter((val) =>
            Ballot.some((bal) => Quorums.some((quorum) => quorum.every((a) => votedFor(s, a, bal, val))))
          ),
      }),
    },
  })
}
