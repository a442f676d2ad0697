/**
 * # Single-decree Paxos among processes
 *
 * The properties of the proposers and acceptors of `src/consensus/single-decree-paxos.ts`: {@link agreement}, and
 * refinement of the abstract algorithm {@link Voting | Voting}, which in turn implements consensus.
 *
 * @module
 */
import { Schema } from "effect"
import {
  hasQuorum,
  type paxosAcceptor,
  type paxosProposer,
  PaxosVote,
  type QuorumSystem,
  type singleDecreePaxos,
} from "../../src/consensus/index.ts"
import {
  type CommonVariables,
  ghost,
  type GhostStep,
  type Language,
  names,
  type Processes,
  type Properties,
  range,
  type RecordOf,
  type StateOf,
  subsets,
  system,
} from "../../src/index.ts"
import { asLemma } from "../lemma.ts"
import { type AcceptorQuorum, Voting } from "../tla/voting.ts"
import { agreement, type DecreeVariables } from "./agreement.ts"
import { highestNackBallot } from "./nack.ts"

/**
 * The sets of acceptors whose promises a proposer can hold when it starts phase 2. Each contains a quorum, and would
 * not without its last promise. Such a set can include acceptors outside the quorum, whose votes also count, so
 * {@link Voting} uses the whole set as the quorum that shows a value to be safe.
 *
 * @category Single-decree Paxos
 */
export const promiseSets = ({ members, phase1 }: QuorumSystem): ReadonlyArray<ReadonlyArray<string>> =>
  range(1, members.length).flatMap((size) => subsets(members, size)).filter((responders) =>
    hasQuorum(phase1, responders) &&
    responders.some((last) => !hasQuorum(phase1, responders.filter((name) => name !== last)))
  )

/**
 * A ghost variable with each acceptor's history of votes. The acceptor itself stores only the last one.
 *
 * @category Single-decree Paxos
 */
export const votesCast = (acceptors: ReadonlyArray<string>) =>
  ghost({
    of: acceptors,
    schema: Schema.Array(PaxosVote),
    initial: [],
    next: (votes, { before, reaction: { state: { vote } } }: GhostStep<StateOf<ReturnType<typeof paxosAcceptor>>>) =>
      vote === null || vote.ballot === before.vote?.ballot ? votes : [...votes, vote],
  })

/**
 * Adds ghost variables to single-decree Paxos: the history of votes for {@link singleDecree}, and the received nacks
 * for {@link nacks}.
 *
 * @category Single-decree Paxos
 */
export const withVotes = (
  { definition }: Pick<ReturnType<typeof singleDecreePaxos>, "definition">,
  { proposals, quorums }: Pick<Parameters<typeof singleDecreePaxos>[0], "proposals" | "quorums">,
) =>
  system({
    ...definition,
    ghosts: { votes: votesCast(quorums.members), told: highestNackBallot(names("p", proposals.length)) },
  })

/** The variables that the properties read, including the acceptors' promises and the proposers' states. */
type PaxosVariables = Pick<CommonVariables<Processes>, "state"> & DecreeVariables & {
  readonly promised: RecordOf<string, Schema.Schema<number>>
}

/**
 * The properties of single-decree Paxos: those of {@link agreement}; `heardOnce`, that duplicate promises and votes are
 * counted once; and `votes`, that the system refines {@link Voting}.
 *
 * @param language - the property constructors of a system built by {@link withVotes}.
 * @param definition - the proposals and the quorums of the system. Every proposer's rounds must be bounded.
 *
 * @category Single-decree Paxos
 * @example
 * ```ts
 * import { check, unordered } from "touchstone"
 * import { majority, singleDecreePaxos } from "touchstone/consensus"
 * import { singleDecree, withVotes } from "touchstone/spec/consensus"
 * import { Effect } from "effect"
 *
 * const proposals = [{ value: "v1", rounds: 1 }, { value: "v2", rounds: 1 }]
 * const definition = { proposals, quorums: majority(["a1", "a2", "a3"]), network: unordered() }
 * const system = withVotes(singleDecreePaxos(definition), definition)
 * Effect.runSync(check(system.model(singleDecree(system, definition)))).verdict // => "holds"
 * ```
 */
export const singleDecree = (
  language: Pick<Language<PaxosVariables>, "always" | "step" | "reachable" | "refines">,
  { proposals, quorums }: Pick<Parameters<typeof singleDecreePaxos>[0], "proposals" | "quorums">,
): Properties => {
  const values = proposals.map(({ value }) => value)
  const retries = proposals.reduce((sum, { rounds }) => sum + (rounds === "unbounded" ? Infinity : rounds) - 1, 0)
  // Each retry exceeds the highest earlier ballot by at most the number of proposers.
  const ballots = proposals.length * (1 + retries)
  const abstract = Voting(
    { acceptors: quorums.members.length, values: values.length, ballots },
    promiseSets(quorums) as ReadonlyArray<AcceptorQuorum>,
  )
  return {
    ...agreement(language, {
      deciders: names("p", proposals.length),
      values,
      ballots: range(0, ballots - 1),
      quorums: quorums.phase2,
    }),
    heardOnce: asLemma(language.always({ p: names("p", proposals.length) }, ({ state }, { p }) => {
      const { phase } = state[p] as StateOf<ReturnType<typeof paxosProposer>>
      if (phase._tag === "Idle") return true
      const responders = phase._tag === "Preparing" ? phase.promised : phase.accepted
      return new Set(responders).size === responders.length
    })),
    votes: asLemma(language.refines(abstract, {
      maxBal: (s) => s.promised,
      votes: (s) => (acceptor) =>
        (s.votes[acceptor] ?? []).map(({ ballot, value }) => ({
          bal: ballot,
          val: `v${values.indexOf(value) + 1}` as const,
        })),
    })),
  }
}
