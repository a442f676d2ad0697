/**
 * Log replication: section 5.3 of the paper, and section 5.4.2 for the commit rule.
 *
 * @module
 */
import { isServedAsRead } from "../../history/failed-operation.ts"
import { range } from "../../model/variables/domain.ts"
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { type ClientRequest, isApplied, responseTo } from "../sessions.ts"
import { sendAppend, sendHeartbeats, sendMore, sendNewEntry, withTransfer } from "./flow-control.ts"
import { hasOpenChange, isMajority, membersOf } from "./members.ts"
import type { RaftLogEntry } from "./message.ts"
import type { Settings } from "./options.ts"
import { compactIfDue } from "./snapshots.ts"
import { applyRequest } from "./state-machine.ts"
import { entriesAfter, lastIndex, type Leader, server, type State, type Step, termAt } from "./state.ts"
import { resetElectionTimer, stepDown } from "./timers.ts"

const { broadcast, next, send } = server

/** The response to an applied request, unless its client has moved on to a later one. */
const respond = ({ reportsHighestSequence }: Settings, { sessions }: State, request: ClientRequest) => {
  const response = responseTo(sessions, request, reportsHighestSequence)
  return response === undefined ? [] : [send(request.client, response)]
}

/** Advances the commit index and applies the entries. Only the leader responds to their clients. */
const commitTo = (settings: Settings, state: State, index: number): Step => {
  // A delayed message, or a new leader, may report a lower commit index.
  if (index <= state.commitIndex) return next(state)
  const requests = entriesAfter(state, state.commitIndex, index).flatMap(({ request }) => request ?? [])
  let applied: State = { ...state, commitIndex: index }
  const responses = []
  for (const request of requests) {
    applied = applyRequest(settings, applied, request)
    // The response is taken now, since a later request of another client may expire the session.
    responses.push({ request, response: state.role._tag === "Leader" ? respond(settings, applied, request) : [] })
  }
  // A client with a later request no longer waits for an earlier one.
  const awaited = responses.filter(({ request }) => responseTo(applied.sessions, request) !== undefined)
  return next(compactIfDue(settings, applied), awaited.flatMap(({ response }) => response))
}

/** The leader commits the entries that a majority stores. */
const commit = (settings: Settings, state: State): Step => {
  const { self, servers } = settings
  const { commitIndex, currentTerm, role } = state
  if (role._tag !== "Leader") return next(state)
  const storing = (index: number) => servers.filter((name) => name === self || role.matchIndex[name]! >= index)
  // An entry of an earlier term can be overwritten even if a majority stores it (figure 8). So it is committed only
  // indirectly, by a later entry of the leader's own term.
  const last = range(commitIndex + 1, lastIndex(state)).findLast((index) =>
    termAt(state, index) === currentTerm && isMajority(state, storing(index))
  )
  return andThen(
    commitTo(settings, state, last ?? commitIndex),
    // A leader that removes itself leads until that is committed: no other server may be able to (dissertation, 4.2.2).
    (state) => membersOf(state).includes(self) || hasOpenChange(state) ? next(state) : stepDown(settings, state),
  )
}

/** The leader appends an entry and replicates it. If it is the only member, that commits the entry. */
export const propose = (settings: Settings, state: State, entry: Pick<RaftLogEntry, "request" | "members">): Step =>
  andThen(
    sendNewEntry(settings, { ...state, log: [...state.log, { term: state.currentTerm, ...entry }] }),
    (state) => commit(settings, state),
  )

/** A candidate has won its election. */
export const becomeLeader = (settings: Settings, state: State): Step => {
  const { changes, checkQuorum, clients, isRead, self, servers } = settings
  const all = (index: number) => Object.fromEntries(servers.flatMap((name) => name === self ? [] : [[name, index]]))
  const role: Leader = {
    _tag: "Leader",
    nextIndex: all(lastIndex(state) + 1),
    matchIndex: all(0),
    asked: 0,
    confirmed: [],
    reads: [],
    lease: "over",
    ...checkQuorum && { active: [self] },
  }
  const view = { number: state.currentTerm, members: [self], complete: [self] }
  // Reads and membership changes wait for a committed entry of this term, and no client may ever supply one.
  const needsNoOp = isRead !== undefined || changes > 0
  return andThen(
    next({ ...state, role }, broadcast(clients, { _tag: "NewView", view })),
    (state) => resetElectionTimer(settings, state),
    (state) => needsNoOp ? propose(settings, state, { request: null, members: null }) : sendHeartbeats(settings, state),
  )
}

/** A follower's log matches the leader's up to an index. */
const acknowledged = (settings: Settings, state: State, role: Leader, follower: string, index: number) => {
  // The response is a duplicate, or was overtaken.
  if (index <= role.matchIndex[follower]!) return ignore
  const matchIndex = { ...role.matchIndex, [follower]: index }
  const nextIndex = { ...role.nextIndex, [follower]: Math.max(role.nextIndex[follower]!, index + 1) }
  return andThen(
    commit(settings, { ...state, role: withTransfer({ ...role, matchIndex, nextIndex }, follower, undefined) }),
    (state) => sendMore(settings, state, follower, index),
  )
}

