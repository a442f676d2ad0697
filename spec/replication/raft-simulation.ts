/**
 * # What servers of Raft do, without their messages
 *
 * Each step of the servers of `src/replication/raft-cluster.ts` is one of {@link Raft}, or changes nothing there. So what is found out about that, with its
 * many terms, holds for the servers too.
 *
 * When a leader learns that it has won, or that an entry is committed, that may no longer be news: those who made it so have gone on to a later term. There
 * it happens earlier: the winner is elected with the last vote of a majority, and an entry is committed before anybody who has it goes on. What has happened there
 * is remembered beside the servers, as Abadi and Lamport's *history variables* (*The existence of refinement mappings*, 1991) do.
 *
 * That is so for up to three servers, as long as the members stay and nobody takes a snapshot. Among five, a vote may be counted for an earlier term although
 * a later one has a leader. Such a leader commits nothing, but {@link Raft} has none.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Action,
  type CommonVariables,
  encode,
  ghost,
  type Language,
  type Model,
  type Processes,
  type Properties,
  type RecordOf,
  type StateOf,
  variant,
} from "../../src/index.ts"
import { RaftLogEntry, type raftServer } from "../../src/replication/index.ts"
import { isPrefixOfLog } from "./raft-cluster.ts"
import { Raft } from "./raft.ts"

type Server = StateOf<ReturnType<typeof raftServer>>
type Servers = { readonly [name: string]: Server }

/** What has happened to {@link Raft}, besides the logs. */
const Simulated = Schema.Struct({
  /** Who has won, in the order of the terms: the first one leads the first term there. */
  leaders: Schema.Array(Schema.Struct({ term: Schema.Int, server: Schema.String })),
  /** The term of each server there. */
  terms: Schema.Record(Schema.String, Schema.Int),
  committed: Schema.Array(RaftLogEntry),
})
type Simulated = typeof Simulated.Type

/** Remembers what has happened to {@link Raft}: a ghost of the first server. Only a model that is {@link simulatingRaft} changes it. */
export const simulatedRaft = ([first, ...others]: readonly [string, ...ReadonlyArray<string>]) =>
  ghost({
    of: [first],
    schema: Simulated,
    initial: { leaders: [], terms: Object.fromEntries([first, ...others].map((name) => [name, 0])), committed: [] },
    next: (same) => same,
  })

/** What a step of one server means there. */
const simulate = (known: Simulated, all: Servers, name: string, after: Server): Simulated => {
  const before = all[name]!
  const { leaders, terms } = known
  const servers = Object.keys(terms)
  const isMajority = (some: ReadonlyArray<string>) => 2 * some.length > servers.length
  const stateOf = (server: string): Server => server === name ? after : all[server]!

  // The last vote of a majority: who leads there has won, if it is still a candidate.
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
  // A follower is brought up to date. What an earlier leader sends too late, the last one has too.
  if (after.log !== before.log && encode(after.log) !== encode(before.log)) {
    return after.role._tag === "Leader" ? known : { ...known, terms: { ...terms, [name]: leaders.length } }
  }
  // The last leader commits what it can before anybody goes on to another term, and when somebody learns of it.
  const leader = leaders.at(-1)
  if (leader === undefined || (term === before.currentTerm && after.commitIndex <= before.commitIndex)) return known
  const { log } = stateOf(leader.server)
  const last = log.findLastIndex((entry, index) =>
    entry.term === leader.term &&
    isMajority(servers.filter((server) =>
      terms[server] === leaders.length && isPrefixOfLog(log.slice(0, index + 1), stateOf(server).log)
    ))
  )
  return last < known.committed.length ? known : { ...known, committed: log.slice(0, last + 1) }
}

/** The model of a cluster with the ghost {@link simulatedRaft}, which remembers in each step what that means to {@link Raft}. */
export const simulatingRaft = (model: Model<any>): Model<any> =>
  variant(model, model.name, () => ({
    // Recording a ghost restricts no step.
    assumption: null,
    actions: Object.fromEntries(
      Object.entries(model.actions).map(([name, action]): [string, Action<any>] => [name, {
        ...action,
        run: (s: any, args: any) => {
          const update: any = action.run(s, args)
          const [[server, after] = []] = Object.entries<Server>(update?.state ?? {})
          const [first] = Object.keys(s.simulated)
          const known: Simulated = s.simulated[first!]
          if (server === undefined || after === undefined || !Object.hasOwn(known.terms, server)) return update
          const next = simulate(known, s.state, server, after)
          return next === known ? update : { ...update, simulated: { [first!]: next } }
        },
      }]),
    ),
  }))

/** What is looked at: what servers are at, and what has happened to {@link Raft}. */
export type SimulatedVariables = Pick<CommonVariables<Processes>, "state"> & {
  readonly simulated: RecordOf<string, typeof Simulated>
}

/**
 * | property | meaning |
 * |---|---|
 * | `refinesRaft` | each step of the servers is one of {@link Raft}, or changes nothing there |
 * | `committedThere` | what a server knows to be committed is committed there |
 *
 * @param language - the constructors of properties over the variables of a cluster that has the ghost {@link simulatedRaft}.
 * @param bounds - the `servers`, at most three; how many `terms` they have, and how many `entries` a log may have.
 */
export const refinesRaft = (
  { always, refines }: Pick<Language<SimulatedVariables>, "always" | "refines">,
  { entries, servers, terms }: {
    readonly servers: ReadonlyArray<`s${number}`>
    readonly terms: number
    readonly entries: number
  },
): Properties => {
  const [first] = servers
  const abstract = Raft({ servers: servers.length, members: servers.length, terms, entries, changes: false })
  const entriesThere = ({ leaders }: Simulated, log: Server["log"]) =>
    log.map(({ term }) => ({ term: 1 + leaders.findIndex((leader) => leader.term === term), members: null }))
  return {
    refinesRaft: refines(abstract, {
      term: ({ simulated }) => (server) => simulated[first!]!.terms[server]!,
      log: ({ simulated, state }) => (server) => entriesThere(simulated[first!]!, (state[server] as Server).log),
      leaders: ({ simulated }) =>
        simulated[first!]!.leaders.map(({ server }, index) => ({ term: index + 1, server: server as `s${number}` })),
      committed: ({ simulated }) => entriesThere(simulated[first!]!, simulated[first!]!.committed),
    }),
    committedThere: always({ server: servers }, ({ simulated, state }, { server }) => {
      const { commitIndex, log } = state[server] as Server
      return isPrefixOfLog(log.slice(0, commitIndex), simulated[first!]!.committed)
    }),
  }
}
