/**
 * # Raft among servers
 *
 * What must hold of the servers of `src/replication/raft-cluster.ts` besides what clients expect of any {@link replicatedService}: figure 3 of the paper, and more.
 *
 * @module
 */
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
} from "../../src/index.ts"
import type { raftClient, RaftLogEntry, raftServer } from "../../src/replication/index.ts"
import { waits } from "../timer-discipline.ts"
import { isWaiting, type ServiceVariables } from "./replicated-service.ts"

/** What is looked at: what servers are at, which timers are set, and what clients were answered. */
export type RaftClusterVariables = Pick<CommonVariables<Processes>, "state" | "timers"> & ServiceVariables

type Server = StateOf<ReturnType<typeof raftServer>>
type Log = ReadonlyArray<RaftLogEntry>

/** Whether a log is the beginning of another one. */
export const isPrefixOfLog = (one: Log, other: Log): boolean =>
  one.length <= other.length && one.every((entry, index) => encode(entry) === encode(other[index]))

/** The index of the last entry of a server. */
export const lastIndex = ({ log, snapshot }: Server): number => snapshot.lastIncludedIndex + log.length

/** The entry at an index, unless that is in the snapshot or beyond the log. */
export const entryAt = ({ log, snapshot }: Server, index: number): RaftLogEntry | undefined =>
  log[index - snapshot.lastIncludedIndex - 1]

/** The members, as the last change in a log has them. */
export const membersOf = ({ log, snapshot }: Pick<Server, "log" | "snapshot">): ReadonlyArray<string> =>
  log.findLast(({ members }) => members !== null)?.members ?? snapshot.members

/** Whether two logs are the same up to an index. What is in a snapshot cannot be compared any more. */
export const isSameUpTo = (last: number, one: Server, other: Server): boolean =>
  range(1 + Math.max(one.snapshot.lastIncludedIndex, other.snapshot.lastIncludedIndex), last)
    .every((index) => encode(entryAt(one, index) ?? null) === encode(entryAt(other, index) ?? null))

/**
 * The properties of a Raft cluster. The first five are those of figure 3.
 *
 * | property | meaning |
 * |---|---|
 * | `electionSafety` | no two servers lead in the same term |
 * | `leaderAppendOnly` | while a server leads, its log only grows |
 * | `logMatching` | if two logs have an entry of the same term in the same place, they are the same up to there |
 * | `leaderCompleteness` | a leader has all that a server of its term, or of an earlier one, knows to be committed |
 * | `stateMachineSafety` | no two servers apply different entries in the same place, or have another object after as many |
 * | `runsOnce` | a request is applied once, however often it is in the log |
 * | `serversWait` | a server waits for a heartbeat exactly as long as it does not lead and may become a candidate, and sends them exactly as long as it leads |
 *
 * @param language - the constructors of properties over the variables of the cluster.
 * @param definition - the `object`; by the names of the servers, the last term in which each becomes a candidate.
 */
export const raftClusterProperties = (
  language: Pick<Language<RaftClusterVariables>, "always" | "step">,
  { object, terms }: {
    readonly object: SequentialObject<any, any, any>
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
        (one.commitIndex !== other.commitIndex || encode(one.sessions) === encode(other.sessions))
    }),
    runsOnce: always({ server: servers }, ({ state }, { server }) => {
      const { commitIndex, log, sessions, snapshot } = state[server] as Server
      if (snapshot.lastIncludedIndex > 0) return true
      const requests = new Map(
        log.slice(0, commitIndex).flatMap(({ request }) => request === null ? [] : [[encode(request), request]]),
      )
      const once = [...requests.values()].reduce(
        (before, { operation }) => object.apply(before, operation)[0],
        object.initial,
      )
      return encode(sessions.object) === encode(once)
    }),
    serversWait: waits(language, servers, ({ currentTerm, role }: Server, name) => {
      if (role._tag === "Leader") return ["heartbeat"]
      const last = terms[name]!
      return last === "unbounded" || currentTerm < last ? ["election"] : []
    }),
  }
}

/**
 * What clients do that find the leader themselves.
 *
 * | property | meaning |
 * |---|---|
 * | `askSoOften` | the number of a request is at most the number of requests |
 * | `numbersAreTheirs` | the number of a request was set aside, so a crash does not forget it |
 * | `askAgain` | a client is to ask again exactly as long as it waits for an answer |
 */
