/**
 * # Raft elections under partial partitions
 *
 * A connected majority is not enough for plain Raft to keep a leader, as Howard and Abraham show in [*Raft does not
 * guarantee liveness in the face of network
 * faults*](https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/) (2020). A server that
 * cannot reach the leader starts an election in a higher term, and any server that sees that term deposes the leader.
 * Pre-vote and check-quorum (etcd's `PreVote` and `CheckQuorum`) repair this; `raftCluster` has both.
 *
 * | option | effect | without it |
 * |---|---|---|
 * | `preVote` | a server starts a new term only if a majority would vote for it, and a server with a current leader would not (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, section 9.6) | a server that is partitioned from the leader deposes it repeatedly |
 * | `checkQuorum` | a leader that cannot reach a majority steps down (section 6.2) | its followers wait forever; with `preVote`, no other server can be elected |
 *
 * This model has no logs, so only the network can keep a server from winning. A link works in both directions or not at
 * all, and has no delay. Timeouts are long enough that a server with a reachable leader never campaigns. One election
 * step stands for as many attempts as the candidate needs to have the highest term.
 *
 * @module
 */
import { Schema } from "effect"
import {
  fair,
  InvalidDefinition,
  type Model,
  names,
  record,
  type RecordOf,
  type State,
  subsets,
  variables,
  view,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The variables of {@link RaftElections}.
 *
 * @category Raft
 */
export type RaftElections = {
  readonly term: RecordOf<`s${number}`, Schema.Int>
  readonly leads: RecordOf<`s${number}`, Schema.Boolean>
}

/**
 * Raft's elections in a partly connected network.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `ledInTheEnd` | eventually there is always a leader that reaches a majority, none of which has a later term | `◇□ ∃ s : leads[s] ∧ Majority(reached(s)) ∧ ∀ r ∈ reached(s) : term[r] ≤ term[s]` |
 *
 * Initially any one server leads, or none.
 *
 * @throws InvalidDefinition if a link does not join two servers.
 * @category Raft
 */
export const RaftElections = (
  constants: {
    /** The number of servers. */
    readonly servers: number
    /** The working links, such as `s1-s2`. */
    readonly links: ReadonlyArray<string>
    /** Whether servers use pre-vote. */
    readonly preVote: boolean
    /** Whether a leader steps down without a majority. */
    readonly checkQuorum: boolean
  },
): Model<RaftElections> => {
  const { checkQuorum, links, preVote, servers } = knownOptions("RaftElections", constants, [
    "servers",
    "links",
    "preVote",
    "checkQuorum",
  ])
  const Server = names("s", servers)
  type Server = (typeof Server)[number]
  const wrong = links.find((link) =>
    !subsets(Server, 2).some(([one, other]) => [`${one}-${other}`, `${other}-${one}`].includes(link))
  )
  if (wrong !== undefined) {
    throw new InvalidDefinition({
      reason: `${wrong} is not a link between two of the servers ${Server.join(", ")}; write a link as s1-s2`,
    })
  }
  const { action, eventuallyAlways, model } = variables({
    term: record(Server, Schema.Int),
    leads: record(Server, Schema.Boolean),
  })

  /** A server and its neighbours. */
  const reached = (server: Server): ReadonlyArray<Server> =>
    Server.filter((other) =>
      other === server || links.includes(`${server}-${other}`) || links.includes(`${other}-${server}`)
    )
  const isMajority = (some: ReadonlyArray<Server>): boolean => 2 * some.length > servers

  /** Whether a server is a leader, or has a link to a leader whose term is at least its own. */
  const hasLeader = ({ leads, term }: State<RaftElections>, server: Server): boolean =>
    reached(server).some((other) => leads[other] && term[other] >= term[server])

  const elections = model({
    name: "elections of Raft",
    initial: [null, ...Server].map((leader) => ({ term: () => 1, leads: (server) => server === leader })),
    actions: {
      /** A server without a leader requests votes from its neighbours in a new term. It wins if they are a majority. */
      ask: fair(
        action({ s: Server }, (state, { s }) => {
          if (hasLeader(state, s)) return false
          if (preVote && !isMajority(reached(s).filter((voter) => !hasLeader(state, voter)))) return false
          const term = 1 + Math.max(...Server.map((server) => state.term[server]))
          return {
            term: Object.fromEntries(reached(s).map((voter) => [voter, term])),
            leads: Object.fromEntries(reached(s).map((voter) => [voter, voter === s && isMajority(reached(s))])),
          }
        }),
        "strong",
      ),
      /** A leader sends a heartbeat. The server with the lower term adopts the higher one, as a follower. */
      heartbeat: fair(
        action({ s: Server, f: Server }, ({ leads, term }, { f, s }) => {
          if (!leads[s] || !reached(s).includes(f) || term[f] === term[s]) return false
          const behind = term[f] < term[s] ? f : s
          return { term: { [behind]: Math.max(term[f], term[s]) }, leads: { [behind]: false } }
        }),
        "strong",
      ),
      /** A leader that does not reach a majority steps down. */
      stepDown: fair(
        action(
          { s: checkQuorum ? Server : [] },
          ({ leads }, { s }) => leads[s] && !isMajority(reached(s)) && { leads: { [s]: false } },
        ),
        "strong",
      ),
    },
    properties: {
      ledInTheEnd: eventuallyAlways(({ leads, term }) =>
        Server.some((server) =>
          leads[server] && isMajority(reached(server)) && reached(server).every((other) => term[other] <= term[server])
        )
      ),
    },
  })
  return view(elections, { order: ["term"] })
}
