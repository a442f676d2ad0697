/**
 * # Votes in slots
 *
 * Each slot of a replicated log is a separate decree that refines the abstract algorithm {@link Voting | Voting}. At
 * most one entry is therefore ever chosen in a slot, and logs contain only chosen entries. These properties fail long
 * before two logs differ, because an unsafe vote is detected when it is cast.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type LogEntry,
  type multiPaxos,
  type multiPaxosServer,
  type QuorumSystem,
  SlotVote,
} from "../../src/consensus/index.ts"
import {
  type Budget,
  encode,
  ghost,
  type GhostStep,
  type Language,
  type Properties,
  range,
  type RecordOf,
  type State,
  type StateOf,
  system,
} from "../../src/index.ts"
import { asLemma } from "../lemma.ts"
import { Voting } from "../tla/voting.ts"
import { promiseSets } from "./single-decree-paxos.ts"

/**
 * A ghost variable with each server's history of votes, by slot and ballot. The server itself stores only the last vote
 * of each slot.
 *
 * @category Multi-Paxos
 */
export const slotVotesCast = (servers: ReadonlyArray<string>) =>
  ghost({
    of: servers,
    schema: Schema.Array(SlotVote),
    initial: [],
    next: (cast, { before, reaction: { state } }: GhostStep<StateOf<ReturnType<typeof multiPaxosServer>>>) => {
      if (state.votes === before.votes) return cast
      const isNew = ({ ballot, slot }: SlotVote) => !cast.some((vote) => vote.slot === slot && vote.ballot === ballot)
      return [...cast, ...state.votes.filter(isNew)]
        .toSorted((one, other) => one.slot - other.slot || one.ballot - other.ballot)
    },
  })

/**
 * Adds the history of votes to Multi-Paxos, as {@link slotVotes} requires.
 *
 * @category Multi-Paxos
 */
export const withSlotVotes = <R extends Parameters<typeof multiPaxos>[0]["recording"]>(
  { definition }: Pick<ReturnType<typeof multiPaxos<R>>, "definition">,
  { quorums }: { readonly quorums: QuorumSystem },
) => system({ ...definition, ghosts: { cast: slotVotesCast(quorums.members) } })

/**
 * The observed state of the servers, and their history of votes.
 *
 * @category Multi-Paxos
 */
export type SlotVoteVariables = {
  readonly log: RecordOf<string, Schema.Schema<ReadonlyArray<LogEntry>>>
  readonly promised: RecordOf<string, Schema.Schema<number>>
  readonly cast: RecordOf<string, Schema.Schema<ReadonlyArray<SlotVote>>>
}

const sum = (budgets: ReadonlyArray<Budget>): number =>
  budgets.reduce<number>((sum, budget) => sum + (budget === "unbounded" ? Infinity : budget), 0)

/**
 * The properties of the votes of a replicated log.
 *
 * | property | meaning |
 * |---|---|
 * | `logIsChosen` | `∀ s, slot : Chosen(slot, log[s][slot])` |
 * | `votes in slot 0` | the votes in the slot refine {@link Voting}; there is one such property per possible slot |
 *
 * where `Chosen(slot, e) ≜ ∃ b, Q : ∀ s ∈ Q : ⟨slot, b, e⟩ ∈ cast[s]`.
 *
 * In {@link Voting}, an acceptor promises and votes in separate steps. A server that became leader on its own promise
 * alone would do both in one step, so every phase 1 quorum must have at least two servers.
 *
 * @param language - the property constructors of a service built by {@link withSlotVotes}.
 * @param definition - the definition of the service. The requests of every client and the candidacies of every server
 *   must be bounded.
 * @category Multi-Paxos
 */
export const slotVotes = (
  { always, refines }: Pick<Language<SlotVoteVariables>, "always" | "refines">,
  { operations, quorums, requests, rounds }: Pick<
    Parameters<typeof multiPaxos>[0],
    "operations" | "quorums" | "requests" | "rounds"
  >,
): Properties => {
  const { members: servers } = quorums
  const entries: ReadonlyArray<LogEntry> = [
    { _tag: "Noop" },
    ...requests.flatMap((count, index) =>
      range(1, sum([count])).flatMap((sequence) =>
        operations.map((operation) => ({ _tag: "Operation", client: `c${index + 1}`, sequence, operation } as const))
      )
    ),
  ]
  // These bounds suffice because each candidacy uses the server's next ballot, and a leader proposes each request once.
  const ballots = range(0, servers.length * sum(rounds) - 1)
  const slots = range(0, sum(requests) * sum(rounds) - 1)

  const isChosen = ({ cast }: State<SlotVoteVariables>, slot: number, entry: LogEntry): boolean =>
    ballots.some((ballot) =>
      quorums.phase2.some((quorum) =>
        quorum.every((s) =>
          cast[s]?.some((vote) =>
            vote.slot === slot && vote.ballot === ballot && encode(vote.entry) === encode(entry)
          ) === true
        )
      )
    )

  // The names that acceptors, values and ballots have in Voting.
  const acceptor = new Map(servers.map((s, index) => [s, `a${index + 1}` as const]))
  const server = new Map(servers.map((s) => [acceptor.get(s), s]))
  const value = new Map(entries.map((entry, index) => [encode(entry), `v${index + 1}` as const]))
  const abstract = Voting(
    { acceptors: servers.length, values: entries.length, ballots: ballots.length },
    promiseSets(quorums).map((responders) => responders.map((s) => acceptor.get(s)!)),
  )
  return {
    logIsChosen: always(
      { s: servers },
      (state, { s }) => state.log[s]?.every((entry, slot) => isChosen(state, slot, entry)) === true,
    ),
    ...Object.fromEntries(slots.map((slot) => [
      `votes in slot ${slot}`,
      asLemma(refines(abstract, {
        maxBal: ({ promised }) => (a) => promised[server.get(a)!],
        votes: ({ cast }) => (a) =>
          cast[server.get(a)!]
            .filter((vote) => vote.slot === slot)
            .map(({ ballot, entry }) => ({ bal: ballot, val: value.get(encode(entry))! })),
      })),
    ])),
  }
}
