/**
 * Log replication: section 5.3 of the paper, and section 5.4.2 for the commit rule.
 *
 * @module
 */
import { isServedAsRead } from "../../history/failed-operation.ts"
import { range } from "../../model/variables/domain.ts"
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, defer, ignore } from "../../system/process/process.ts"
import { type ClientRequest, isApplied, PROBE, responseTo } from "../sessions.ts"
import { announcement, asksForLeader } from "./announcement.ts"
import { appendAndSend, retry, sendFromNextIndex, sendHeartbeats, sendMore } from "./flow-control.ts"
import { hasOpenChange, isMajority, membersOf } from "./members.ts"
import type { RaftLogEntry } from "./message.ts"
import type { Settings } from "./options.ts"
import { needsSnapshot, type Progress, progressOf, withProgress } from "./progress.ts"
import { replaceable } from "./replaceable.ts"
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

/**
 * Advances the commit index and applies the entries. Only the leader responds to their clients.
 *
 * @term apply up to an index - If the index is above `commitIndex`, raise `commitIndex` to it. Apply the requests of
 *   the newly committed entries to `sessions` in order, except duplicates. The leader then sends a `Response` for each
 *   of these entries whose request is its client's latest in `sessions`.
 */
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
  return next(compactIfDue(settings, applied, index - state.commitIndex), awaited.flatMap(({ response }) => response))
}

/**
 * The leader commits the entries that a majority stores.
 *
 * @term commit - Find the last entry of `currentTerm` that a majority of the members stores. The leader stores every
 *   entry, and a follower those up to its `matchIndex`. If there is such an entry, apply up to it.
 */