/** A follower has no matching entry at an index, so the leader retries from an earlier one. */
const rejected = (
  settings: Settings,
  state: State,
  role: Leader,
  follower: string,
  index: number,
  lastLogIndex: number = index - 1,
) => {
  // A pipelined batch was lost or overtaken.
  if (role.inFlight?.[follower]?.includes(index)) return sendAppend(settings, state, follower)
  // Only the rejection of the latest attempt moves `nextIndex`. Every log matches at index 0.
  if (index + 1 !== role.nextIndex[follower] || index === 0) return ignore
  // The follower has acknowledged this entry: either the rejection was overtaken, or its disk was replaced since.
  // Forgetting an acknowledgement is always safe, and costs only a retransmission.
  const isDenied = index === role.matchIndex[follower]
  if (isDenied && !settings.resetsMatchIndex) return ignore
  const matched = isDenied ? 0 : role.matchIndex[follower]!
  const matchIndex = { ...role.matchIndex, [follower]: matched }
  const nextIndex = { ...role.nextIndex, [follower]: Math.max(lastLogIndex, matched) + 1 }
  return sendAppend(settings, { ...state, role: { ...role, matchIndex, nextIndex } }, follower)
}

/** The rules for requests and entries, as a leader and as a follower. */
export const replication = (settings: Settings): MachineRole<typeof server> => ({
  receive: {
    /**
     * As the leader, repeat the response to an applied request. Append any other to `log` and send it to the followers,
     * unless it is pending in this term or bypasses the log. As a follower that knows the leader, reply `NotLeader`.
     */
    Request: (state, { operation, sequence }, { from: client }) => {
      const { commitIndex, currentTerm, role, sessions } = state
      // The hint saves the client a timeout for each follower that it would otherwise try (dissertation, 6.2).
      if (role._tag === "Follower" && role.leader !== undefined) {
        return next(state, send(client, { _tag: "NotLeader", sequence, leader: role.leader }))
      }
      if (role._tag !== "Leader" || isServedAsRead(settings.isRead, operation)) return ignore
      const request = { client, sequence, operation }
      // The response was lost, so the session repeats it.
      if (isApplied(sessions, request)) {
        const response = respond(settings, state, request)
        return response.length === 0 ? ignore : next(state, response)
      }
      // A copy from an earlier term does not count: it commits only if the leader appends an entry of its own.
      const isPending = entriesAfter(state, commitIndex).some(({ request, term }) =>
        term === currentTerm && request?.client === client && request.sequence === sequence
      )
      return isPending ? ignore : propose(settings, state, { request, members: null })
    },
    /**
     * Reject if `term < currentTerm`, or `log` has no entry of `prevLogTerm` at `prevLogIndex`. Otherwise delete the
     * entries from the first conflict on, append the new ones, and reply `Appended` with the last index received.
     * Commit and apply up to that index or `leaderCommit`, whichever is less.
     */
    AppendEntries: (state, { entries, leaderCommit, prevLogIndex, prevLogTerm, term }, { from: leader }) => {
      const { currentTerm, log, snapshot } = state
      const rejection = { _tag: "Appended", term: currentTerm, success: false, index: prevLogIndex } as const
      // The rejection tells a deposed leader the current term.
      if (term < currentTerm) return next(state, send(leader, rejection))
      // Entries in the snapshot are committed, so the leader has the same ones.
      const matches = (index: number, term: number) =>
        index < snapshot.lastIncludedIndex || termAt(state, index) === term
      // The consistency check. By induction, logs that agree on this entry agree on all earlier ones.
      if (!matches(prevLogIndex, prevLogTerm)) {
        // The leader steps back one entry per round trip, which is too slow for a long gap (dissertation, 4.2.1).
        const isFarBehind = prevLogIndex - lastIndex(state) > (settings.pipelining ? 1 : settings.batchEntries)
        return next(state, send(leader, { ...rejection, ...isFarBehind && { lastLogIndex: lastIndex(state) } }))
      }
      // The log is truncated only at a conflict. A delayed message must not remove entries that were acknowledged.
      const conflict = entries.findIndex((entry, at) => !matches(prevLogIndex + at + 1, entry.term))
      const after = conflict < 0
        ? log
        : entriesAfter(state, snapshot.lastIncludedIndex, prevLogIndex + conflict).concat(entries.slice(conflict))
      const last = prevLogIndex + entries.length
      return andThen(
        next({ ...state, log: after }, send(leader, { _tag: "Appended", term, success: true, index: last })),
        // Entries after `last` were not compared, and may be those of an earlier leader.
        (state) => commitTo(settings, state, Math.min(leaderCommit, last)),
      )
    },
    /**
     * As the leader of this `term`, on success, advance `matchIndex` and `nextIndex`, and send any unsent entries.
     * Commit up to the last entry of this term that a majority stores, apply, and respond to the clients. If the entry
     * before `nextIndex` is rejected, lower `nextIndex` and retry; if a pipelined batch is, retry from `nextIndex`.
     */
    Appended: (state, { index, lastLogIndex, success, term }, { from: follower }) => {
      const { currentTerm, role } = state
      // A response from an earlier term describes a log that may have been overwritten since.
      if (role._tag !== "Leader" || term < currentTerm) return ignore
      return success
        ? acknowledged(settings, state, role, follower, index)
        : rejected(settings, state, role, follower, index, lastLogIndex)
    },
  },
  timers: {
    /**
     * Send each follower its entries from `nextIndex` on, or the snapshot if they are discarded. If it has a pipeline,
     * send an empty `AppendEntries` after that instead. Restart the timer.
     */
    heartbeat: (state) => sendHeartbeats(settings, state),
  },
})