export const seekingClients = (
  language: Pick<Language<RaftClusterVariables>, "always">,
  { clients, requests }: { readonly clients: ReadonlyArray<string>; readonly requests: number },
): Properties => {
  type Client = StateOf<ReturnType<typeof raftClient>>
  const numberOf = ({ asked }: Client) => asked?.sequence ?? 0
  return {
    askSoOften: language.always(
      { client: clients },
      ({ state }, { client }) => numberOf(state[client] as Client) <= requests,
    ),
    numbersAreTheirs: language.always(
      { client: clients },
      ({ state }, { client }) => numberOf(state[client] as Client) <= (state[client] as Client).reserved,
    ),
    askAgain: waits(language, clients, ({ waiting }: Client) => waiting ? ["retry"] : []),
  }
}

/** A server that leads, and has no rival of a later term. */
const leaderOf = (s: State<RaftClusterVariables>, servers: ReadonlyArray<string>): string | undefined => {
  const up = servers.filter((name) => s.status[name] === "up")
  return up.find((name) => {
    const { currentTerm, role } = s.state[name] as Server
    return role._tag === "Leader" && up.every((other) => (s.state[other] as Server).currentTerm <= currentTerm)
  })
}

/** Whether all members that are up have the log of their leader. */
const haveLogOf = (s: State<RaftClusterVariables>, leader: string): boolean => {
  const own = s.state[leader] as Server
  return membersOf(own).every((name) => {
    const other = s.state[name] as Server
    return s.status[name] !== "up" || (lastIndex(other) === lastIndex(own) && isSameUpTo(lastIndex(own), own, other))
  })
}

/**
 * What a leader achieves that is left undisturbed, with a majority up: when nothing can happen any more, everybody is answered, and all servers that are up have
 * its log. It claims nothing of states in which nobody leads.
 */
export const achievesWhileLed = (
  { deadlockFree }: Pick<Language<RaftClusterVariables>, "deadlockFree">,
  { clients, servers }: { readonly clients: ReadonlyArray<string>; readonly servers: ReadonlyArray<string> },
) =>
  deadlockFree((s) => {
    const leader = leaderOf(s, servers)
    if (leader === undefined) return true
    return !clients.some((client) => isWaiting(s.history, client)) && haveLogOf(s, leader)
  })

/** While this server leads, all members that are up have its log again and again, however far one has fallen behind. */
export const catchUp = (
  { infinitelyOften }: Pick<Language<RaftClusterVariables>, "infinitelyOften">,
  { leader, servers }: { readonly leader: string; readonly servers: ReadonlyArray<string> },
): Liveness => infinitelyOften((s) => leaderOf(s, servers) !== leader || haveLogOf(s, leader))

/**
 * Members that change.
 *
 * | property | meaning |
 * |---|---|
 * | `oneAtATime` | each change adds one server, or removes one |
 * | `fewChanges` | a log has at most so many `changes` |
 * | `leadsAsMember` | who has removed itself leads only until that is committed |
 * | `mayChange` | there may be other members than `first` |
 */
export const changingMembers = (
  { always, reachable }: Pick<Language<RaftClusterVariables>, "always" | "reachable">,
  { changes, first, servers }: {
    readonly changes: number
    readonly first: ReadonlyArray<string>
    readonly servers: ReadonlyArray<string>
  },
): Properties => ({
  fewChanges: always(
    { server: servers },
    ({ state }, { server }) =>
      (state[server] as Server).log.filter(({ members }) => members !== null).length <= changes,
  ),
  oneAtATime: always({ server: servers }, ({ state }, { server }) => {
    const { log, snapshot } = state[server] as Server
    const lists = [snapshot.members, ...log.flatMap(({ members }) => members === null ? [] : [members])]
    return lists.slice(1).every((after, index) => new Set(after).symmetricDifference(new Set(lists[index])).size === 1)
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

/** While a leader answers reads without asking, nobody leads a later term. Else it might not know of the last writes. */
export const leaseIsExclusive = (
  { always }: Pick<Language<RaftClusterVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always =>
  always({ one: servers, other: servers }, ({ state, timers }, { one, other }) => {
    const [holder, rival] = [state[one] as Server, state[other] as Server]
    if (holder.role._tag !== "Leader" || holder.role.lease !== "held" || rival.role._tag !== "Leader") return true
    const isOver = timers.where({ _tag: "Timer", process: one, timer: "lease" }).some(({ at }) =>
      at !== null && at <= 0
    )
    return isOver || rival.currentTerm <= holder.currentTerm
  })

/** With a lease a leader may answer everything, although it has asked once only whether it still leads. */
export const asksOnce = (
  { reachable }: Pick<Language<RaftClusterVariables>, "reachable">,
  { reads, servers }: { readonly reads: number; readonly servers: ReadonlyArray<string> },
): Reachable =>
  reachable({ server: servers }, ({ history, state }, { server }) => {
    const { role } = state[server] as Server
    const answered = Object.values(history).reduce((sum, { completed }) => sum + completed.length, 0)
    return role._tag === "Leader" && role.asked === 1 && answered === reads
  })
