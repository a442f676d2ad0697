/**
 * # Step lemmas about ballots
 *
 * Two rules that every kind of Paxos follows. Breaking one causes a disagreement or blocks a run only after several
 * ballots and faults, which few exhaustive searches reach. So, like `ENABLED` in TLA+, these lemmas apply a handler to
 * each reachable local state, whether or not the message is in flight. Unlike a ghost variable, they also see a message
 * that is wrongly ignored. A counterexample ends in the state in which the handler would break the rule.
 *
 * @module
 */
import type { Schema } from "effect"
import type { multiPaxosServer, paxosAcceptor, paxosProposer } from "../../src/consensus/index.ts"
import type { CommonVariables, Language, Processes, Properties, Reaction, RecordOf, StateOf } from "../../src/index.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import type { Next, Tagged } from "../../src/system/process/process.ts"
import { asLemmas } from "../lemma.ts"

type BallotVariables = Pick<CommonVariables<Processes>, "state"> & {
  readonly promised: RecordOf<string, Schema.Schema<number>>
}

/** A system whose acceptors have the observed field `promised`. */
export type BallotSystem = Pick<Language<BallotVariables>, "always"> & {
  readonly definition: { readonly processes: Processes }
}

/** The reaction that a process would have to a message, in its current state. */
type Receive<S> = <M extends Tagged>(message: M) => Reaction<S>

/** A kind of Paxos, whose acceptors have the state `A` and whose leaders have the state `L`. */
interface BallotRules<A, L> {
  readonly acceptors: ReadonlyArray<string>
  readonly leaders: ReadonlyArray<string>
  /** Whether an acceptor would record and report its vote for each possible proposal of a ballot. */
  readonly accepts: (acceptor: A, ballot: number, receive: Receive<A>) => boolean
  /** A leader's current ballot, if it has one, and the acceptors that it has counted in it. */
  readonly tally: (leader: L) => { readonly ballot: number; readonly counted: ReadonlyArray<string> } | undefined
  /** Whether a leader would keep the responses of an earlier ballot out of its tally. */
  readonly disregards: (leader: L, earlier: number, receive: Receive<L>) => boolean
}

/** Whether a reaction sends a message. */
export const sends = <S, M extends Tagged>(reaction: Reaction<S>, message: M): reaction is Next<S> =>
  reaction._tag === "Next" &&
  reaction.commands.some((command) => command._tag === "Send" && isSameValue(command.message, message))

/**
 * The lemmas. The first tries the promised ballot and the next one; the second, the ballot before the current one.
 *
 * | property | meaning |
 * |---|---|
 * | `acceptsProposals` | an acceptor accepts every proposal at or above its promise |
 * | `countsCurrentBallot` | the promises and votes that a leader counts belong to its current ballot |
 */
export const ballotLemmas = <A, L>(
  { always, definition }: BallotSystem,
  { acceptors, accepts, disregards, leaders, tally }: BallotRules<A, L>,
): Properties => {
  const handlers = new Map(definition.processes.map(({ name, process }) => [name, process.receive]))
  const receiver = <S>(name: string, state: S, from: string): Receive<S> => (message) =>
    handlers.get(name)![message._tag](state, message, { now: 0, from })
  return asLemmas({
    acceptsProposals: always({ acceptor: acceptors }, (s, { acceptor }) => {
      const state = s.state[acceptor] as A
      const lowest = Math.max(s.promised[acceptor], 0)
      return leaders.every((leader) =>
        leader === acceptor ||
        [lowest, lowest + 1].every((ballot) => accepts(state, ballot, receiver(acceptor, state, leader)))
      )
    }),
    countsCurrentBallot: always({ leader: leaders }, (s, { leader }) => {
      const state = s.state[leader] as L
      const current = tally(state)
      if (current === undefined || current.ballot === 0) return true
      return acceptors.every((acceptor) => disregards(state, current.ballot - 1, receiver(leader, state, acceptor))) &&
        current.counted.every((acceptor) => s.promised[acceptor] >= current.ballot)
    }),
  })
}

/** The {@link ballotLemmas} of single-decree Paxos. */
export const singleDecreeLemmas = (
  system: BallotSystem,
  { acceptors, proposers, values }: Record<"acceptors" | "proposers" | "values", ReadonlyArray<string>>,
): Properties =>
  ballotLemmas<StateOf<ReturnType<typeof paxosAcceptor>>, StateOf<ReturnType<typeof paxosProposer>>>(system, {
    acceptors,
    leaders: proposers,
    // A ballot has one proposal, so only a duplicate can follow a vote.
    accepts: ({ vote }, ballot, receive) =>
      (vote?.ballot === ballot ? [vote.value] : values).every((value) => {
        const reaction = receive({ _tag: "Accept", ballot, value })
        return sends(reaction, { _tag: "Accepted", ballot }) && isSameValue(reaction.state.vote, { ballot, value })
      }),
    tally: ({ phase }) =>
      phase._tag === "Idle"
        ? undefined
        : { ballot: phase.ballot, counted: phase._tag === "Preparing" ? phase.promised : phase.accepted },
    disregards: (_, ballot, receive) =>
      [{ _tag: "Promise", ballot, vote: null }, { _tag: "Accepted", ballot }]
        .every((response) => receive(response)._tag === "Ignored"),
  })

type Server = StateOf<ReturnType<typeof multiPaxosServer>>

/** The slots in which a server has voted, and the next one. */
const slotsOf = ({ votes }: Server): ReadonlyArray<number> => [
  ...votes.map(({ slot }) => slot),
  (votes.at(-1)?.slot ?? -1) + 1,
]

/** The {@link ballotLemmas} of Multi-Paxos. */
export const multiPaxosLemmas = (system: BallotSystem, servers: ReadonlyArray<string>): Properties =>
  ballotLemmas<Server, Server>(system, {
    acceptors: servers,
    leaders: servers,
    accepts: (server, ballot, receive) =>
      slotsOf(server).every((slot) => {
        const vote = server.votes.find((cast) => cast.slot === slot && cast.ballot === ballot) ??
          { slot, ballot, entry: server.log[slot] ?? { _tag: "Noop" } }
        const reaction = receive({ _tag: "Accept", ...vote })
        return sends(reaction, { _tag: "Accepted", ballot, slot }) &&
          reaction.state.votes.some((cast) => isSameValue(cast, vote))
      }),
    tally: ({ role }) =>
      role._tag === "Follower" ? undefined : {
        ballot: role.ballot,
        counted: role._tag === "Candidate" ? role.promised : role.proposals.flatMap(({ accepted }) => accepted),
      },
    disregards: (server, ballot, receive) =>
      [
        { _tag: "Promise", ballot, votes: [] },
        { _tag: "PartialPromise", ballot, votes: [], slot: server.log.length + 1 },
        ...slotsOf(server).map((slot) => ({ _tag: "Accepted", ballot, slot })),
      ].every((response) => receive(response)._tag === "Ignored"),
  })