const commit = (settings: Settings, state: State): Step => {
  const { self, servers } = settings
  const { commitIndex, currentTerm, role } = state
  if (role._tag !== "Leader") return next(state)
  const storing = (index: number) => servers.filter((name) => name === self || role.matchIndex[name] >= index)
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

/**
 * The leader appends an entry and replicates it. If it is the only member, that commits the entry.
 *
 * @term append - Add an entry of `currentTerm` to `log`, replicate to each follower, restart `heartbeat`, and commit.
 */
export const propose = (settings: Settings, state: State, entry: Pick<RaftLogEntry, "request" | "members">): Step =>
  andThen(
    appendAndSend(settings, state, { term: state.currentTerm, ...entry }),
    (state) => commit(settings, state),
  )

/** Whether a leader has entries of earlier terms that it has not applied. They may well be committed. */
export const mustCommitInherited = replaceable(
  "mustCommitInherited",
  (_: Settings, state: State): boolean =>
    state.commitIndex < lastIndex(state) && termAt(state, state.commitIndex + 1) < state.currentTerm,
)

/** The state of a new leader, which assumes that every log matches its own. */
export const newLeader = replaceable("newLeader", ({ self, servers }: Settings, state: State): Leader => {
  const all = (index: number) => Object.fromEntries(servers.flatMap((name) => name === self ? [] : [[name, index]]))
  return {
    _tag: "Leader",
    nextIndex: all(lastIndex(state) + 1),
    matchIndex: all(0),
    asked: 0,
    confirmed: [],
    reads: [],
    lease: "over",
    active: [self],
  }
})

/**
 * A candidate has won its election.
 *
 * @term become the leader - Cancel the election timer. Set each `nextIndex` to the last index of `log` plus 1, and each
 *   `matchIndex` to 0. Send the `clients` a `NewView` whose `number` is the term, and whose `members` and `complete`
 *   list only itself. With `leaderNoOp`, if `log` has entries after `commitIndex`, append a no-op. Otherwise act as on
 *   the timeout `heartbeat`.
 */
export const becomeLeader = (settings: Settings, state: State): Step => {
  const { changes, clients, isRead } = settings
  const role = newLeader(settings, state)
  // Inherited entries, reads and membership changes all wait for a committed entry of this term, and no client may ever
  // supply one (section 8).
  const needsNoOp = mustCommitInherited(settings, state) || isRead !== undefined || changes > 0
  return andThen(
    next({ ...state, role }, broadcast(clients, announcement(settings, state))),
    (state) => resetElectionTimer(settings, state),
    (state) => needsNoOp ? propose(settings, state, { request: null, members: null }) : sendHeartbeats(settings, state),
  )
}

/** A follower's log matches the leader's up to an index. */
const acknowledged = (settings: Settings, state: State, progress: Progress, index: number) => {
  const { follower, matchIndex, mode, nextIndex } = progress
  if (index <= matchIndex) {
    // Unless it answers a probe, the response is a duplicate, or was overtaken.
    return mode === "probe" && index + 1 === nextIndex ? sendFromNextIndex(settings, state, progress) : ignore
  }
  const advanced = { ...progress, matchIndex: index, nextIndex: Math.max(nextIndex, index + 1), transfer: undefined }
  return andThen(commit(settings, withProgress(state, advanced)), (state) => sendMore(settings, state, follower))
}

/** A follower has no matching entry at an index, so the leader retries from an earlier one. */
export const rejected = replaceable("rejected", (
  settings: Settings,
  state: State,
  progress: Progress,
  index: number,
  lastLogIndex: number,
) => {
  const { inFlight, mode, nextIndex } = progress
  // The rejected message was sent before the transfer started.
  if (mode === "snapshot") return ignore
  // A batch was lost or overtaken.
  if (inFlight.includes(index)) return retry(settings, state, progress)
  // The probe was for the snapshot's last entry.
  if (mode === "probe" && index >= nextIndex && needsSnapshot(state, nextIndex)) return retry(settings, state, progress)
  return stepBack(settings, state, progress, index, lastLogIndex)
})

/** Lowers `nextIndex` after a rejection, and retries. */
export const stepBack = replaceable("stepBack", (
  settings: Settings,
  state: State,
  progress: Progress,
  index: number,
  lastLogIndex: number,
) => {
  const { matchIndex, nextIndex } = progress
  // Only the rejection of the latest attempt moves `nextIndex`. Every log matches at index 0.
  if (index + 1 !== nextIndex || index === 0) return ignore
  // The follower has acknowledged this entry: either the rejection was overtaken, or its disk was replaced since.
  // Forgetting an acknowledgement is always safe, and costs only a retransmission.
  const matched = index === matchIndex ? 0 : matchIndex
  return retry(settings, state, { ...progress, matchIndex: matched, nextIndex: Math.max(lastLogIndex, matched) + 1 })
})

/** The leader steps back one entry per round trip, which is too slow for a longer gap (dissertation, 4.2.1). */
export const isFarBehind = replaceable("isFarBehind", (_: Settings, gap: number): boolean => gap > 1)

/** The rules for requests and entries, as a leader and as a follower. */
export const replication = (settings: Settings): MachineRole<typeof server> => ({
  receive: {
    /**
     * As the leader, repeat the `Response` if this is the client's latest request in `sessions`, and ignore an earlier
     * request. Append a later one, unless `log` already has it in an uncommitted entry of this term. As a follower
     * whose `leader` is set, respond `NotLeader`. If `view` is −1, the leader only repeats its `NewView`.
     *
     * @extension flow-control - Each `AppendEntries` carries one *batch*, within `limits.batchEntries` and
     *   `limits.batchBytes`. After sending, mark the follower as `behind` if unsent entries remain, and unmark it
     *   otherwise. To append, skip the followers that are `behind`, and restart `heartbeat` only if every follower is
     *   sent the entry.
     * @extension flow-control - A batch is *in flight* until `nextIndex` is past its last entry. To replicate, forget
     *   all earlier batches in flight. With `pipelining`, append by *filling the window* instead of replicating: send
     *   batches of the entries after those in flight, until `limits.batchesInFlight` batches are in flight.
     * @extension reads - Do not append a read.
     * @extension expiry - Defer a request numbered 0, which opens a session, until the entries of earlier terms are
     *   applied. If the client has no session, respond `SessionExpired` to a request that is numbered at most `upTo`.
     */
    Request: (state, message, { from: client }) => {
      const { operation, sequence } = message
      const { commitIndex, currentTerm, role, sessions } = state
      if (asksForLeader(settings, message)) {
        return role._tag === "Leader" ? next(state, send(client, announcement(settings, state))) : ignore
      }
      // The hint saves the client a timeout for each follower that it would otherwise try (dissertation, 6.2).
      if (role._tag === "Follower" && role.leader !== undefined) {
        return next(state, send(client, { _tag: "NotLeader", sequence, leader: role.leader }))
      }
      if (role._tag !== "Leader" || isServedAsRead(settings.isRead, operation)) return ignore
      // An outdated session table would give the client a sequence number that has expired already.
      if (sequence === PROBE && mustCommitInherited(settings, state)) return defer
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
     * If `term < currentTerm`, or `log` has no entry of `prevLogTerm` at `prevLogIndex`, respond `Appended` without
     * `success`, and with `prevLogIndex` as its `index`. Indexes start at 1, and index 0 always matches. Otherwise, if
     * one of the `entries` has another term than the entry at its index in `log`, delete that entry and all later ones.
     * Add the entries that `log` lacks. Respond with `success`, and with `prevLogIndex` plus the number of `entries` as
     * the `index`. Apply up to that index or `leaderCommit`, whichever is less.
     *
     * @extension flow-control - If `term` is current, and `prevLogIndex` is more than 1 past the end of the log, add
     *   `lastLogIndex` to the rejection. Without `pipelining`, do so only if it is more than `limits.batchEntries` past
     *   the end.
     * @extension snapshots - An index before the snapshot's last entry always matches. After applying entries, here or
     *   as the leader, take a snapshot if `limits.snapshotEntries` requires one.
     */
    AppendEntries: (state, { entries, leaderCommit, prevLogIndex, prevLogTerm, term }, { from: leader }) => {
      const { currentTerm, log, snapshot } = state
      const rejection = { _tag: "Appended", term: currentTerm, success: false, index: prevLogIndex } as const
      // 1. Reject an earlier term. The rejection tells a deposed leader the current one.
      if (term < currentTerm) return next(state, send(leader, rejection))
      // Entries in the snapshot are committed, so the leader has the same ones.
      const matches = (index: number, term: number) =>
        index < snapshot.lastIncludedIndex || termAt(state, index) === term
      // 2. The consistency check. By induction, logs that agree on this entry agree on all earlier ones.
      if (!matches(prevLogIndex, prevLogTerm)) {
        const hint = isFarBehind(settings, prevLogIndex - lastIndex(state)) && { lastLogIndex: lastIndex(state) }
        return next(state, send(leader, { ...rejection, ...hint }))
      }
      // 3. Delete a conflicting entry and all that follow it, but no others: a delayed message must not remove entries
      // that were acknowledged.
      const conflict = entries.findIndex((entry, at) => !matches(prevLogIndex + at + 1, entry.term))
      // 4. Append the entries that the log lacks. A missing entry does not match either, so they start at `conflict`.
      const after = conflict < 0
        ? log
        : entriesAfter(state, snapshot.lastIncludedIndex, prevLogIndex + conflict).concat(entries.slice(conflict))
      const last = prevLogIndex + entries.length
      return andThen(
        next({ ...state, log: after }, send(leader, { _tag: "Appended", term, success: true, index: last })),
        // 5. Follow the leader's commit index. Entries after `last` were not compared, and may be an earlier leader's.
        (state) => commitTo(settings, state, Math.min(leaderCommit, last)),
      )
    },
    /**
     * Only the leader of this `term` acts. On `success` with an `index` above the sender's `matchIndex`, set
     * `matchIndex` to `index`, raise `nextIndex` to at least `index + 1`, and commit. On a rejection whose `index` is
     * `nextIndex − 1` and above `matchIndex`, decrement `nextIndex`, and replicate to the sender. Ignore any other
     * response.
     *
     * @extension flow-control - After committing, if the sender is `behind`, end its `probing` and replicate to it.
     *   With `pipelining`, fill its window instead.
     * @extension flow-control - If a rejection's `index` is `nextIndex − 1`, equals `matchIndex` and is not 0, reset
     *   `matchIndex` to 0, and handle the rejection as usual. This needs `pipelining`, or else `catchesUpReplacedDisk`
     *   with `changes`. If a rejection has a `lastLogIndex`, do not decrement `nextIndex`, but set it to
     *   `max(lastLogIndex, matchIndex) + 1`.
     * @extension flow-control - With `emptyHeartbeats`, *probe* after a rejection instead of replicating: forget the
     *   batches in flight, mark the follower as `probing` and `behind`, and send an `AppendEntries` without entries
     *   whose `prevLogIndex` is `nextIndex − 1`. If that index then succeeds but is not above `matchIndex`, end the
     *   `probing`, and replicate.
     * @extension flow-control - If a rejection's `index` is the last of a batch in flight, keep `nextIndex`, and probe.
     *   Without `emptyHeartbeats`, replicate instead, but only if the follower is `behind` or has several batches in
     *   flight. In that variant, a batch that was sent by replicating does not count if it left the follower `behind`.
     * @extension snapshots - If a rejection leaves `nextIndex` at a discarded entry, send the snapshot: as
     *   `InstallSnapshot` if it fits into one message, and otherwise as a `SnapshotChunk`. With `emptyHeartbeats`,
     *   ignore further rejections during the transfer. If the next entry to send is discarded at any other time, first
     *   probe for the snapshot's last entry.
     * @extension membership - The members are those of the last configuration in the log, even if it is not committed.
     *   The followers are the other members and the `learner`; send no entries to any other server. A leader becomes a
     *   follower when it commits its own removal.
     */
    Appended: (state, { index, lastLogIndex = index - 1, success, term }, { from: follower }) => {
      const { currentTerm, role } = state
      // A response from an earlier term describes a log that may have been overwritten since.
      if (role._tag !== "Leader" || term < currentTerm) return ignore
      const progress = progressOf(state, role, follower)
      return success
        ? acknowledged(settings, state, progress, index)
        : rejected(settings, state, progress, index, lastLogIndex)
    },
  },
  timers: {
    /**
     * As the leader, replicate to each follower, and restart the timer.
     *
     * @extension flow-control - With `emptyHeartbeats`, do not replicate. Probe a follower that is `behind` and has no
     *   batch in flight. Send any other follower an `AppendEntries` without entries, whose `prevLogIndex` is the last
     *   index in flight, or `nextIndex − 1` if there is none. Without `emptyHeartbeats`, send that empty message only
     *   if the follower has several batches in flight, or has one and is `behind`.
     * @extension snapshots - During a snapshot transfer, send an empty chunk instead. Without `emptyHeartbeats`, resend
     *   data of the snapshot.
     */
    heartbeat: (state) => sendHeartbeats(settings, state),
  },
})
