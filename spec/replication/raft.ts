/**
 * # Abstract Raft
 *
 * Raft's elections, log replication and membership changes, without messages. It follows Ongaro and Ousterhout, *In
 * Search of an Understandable Consensus Algorithm* (USENIX ATC 2014), and chapter 4 of Ongaro, *Consensus: Bridging
 * Theory and Practice* (2014), with his correction of 2015.
 *
 * One step is a whole election, an append at the leader, an update of one follower, or a commit. So bugs that take
 * several terms are a few steps deep, whereas with messages they lie beyond millions of states. Each rule can be
 * removed, to show why it is needed:
 *
 * | rule | without it | steps |
 * |---|---|--:|
 * | `oneVote`: a server votes once per term | a term has two leaders | 2 |
 * | `upToDate`: a server votes only for a log that is at least as up to date as its own | a leader lacks a committed entry | 5 |
 * | `ownTerm`: a leader counts replicas only for entries of its own term (figure 8 of the paper) | a committed entry is overwritten | 8 |
 * | `oneChange`: a membership change waits until the previous one is committed | two majorities do not overlap | 5 |
 * | `committedFirst`: it also waits until the leader has committed an entry of its own term | the same, through changes by two leaders | 7 |
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  encode,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  set,
  type SetOf,
  type State,
  subsets,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"

/**
 * A log entry: the term of the leader that appended it, and the new configuration, if it is a membership change.
 *
 * @category Raft
 */
export const RaftEntry = Schema.Struct({ term: Schema.Int, members: Schema.NullOr(Schema.Array(Schema.String)) })
/**
 * The type of {@link RaftEntry}.
 *
 * @category Raft
 */
export type RaftEntry = typeof RaftEntry.Type
type Log = ReadonlyArray<RaftEntry>

/**
 * The rules that can be removed from {@link Raft}. Each is needed for safety.
 *
 * @category Raft
 */
export type RaftRule = "oneVote" | "upToDate" | "ownTerm" | "oneChange" | "committedFirst"

/**
 * The variables of {@link Raft}.
 *
 * @category Raft
 */
export type Raft = {
  /** The highest term that each server has seen. It votes only in higher ones. */
  readonly term: RecordOf<`s${number}`, Schema.Literals<ReadonlyArray<number>>>
  readonly log: RecordOf<`s${number}`, Schema.$Array<typeof RaftEntry>>
  /** The winner of each election. */
  readonly leaders: SetOf<{ readonly term: number; readonly server: `s${number}` }>
  /** The committed entries, whether or not any server knows that they are. */
  readonly committed: Schema.$Array<typeof RaftEntry>
}

const isPrefix = (one: Log, other: Log): boolean =>
  one.length <= other.length && one.every((entry, index) => encode(entry) === encode(other[index]))

const sizeOfMajority = (members: ReadonlyArray<string>): number => Math.floor(members.length / 2) + 1

/**
 * The abstract model of Raft.
 *
 * A leader may update a follower with any prefix of its log. Terms have no gaps, and exactly a majority votes, since
 * further votes enable no new behaviour. An entry that is not a membership change stands for any command.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `electionSafety` | each term has at most one leader | `∀ t, a, b : ⟨t, a⟩ ∈ leaders ∧ ⟨t, b⟩ ∈ leaders ⇒ a = b` |
 * | `logMatching` | two logs with an entry of the same index and term are equal up to that index | `∀ a, b, i : log[a][i].term = log[b][i].term ⇒ log[a][1..i] = log[b][1..i]` |
 * | `leaderCompleteness` | the leader of the latest term has every committed entry | `∀ s : ⟨latestTerm, s⟩ ∈ leaders ⇒ IsPrefix(committed, log[s])` |
 * | `stateMachineSafety` | committed entries never change | `IsPrefix(committed, committed′)` |
 * | `mayCommitInLastTerm` | an entry of the last term can be committed | |
 *
 * Leader Append-Only holds by construction: only `take` and `change` write a leader's log. A leader that has removed
 * itself leads until another server wins. A server outside its own latest configuration may still win an election,
 * without its own vote (section 4.2.2 of the dissertation).
 *
 * @param missing - the rule to remove, if any.
 * @category Raft
 */
