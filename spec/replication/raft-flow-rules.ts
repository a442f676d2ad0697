/**
 * # Flow control and space in Raft
 *
 * Rules whose violation costs throughput or memory, and no safety. A model has no rates, so it would never show the
 * effect, such as a follower that receives snapshots forever. The cause shows in a single step.
 *
 * @module
 */
import type { GhostStep, StateOf } from "../../src/index.ts"
import type { RaftLimits, RaftMessage, raftServer, ServiceMessage } from "../../src/replication/index.ts"
import { receivedIn, type Rules, sentIn } from "../step-rules.ts"
import { lastIndex, learnersOf, membersOf, termAt } from "./raft-cluster.ts"

type Server = StateOf<ReturnType<typeof raftServer>>
type Message = typeof RaftMessage.Type | typeof ServiceMessage.Type

/** The data in a message: its entries with their indexes, a snapshot, or a chunk. */
export const payloadOf = (message: Message): ReadonlyArray<unknown> => {
  if (message._tag === "AppendEntries") {
    return message.entries.map((entry, at) => [message.prevLogIndex + at + 1, entry])
  }
  return message._tag === "InstallSnapshot" || (message._tag === "SnapshotChunk" && message.data !== "")
    ? [message]
    : []
}

/** The batches of entries that a step sends, with their receivers. */
const batchesIn = ({ reaction }: GhostStep<Server>) =>
  reaction.commands.filter((command) => command._tag === "Send")
    .flatMap(({ message, to }) => {
      const sent = message as Message
      return sent._tag === "AppendEntries" && sent.entries.length > 0 ? [{ ...sent, to }] : []
    })

/** The index after which a server has all entries, in its log or retained. */
const retainedFrom = (server: Server): number => (server.retained ?? server).snapshot.lastIncludedIndex

/**
 * Rules for each step of a server whose snapshots are smaller than one KiB per entry of the interval.
 *
 * | rule | meaning |
 * |---|---|
 * | `sendsEntriesOnce` | with `pipelining`, neither a request nor an acknowledgement makes a leader resend an entry |
 * | `heartbeatsAreEmpty` | a heartbeat carries neither entries nor snapshot data |
 * | `windowIsBounded` | a follower has at most `batchesInFlight` unacknowledged batches |
 * | `logIsBounded` | fewer than `snapshotEntries` applied entries stay in the log; only a leader retains more, for at most `retention` intervals |
 * | `retainsForFollowers` | within that limit, an automatic snapshot discards no entry that a follower which is behind needs |
 */
export const flowRules = (
  { batchesInFlight, pipelining, retention, snapshotEntries }: Required<RaftLimits> & {
    readonly snapshotEntries: number
    readonly pipelining: boolean
  },
): Rules<Server> => ({
  sendsEntriesOnce: (step) => {
    const { role } = step.before
    const received = receivedIn<Message>(step)
    if (!pipelining || role._tag !== "Leader") return true
    if (received?._tag === "Request") {
      return batchesIn(step).every(({ prevLogIndex }) => prevLogIndex >= lastIndex(step.before))
    }
    return received?._tag !== "Appended" || !received.success ||
      batchesIn(step).every(({ prevLogIndex, to }) => prevLogIndex >= (role.inFlight?.[to]?.at(-1) ?? 0))
  },
  heartbeatsAreEmpty: (step) =>
    step.event._tag !== "Timer" || step.event.timer !== "heartbeat" ||
    sentIn<Message>(step).every((sent) => payloadOf(sent).length === 0),
  windowIsBounded: ({ reaction: { state: { role } } }) =>
    role._tag !== "Leader" || Object.values(role.inFlight ?? {}).every(({ length }) => length <= batchesInFlight),
  logIsBounded: ({ reaction: { state } }) =>
    state.commitIndex - state.snapshot.lastIncludedIndex < snapshotEntries &&
    (state.retained === undefined ||
      (state.role._tag === "Leader" && state.retained.log.length <= retention * snapshotEntries)),
  retainsForFollowers: ({ before, event, reaction: { state } }) => {
    const [earlier, later] = [before.role, state.role]
    if (retainedFrom(state) === retainedFrom(before) || event._tag === "Input") return true
    if (earlier._tag !== "Leader" || later._tag !== "Leader") return true
    const limit = state.snapshot.lastIncludedIndex - retention * snapshotEntries
    return [...membersOf(state), ...learnersOf(state)].filter((name) => earlier.behind?.includes(name))
      .every((name) => retainedFrom(state) <= Math.max(later.nextIndex[name] - 1, retainedFrom(before), limit))
  },
})

/**
 * Rules for each step of a server with `maxSessions`.
 *
 * | rule | meaning |
 * |---|---|
 * | `reportsLiveSessions` | a client without a session learns a sequence number at least as high as that of every live one; otherwise the next eviction would expire its first request |
 * | `reportsCurrentSessions` | a leader answers a probe only when it has applied all entries of earlier terms, which may evict sessions |
 */
export const sessionRules: Rules<Server> = {
  reportsLiveSessions: (step) =>
    sentIn<Message>(step).every((sent) =>
      sent._tag !== "SessionExpired" ||
      Object.values(step.before.sessions.answers).every(({ sequence }) => sequence <= (sent.highest ?? sent.upTo))
    ),
  reportsCurrentSessions: (step) => {
    const { before } = step
    const received = receivedIn<Message>(step)
    if (received?._tag !== "Request" || received.sequence !== 0 || before.role._tag !== "Leader") return true
    return (termAt(before, before.commitIndex + 1) ?? before.currentTerm) === before.currentTerm
  },
}
