/**
 * # Raft cluster properties
 *
 * The safety properties of figure 3 of the Raft paper (Ongaro and Ousterhout, 2014), and properties of clients,
 * membership changes and leases. They apply to the servers of `src/replication/raft-cluster.ts`, in addition to those
 * of any {@link replicatedService}.
 *
 * @module
 */
import { tryApply } from "../../src/history/failed-operation.ts"
import {
  type Always,
  type Budget,
  type CommonVariables,
  encode,
  type Language,
  type Liveness,
  type Processes,
  type Properties,
  range,
  type Reachable,
  type SequentialObject,
  type State,
  type StateOf,
  type TimerOf,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import { type raftClient, type RaftLogEntry, raftObject, type raftServer } from "../../src/replication/index.ts"
import { asLemma, asLemmas } from "../lemma.ts"
import { waits } from "../timer-discipline.ts"
import { isWaiting, type ServiceVariables } from "./replicated-service.ts"

/**
 * The variables that the properties read: local states, timers, and the clients' history.
 *
 * @category Raft
 */
export type RaftClusterVariables = Pick<CommonVariables<Processes>, "state" | "timers"> & ServiceVariables

type Server = StateOf<ReturnType<typeof raftServer>>
type Timer = TimerOf<ReturnType<typeof raftServer>>
type Log = ReadonlyArray<RaftLogEntry>

/** Whether one log is a prefix of another. */
export const isPrefixOfLog = (one: Log, other: Log): boolean =>
  one.length <= other.length && one.every((entry, index) => encode(entry) === encode(other[index]))

/** The index of a server's last entry. */
export const lastIndex = ({ log, snapshot }: Server): number => snapshot.lastIncludedIndex + log.length

/** The entry at an index, unless that is in the snapshot or beyond the log. */
export const entryAt = ({ log, snapshot }: Server, index: number): RaftLogEntry | undefined =>
  index > snapshot.lastIncludedIndex ? log[index - snapshot.lastIncludedIndex - 1] : undefined

/** The latest configuration in a log. */
export const membersOf = ({ log, snapshot }: Pick<Server, "log" | "snapshot">): ReadonlyArray<string> =>
  log.findLast(({ members }) => members !== null)?.members ?? snapshot.members

/** The term of the entry at an index, if the server knows it. */
export const termAt = (server: Server, index: number): number | undefined =>
  index === server.snapshot.lastIncludedIndex ? server.snapshot.lastIncludedTerm : entryAt(server, index)?.term

/** Whether the log of one server is at least as up to date as that of another: section 5.4.1 of the paper. */
export const isUpToDate = (one: Server, other: Server): boolean => {
  const [own = 0, otherTerm = 0] = [one, other].map((server) => termAt(server, lastIndex(server)))
  return own > otherTerm || (own === otherTerm && lastIndex(one) >= lastIndex(other))
}

/** Whether some servers include a majority of a server's configuration. */
export const isMajorityOf = (server: Server, some: ReadonlyArray<string>): boolean =>
  2 * membersOf(server).filter((name) => some.includes(name)).length > membersOf(server).length

/** The state machine of a server. */
const appliedBy = (server: Server) =>
  server.recentWrites === undefined ? server.sessions : { ...server.sessions, object: raftObject(server) }

/** Whether two logs are equal up to an index. Entries in a snapshot cannot be compared, and are skipped. */
export const isSameUpTo = (last: number, one: Server, other: Server): boolean =>
  (one.log === other.log && one.snapshot === other.snapshot) ||
  range(1 + Math.max(one.snapshot.lastIncludedIndex, other.snapshot.lastIncludedIndex), last)
    .every((index) => isSameValue(entryAt(one, index), entryAt(other, index)))

/**
 * The safety properties of a Raft cluster. The first five are those of figure 3.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `electionSafety` | each term has at most one leader | `∀ s ≠ t : leader(s) ∧ leader(t) ⇒ currentTerm[s] ≠ currentTerm[t]` |
 * | `leaderAppendOnly` | a leader never overwrites or deletes its entries | `∀ s : leader(s) ∧ leader(s)′ ⇒ IsPrefix(log[s], log′[s])` |
 * | `logMatching` | two logs with an entry of the same index and term are equal up to that index | `∀ s, t, i : log[s][i].term = log[t][i].term ⇒ log[s][1..i] = log[t][1..i]` |
 * | `leaderCompleteness` | a leader has every entry that is known to be committed in its term or an earlier one | `∀ l, s : leader(l) ∧ currentTerm[s] ≤ currentTerm[l] ⇒ IsPrefix(log[s][1..commitIndex[s]], log[l])` |
 * | `stateMachineSafety` | no two servers apply different entries at one index, or reach different states there | `∀ s, t : (∀ i ≤ min(commitIndex[s], commitIndex[t]) : log[s][i] = log[t][i]) ∧ (commitIndex[s] = commitIndex[t] ⇒ sessions[s] = sessions[t])` |
 * | `runsOnce` | a request is applied once, however often it is in the log | `∀ s : snapshot[s].lastIncludedIndex = 0 ⇒ object[s] = Apply(Distinct(log[s][1..commitIndex[s]]))` |
 * | `serversWait` | only a leader has a heartbeat or lease timer, every lease has its timer, and the election timer is set exactly when it is needed | |
 *
 * @param language - the constructors of properties over the variables of the cluster.
 * @category Raft
 */
export const raftClusterProperties = (
  language: Pick<Language<RaftClusterVariables>, "always" | "step">,
  { object, terms }: {
    /** The replicated object. */
    readonly object: SequentialObject<any, any, any>
    /** For each server, the last term in which it may be a candidate. */
    readonly terms: { readonly [server: string]: Budget }
  },
): Properties => {
  const { always, step } = language
  const servers = Object.keys(terms)
  const pairs = servers.flatMap((one, index) => servers.slice(index + 1).map((other) => ({ one, other })))
  return {
    electionSafety: always({ pair: pairs }, ({ state }, { pair }) => {
      const [one, other] = [state[pair.one] as Server, state[pair.other] as Server]
      return one.role._tag !== "Leader" || other.role._tag !== "Leader" || one.currentTerm !== other.currentTerm
    }),
    leaderAppendOnly: step({ server: servers }, (before, after, { server }) => {
      const [earlier, later] = [before.state[server] as Server, after.state[server] as Server]
      return earlier.role._tag !== "Leader" || later.role._tag !== "Leader" ||
        isSameUpTo(lastIndex(earlier), earlier, later)
    }),
    logMatching: always({ pair: pairs }, ({ state }, { pair }) => {
      const [one, other] = [state[pair.one] as Server, state[pair.other] as Server]
      const last = range(1, lastIndex(one)).findLast((index) => {
        const term = entryAt(one, index)?.term
        return term !== undefined && term === entryAt(other, index)?.term
      })
      return last === undefined || isSameUpTo(last, one, other)
    }),
    leaderCompleteness: always({ leader: servers, server: servers }, ({ state }, { leader, server }) => {
      const [one, other] = [state[leader] as Server, state[server] as Server]
      return one.role._tag !== "Leader" || other.currentTerm > one.currentTerm ||
        (lastIndex(one) >= other.commitIndex && isSameUpTo(other.commitIndex, one, other))
    }),
    stateMachineSafety: always({ pair: pairs }, ({ state }, { pair }) => {
      const [one, other] = [state[pair.one] as Server, state[pair.other] as Server]
      return isSameUpTo(Math.min(one.commitIndex, other.commitIndex), one, other) &&
        (one.commitIndex !== other.commitIndex || isSameValue(appliedBy(one), appliedBy(other)))
    }),
    runsOnce: always({ server: servers }, ({ state }, { server }) => {
      const { commitIndex, log, snapshot } = state[server] as Server
      if (snapshot.lastIncludedIndex > 0) return true
      const requests = new Map(
        log.slice(0, commitIndex).flatMap(({ request }) => request === null ? [] : [[encode(request), request]]),
      )
      const once = [...requests.values()].reduce(
        (before, { operation }) => tryApply(object, before, operation)[0],
        object.initial,
      )
      return encode(raftObject(state[server] as Server)) === encode(once)
    }),
    serversWait: waits(language, servers, ({ currentTerm, isLoyal, role }: Server, name, { timers }) => {
      if (role._tag === "Leader") {
        // A late confirmation ends a lease whose timer is due, before that timer fires.
        const hasLeaseTimer = role.lease !== "over" ||
          timers.where({ _tag: "Timer", process: name }).some(({ timer }) => timer === "lease")
        return ["heartbeat", ...(role.active ?? role.learner) ? ["election"] : [], ...hasLeaseTimer ? ["lease"] : []]
      }
      const last = terms[name]
      return last === "unbounded" || currentTerm < last || isLoyal ? ["election"] : []
    }),
  }
}

/**
 * The invariants of clients that find the leader themselves.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `askSoOften` | no sequence number exceeds the number of requests | `∀ c : asked[c].sequence ≤ requests` |
 * | `numbersAreTheirs` | each sequence number was reserved on disk before its use | `∀ c : asked[c].sequence ≤ reserved[c]` |
 * | `askAgain` | the retry timer is set exactly while a request is outstanding | `∀ c : waiting[c] ⇔ retry ∈ timers[c]` |
 *
 * @category Raft
 */
export const seekingClients = (
  language: Pick<Language<RaftClusterVariables>, "always">,
  { clients, requests }: { readonly clients: ReadonlyArray<string>; readonly requests: number },
): Properties => {
  validateLimits({ requests })
  type Client = StateOf<ReturnType<typeof raftClient>>
  const numberOf = ({ asked }: Client) => asked?.sequence ?? 0
  return {
    askSoOften: asLemma(language.always(
      { client: clients },
      ({ state }, { client }) => numberOf(state[client] as Client) <= requests,
    )),
    numbersAreTheirs: asLemma(language.always(
      { client: clients },
      ({ state }, { client }) => numberOf(state[client] as Client) <= (state[client] as Client).reserved,
    )),
    askAgain: waits(language, clients, ({ waiting }: Client) => waiting ? ["retry"] : []),
  }
}

/** The leader, if no running member has a later term. */
const leaderOf = (s: State<RaftClusterVariables>, servers: ReadonlyArray<string>): string | undefined => {
  const up = servers.filter((name) => s.status[name] === "up")
  return up.find((name) => {
    const own = s.state[name] as Server
    return own.role._tag === "Leader" &&
      membersOf(own).every((other) => !up.includes(other) || (s.state[other] as Server).currentTerm <= own.currentTerm)
  })
}

/** A leader's learner, if it has one. */
export const learnersOf = ({ role }: Server): ReadonlyArray<string> =>
  role._tag === "Leader" && role.learner !== undefined ? [role.learner.server] : []

/** The term of the leader among some servers, if it, its members and its learner have applied its whole log. */
export const convergedTerm = (s: State<RaftClusterVariables>, servers: ReadonlyArray<string>): number | false => {
  const leader = leaderOf(s, servers)
  if (leader === undefined) return false
  const own = s.state[leader] as Server
  return [leader, ...membersOf(own), ...learnersOf(own)].every((name) =>
    !servers.includes(name) || (s.state[name] as Server).commitIndex === lastIndex(own)
  ) && own.currentTerm
}

/** Whether each configuration that may still take effect has a majority without some servers. */
export const hasMajorityWithout = (
  s: State<RaftClusterVariables>,
  servers: ReadonlyArray<string>,
  absent: ReadonlyArray<string>,
): boolean =>
  servers.every((name) => {
    const own = s.state[name] as Server
    return [own.snapshot.members, ...own.log.map(({ members }) => members), [...membersOf(own), ...learnersOf(own)]]
      .every((members) => members === null || 2 * members.filter((one) => absent.includes(one)).length < members.length)
  })

/**
 * Whether all running members have the leader's log. A follower may keep further entries of an earlier term: they are
 * uncommitted, and only a conflicting entry deletes them.
 */
const haveLogOf = (s: State<RaftClusterVariables>, leader: string): boolean => {
  const own = s.state[leader] as Server
  return membersOf(own).every((name) => {
    const other = s.state[name] as Server
    return s.status[name] !== "up" || (lastIndex(other) >= lastIndex(own) && isSameUpTo(lastIndex(own), own, other))
  })
}

/**
 * Progress, as a property of terminal states. If there is a leader, every request is answered and every running member
 * has its log.
 *
 * With `terms`, a terminal state without a leader is a violation too, unless the model's bounds are to blame: a server
 * that could win an election has used up its terms, or too many servers are down for any to win. Without `terms`, such
 * states are not checked.
 *
 * @category Raft
 */
export const raftMakesProgress = (
  { deadlockFree }: Pick<Language<RaftClusterVariables>, "deadlockFree">,
  { clients, servers, terms }: {
    /** The names of the clients. */
    readonly clients: ReadonlyArray<string>
    /** The names of the servers. */
    readonly servers: ReadonlyArray<string>
    /** For each server, the last term in which it may be a candidate. */
    readonly terms?: { readonly [server: string]: Budget }
  },
) =>
  deadlockFree((s) => {
    const leader = leaderOf(s, servers)
    if (leader === undefined) {
      if (terms === undefined) return true
      const up = servers.filter((name) => s.status[name] === "up")
      const stateOf = (name: string) => s.state[name] as Server
      const electable = up.filter((name) =>
        isMajorityOf(stateOf(name), up.filter((voter) => isUpToDate(stateOf(name), stateOf(voter))))
      )
      const isExhausted = (name: string) => {
        const last = terms[name]
        return typeof last === "number" && stateOf(name).currentTerm >= last
      }
      return electable.length === 0 ? up.length < servers.length : electable.some(isExhausted)
    }
    return !clients.some((client) => isWaiting(s.history, client)) && haveLogOf(s, leader)
  })

/**
 * While this server leads, all running members have its log infinitely often, however far one of them was behind.
 *
 * @category Raft
 */
export const catchUp = (
  { infinitelyOften }: Pick<Language<RaftClusterVariables>, "infinitelyOften">,
  { leader, servers }: { readonly leader: string; readonly servers: ReadonlyArray<string> },
): Liveness => infinitelyOften((s) => leaderOf(s, servers) !== leader || haveLogOf(s, leader))

/**
 * The properties of membership changes.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `oneAtATime` | each change adds or removes one server | `∀ s, k : Cardinality(configurations[s][k] △ configurations[s][k + 1]) = 1` |
 * | `fewChanges` | a log has at most `changes` configurations | |
 * | `leadsAsMember` | a leader that removes itself leads only until that is committed | `∀ s : leader(s) ∧ s ∉ members(s) ⇒ ∃ i > commitIndex[s] : log[s][i].members ≠ null` |
 * | `mayChange` | a configuration other than `first` can be committed | |
 *
 * @category Raft
 */
export const changingMembers = (
  { always, reachable }: Pick<Language<RaftClusterVariables>, "always" | "reachable">,
  { changes, first, servers }: {
    readonly changes: number
    readonly first: ReadonlyArray<string>
    readonly servers: ReadonlyArray<string>
  },
): Properties => {
  validateLimits({ changes })
  return asLemmas({
    fewChanges: always(
      { server: servers },
      ({ state }, { server }) =>
        (state[server] as Server).log.filter(({ members }) => members !== null).length <= changes,
    ),
    oneAtATime: always({ server: servers }, ({ state }, { server }) => {
      const { log, snapshot } = state[server] as Server
      const lists = [snapshot.members, ...log.flatMap(({ members }) => members === null ? [] : [members])]
      return lists.slice(1).every((after, index) =>
        new Set(after).symmetricDifference(new Set(lists[index])).size === 1
      )
    }),
    leadsAsMember: always({ server: servers }, ({ state }, { server }) => {
      const own = state[server] as Server
      return own.role._tag !== "Leader" || membersOf(own).includes(server) ||
        own.log.slice(own.commitIndex - own.snapshot.lastIncludedIndex).some(({ members }) => members !== null)
    }),
    mayChange: reachable({ server: servers }, ({ state }, { server }) => {
      const { commitIndex, log, snapshot } = state[server] as Server
      const committed = log.slice(0, commitIndex - snapshot.lastIncludedIndex)
      return encode(membersOf({ log: committed, snapshot })) !== encode(first)
    }),
  })
}

/**
 * While a leader holds a lease, no later term has a leader. Otherwise a lease read could miss a write.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `leaseIsExclusive` | while a server holds a lease, no later term has a leader | `∀ s, t : holdsLease(s) ∧ ¬stopped(s) ∧ leader(t) ⇒ currentTerm[t] ≤ currentTerm[s]` |
 *
 * @category Raft
 */
export const leaseIsExclusive = (
  { always }: Pick<Language<RaftClusterVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always =>
  always({ one: servers, other: servers }, ({ state, status, timers }, { one, other }) => {
    const [holder, rival] = [state[one] as Server, state[other] as Server]
    if (holder.role._tag !== "Leader" || holder.role.lease !== "held" || rival.role._tag !== "Leader") return true
    // A stopped server keeps its last state and has no timer to end the lease, but it serves no read.
    if (status[one] === "stopped") return true
    const isExpired = timers.where({ _tag: "Timer", process: one, timer: "lease" satisfies Timer }).some(({ at }) =>
      at !== null && at <= 0
    )
    return isExpired || rival.currentTerm <= holder.currentTerm
  })

/**
 * With a lease, a leader can answer all reads after a single round of confirmations.
 *
 * @category Raft
 */
export const mayReadInOneRound = (
  { reachable }: Pick<Language<RaftClusterVariables>, "reachable">,
  { reads, servers }: { readonly reads: number; readonly servers: ReadonlyArray<string> },
): Reachable => {
  validateLimits({ reads })
  return reachable({ server: servers }, ({ history, state }, { server }) => {
    const { role } = state[server] as Server
    const answered = Object.values(history).reduce((sum, { completed }) => sum + completed.length, 0)
    return role._tag === "Leader" && role.asked === 1 && answered === reads
  })
}