export const Raft = (
  constants: {
    /** The number of servers. */
    readonly servers: number
    /** How many of them, from the first, form the initial configuration. */
    readonly members: number
    /** The number of terms. */
    readonly terms: number
    /** The maximum number of entries in a log. */
    readonly entries: number
    /** Whether leaders change the membership. */
    readonly changes: boolean
  },
  missing?: RaftRule,
): Model<Raft> => {
  const { changes, entries, members, servers, terms } = knownOptions("Raft", constants, [
    "servers",
    "members",
    "terms",
    "entries",
    "changes",
  ])
  for (const [name, size] of Object.entries({ members, terms, entries })) wholeNumber(name, size)
  const Server = names("s", servers)
  const Term = range(1, terms)
  const Majority = range(1, servers).flatMap((size) => subsets(Server, size))
  const { action, always, model, reachable, step } = variables({
    term: record(Server, Schema.Literals([0, ...Term])),
    log: record(Server, Schema.Array(RaftEntry)),
    leaders: set(Term.flatMap((term) => Server.map((server) => ({ term, server })))),
    committed: Schema.Array(RaftEntry),
  })

  /** The latest configuration in a log, committed or not. */
  const membersIn = (log: Log): ReadonlyArray<string> =>
    log.findLast(({ members }) => members !== null)?.members ?? Server.slice(0, members)

  /** Whether the latest change in a log removes this server. */
  const isLeaving = (log: Log, server: string): boolean =>
    !membersIn(log).includes(server) &&
    membersIn(log.slice(0, Math.max(log.findLastIndex(({ members }) => members !== null), 0))).includes(server)

  const isMajorityOf = (some: ReadonlyArray<string>, all: ReadonlyArray<string>): boolean =>
    some.length === sizeOfMajority(all) && some.every((server) => all.includes(server))

  const isUpToDate = (one: Log, other: Log): boolean => {
    const [last = 0, otherLast = 0] = [one.at(-1)?.term, other.at(-1)?.term]
    return last > otherLast || (last === otherLast && one.length >= other.length)
  }

  /** Whether a server is the leader of its current term. */
  const leads = (s: State<Raft>, server: (typeof Server)[number]): boolean =>
    s.term[server] > 0 && s.leaders.has({ term: s.term[server], server })

  /** Whether a leader may change the membership: the previous change and an entry of its own term must be committed. */
  const mayChange = ({ committed, log, term }: State<Raft>, leader: (typeof Server)[number]): boolean =>
    missing === "oneChange" ||
    (log[leader].every(({ members }, index) => members === null || index < committed.length) &&
      (missing === "committedFirst" || committed.at(-1)?.term === term[leader]))

  return model({
    name: "Raft",
    initial: { term: () => 0, log: () => [], leaders: [], committed: [] },
    actions: {
      /** A server wins an election, with the votes of a majority of its latest configuration. */
      win: action(
        { s: Server, t: Term, voters: Majority },
        ({ log, term }, { s, t, voters }) =>
          (voters.includes(s) || (changes && term[s] < t && isLeaving(log[s], s))) &&
          isMajorityOf(voters, membersIn(log[s])) &&
          (t === 1 || Server.some((server) => term[server] >= t - 1)) &&
          voters.every((voter) =>
            (term[voter] < t || (missing === "oneVote" && term[voter] === t)) &&
            (isUpToDate(log[s], log[voter]) || missing === "upToDate")
          ) && {
            term: Object.fromEntries([s, ...voters].map((voter) => [voter, t])),
            leaders: add({ term: t, server: s }),
          },
      ),

      /** A leader appends a command, or the no-op that starts its term. */
      take: action({ s: Server }, (state, { s }) => {
        const { log, term } = state
        return leads(state, s) && log[s].length < entries &&
          { log: { [s]: [...log[s], { term: term[s], members: null }] } }
      }),

      /** A leader adds or removes one server. */
      change: action({ s: Server, server: changes ? Server : [] }, (state, { s, server }) => {
        const { log, term } = state
        if (!leads(state, s) || log[s].length === entries || !mayChange(state, s)) return false
        const before = membersIn(log[s])
        const after = before.includes(server)
          ? before.filter((name) => name !== server)
          : [...before, server].toSorted()
        return after.length > 0 && { log: { [s]: [...log[s], { term: term[s], members: after }] } }
      }),

      /** A leader replicates its log to a follower, up to index `last`. */
      update: action({ s: Server, f: Server, last: range(1, entries) }, (state, { f, last, s }) => {
        const { log, term } = state
        if (f === s || !leads(state, s) || term[f] > term[s] || last > log[s].length) return false
        const sent = log[s].slice(0, last)
        return { term: { [f]: term[s] }, log: { [f]: isPrefix(sent, log[f]) ? log[f] : sent } }
      }),

      /** A leader commits up to index `last`, which a majority of the members stores. */
      commit: action({ s: Server, last: range(1, entries) }, (state, { last, s }) => {
        const { committed, log, term } = state
        const sent = log[s].slice(0, last)
        if (!leads(state, s) || last > log[s].length || isPrefix(sent, committed)) return false
        if (sent.at(-1)?.term !== term[s] && missing !== "ownTerm") return false
        const all = membersIn(log[s])
        const holding = Server.filter((server) =>
          all.includes(server) && term[server] === term[s] && isPrefix(sent, log[server])
        )
        return holding.length >= sizeOfMajority(all) && { committed: sent }
      }),
    },
    properties: {
      electionSafety: always(
        { t: Term },
        ({ leaders }, { t }) => Server.filter((server) => leaders.has({ term: t, server })).length <= 1,
      ),
      logMatching: always(
        { pair: subsets(Server, 2), index: range(0, entries - 1) },
        ({ log }, { index, pair: [one, other] }) => {
          const [mine, others] = [log[one], log[other]]
          return mine[index] === undefined || mine[index].term !== others[index]?.term ||
            isPrefix(mine.slice(0, index + 1), others)
        },
      ),
      leaderCompleteness: always(({ committed, leaders, log }) => {
        const latest = Term.findLast((term) => Server.some((server) => leaders.has({ term, server })))
        return latest === undefined ||
          Server.every((server) => !leaders.has({ term: latest, server }) || isPrefix(committed, log[server]))
      }),
      stateMachineSafety: step((before, after) => isPrefix(before.committed, after.committed)),
      mayCommitInLastTerm: reachable(({ committed }) => committed.at(-1)?.term === terms),
    },
  })
}
