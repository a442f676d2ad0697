/**
 * # Refinement of the abstract Raft
 *
 * Each step of the servers of `src/replication/raft-cluster.ts` is a step of {@link Raft}, or a stuttering step. So the
 * safety properties that are checked there, with more terms, hold for the servers too.
 *
 * A leader may learn that it has won, or that an entry is committed, after the servers responsible have moved to a
 * later term. The abstract steps therefore happen earlier: an election with the last vote of a majority, and a commit
 * before any server that stores the entry changes its term. *History variables* record these steps (Abadi and Lamport,
 * *The Existence of Refinement Mappings*, 1991).
 *
 * The mapping covers up to three servers, without membership changes or snapshots. With five, a candidate may win a
 * term after a later term has a leader. Such a leader commits nothing, but {@link Raft} has no step for it.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Action,
  type AnyModel,
  type CommonVariables,
  encode,
  ghost,
  type Language,
  type Processes,
  type Properties,
  type RecordOf,
  type StateOf,
  variant,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { RaftLogEntry, type raftServer } from "../../src/replication/index.ts"
import { asLemmas } from "../lemma.ts"
import { isPrefixOfLog } from "./raft-cluster.ts"
import { Raft } from "./raft.ts"

type Server = StateOf<ReturnType<typeof raftServer>>
type Servers = { readonly [name: string]: Server }

/** The state of {@link Raft}, apart from the logs. */
const Simulated = Schema.Struct({
  /** The winners of elections, by term. The first one leads abstract term 1. */
  leaders: Schema.Array(Schema.Struct({ term: Schema.Int, server: Schema.String })),
  /** The abstract term of each server. */
  terms: Schema.Record(Schema.String, Schema.Int),
  committed: Schema.Array(RaftLogEntry),
})
type Simulated = typeof Simulated.Type

/**
 * The history variable for {@link Raft}: a ghost of the first server, which only {@link simulatingRaft} updates.
 *
 * @category Raft
 */
export const simulatedRaft = ([first, ...others]: readonly [string, ...ReadonlyArray<string>]) =>
  ghost({
    of: [first],
    schema: Simulated,
    initial: { leaders: [], terms: Object.fromEntries([first, ...others].map((name) => [name, 0])), committed: [] },
    next: (same) => same,
  })

/** The abstract effect of one step of a server. */
const simulate = (known: Simulated, all: Servers, name: string, after: Server): Simulated => {
  const before = all[name]
  const { leaders, terms } = known
  const servers = Object.keys(terms)
  const isMajority = (some: ReadonlyArray<string>) => 2 * some.length > servers.length
  const stateOf = (server: string): Server => server === name ? after : all[server]

  // The vote that completes a majority is the abstract election, provided that the candidate is still in that term.
  const { currentTerm: term, votedFor: candidate } = after
  if (candidate !== null && (candidate !== before.votedFor || term !== before.currentTerm)) {
    const voters = servers.filter((server) =>
      stateOf(server).currentTerm === term && stateOf(server).votedFor === candidate
    )
    if (voters.includes(candidate) && isMajority(voters) && !leaders.some((leader) => leader.term === term)) {
      const won = Object.fromEntries(voters.map((voter) => [voter, leaders.length + 1]))
      return { ...known, leaders: [...leaders, { term, server: candidate }], terms: { ...terms, ...won } }
    }
  }
  // A follower's log changes. Late entries from an earlier leader are also in the latest leader's log, so this is an
  // abstract update by that leader.
  if (after.log !== before.log && encode(after.log) !== encode(before.log)) {
    return after.role._tag === "Leader" ? known : { ...known, terms: { ...terms, [name]: leaders.length } }
  }
  // The latest leader's abstract commit happens when any server changes its term or advances its commit index.
  const leader = leaders.at(-1)
  if (leader === undefined || (term === before.currentTerm && after.commitIndex <= before.commitIndex)) return known
  const { log } = stateOf(leader.server)
  const last = log.findLastIndex((entry, index) =>
    entry.term === leader.term &&
    isMajority(
      servers.filter((server) =>
        terms[server] === leaders.length && isPrefixOfLog(log.slice(0, index + 1), stateOf(server).log)
      ),
    )
  )
  return last < known.committed.length ? known : { ...known, committed: log.slice(0, last + 1) }
}

/**
 * The model of a cluster whose steps also update its ghost {@link simulatedRaft}.
 *
 * @category Raft
 */
export const simulatingRaft = (model: AnyModel): AnyModel =>
  variant(model, model.name, () => ({
    // Recording a ghost restricts no step.
    assumption: null,
    actions: Object.fromEntries(
      Object.entries(model.actions).map(([name, action]): [string, Action<any>] => [name, {
        ...action,
        run: (s: any, args: any) => {
          const update: any = action.run(s, args)
          const [[server, after] = []] = Object.entries<Server>(update?.state ?? {})
          // A disabled action must not read the ghost, or it would be called again for each of the ghost's values.
          if (server === undefined || after === undefined) return update
          const [first] = Object.keys(s.simulated)
          const known: Simulated = s.simulated[first]
          if (!Object.hasOwn(known.terms, server)) return update
          const next = simulate(known, s.state, server, after)
          return next === known ? update : { ...update, simulated: { [first]: next } }
        },
      }]),
    ),
  }))

/**
 * The variables that the refinement reads: local states, and the history variable.
 *
 * @category Raft
 */
export type SimulatedVariables = Pick<CommonVariables<Processes>, "state"> & {
  readonly simulated: RecordOf<string, typeof Simulated>
}

/**
 * The refinement of {@link Raft} by a cluster.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `refinesRaft` | each step of the servers is a step of {@link Raft}, or a stuttering step | |
 * | `committedThere` | the entries that a server knows to be committed are committed in the abstract model | `∀ s : IsPrefix(log[s][1..commitIndex[s]], committed)` |
 *
 * @param language - the constructors of properties over the variables of a cluster that has the ghost {@link
 *   simulatedRaft}.
 * @param bounds - the `servers`, at most three; the number of `terms`; the maximum number of `entries` in a log,
 *   apart from the no-op that each leader after the first may append.
 * @category Raft
 */
export const refinesRaft = (
  { always, refines }: Pick<Language<SimulatedVariables>, "always" | "refines">,
  { entries, servers, terms }: {
    readonly servers: ReadonlyArray<`s${number}`>
    readonly terms: number
    readonly entries: number
  },
): Properties => {
  validateLimits({ entries, terms })
  const [first] = servers
  const abstract = Raft({
    servers: servers.length,
    members: servers.length,
    terms,
    entries: entries + Math.max(terms - 1, 0),
    changes: false,
  })
  const abstractEntries = ({ leaders }: Simulated, log: Server["log"]) =>
    log.map(({ term }) => ({ term: 1 + leaders.findIndex((leader) => leader.term === term), members: null }))
  return asLemmas({
    refinesRaft: refines(abstract, {
      term: ({ simulated }) => (server) => simulated[first].terms[server],
      log: ({ simulated, state }) => (server) => abstractEntries(simulated[first], (state[server] as Server).log),
      leaders: ({ simulated }) =>
        simulated[first].leaders.map(({ server }, index) => ({ term: index + 1, server: server as `s${number}` })),
      committed: ({ simulated }) => abstractEntries(simulated[first], simulated[first].committed),
    }),
    committedThere: always({ server: servers }, ({ simulated, state }, { server }) => {
      const { commitIndex, log } = state[server] as Server
      return isPrefixOfLog(log.slice(0, commitIndex), simulated[first].committed)
    }),
  })
}
