/**
 * Flow control: the retries of section 3.5 of the dissertation, and the batches and pipelining of 10.2.2.
 *
 * A violation costs throughput or memory, or stalls one follower, but never costs safety. A model has no rates, so it may
 * never show the effect, such as a follower that receives snapshots forever. The cause shows in a single step.
 *
 * @module
 */
import type { GhostStep } from "../../../src/index.ts"
import type { RaftLimits } from "../../../src/replication/index.ts"
import { receivedIn, type Rules, sentIn } from "../../step-rules.ts"
import { lastIndex, learnersOf, membersOf } from "../raft-cluster.ts"
import {
  type DutyOptions,
  entryTermsOf,
  followersOf,
  type Leader,
  type Message,
  responsesIn,
  type Server,
  type ServerDuties,
  type ServerOutcome,
  whileLeading,
} from "./vocabulary.ts"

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
 * A rule for each step of a server.
 *
 * | rule | meaning |
 * |---|---|
 * | `messagesAreBounded` | no message has more than `batchEntries` entries, or more than `batchBytes` of snapshot data or of several entries |
 */
export const sizeRules = ({ batchBytes = Infinity, batchEntries = Infinity }: RaftLimits): Rules<Server> => ({
  messagesAreBounded: (step) =>
    sentIn<Message>(step).every((sent) => {
      const fits = (payload: unknown): boolean => JSON.stringify(payload).length <= batchBytes
      if (sent._tag !== "AppendEntries") {
        return fits("snapshot" in sent ? sent.snapshot : "data" in sent ? sent.data : "")
      }
      // The brackets of the list are no payload.
      const { entries } = sent
      return entries.length <= batchEntries && (entries.length <= 1 || JSON.stringify(entries).length - 2 <= batchBytes)
    }),
})

/** The last index of each batch that a follower has yet to acknowledge. Unless it lags, the state leaves that implicit. */
const inFlightTo = (server: Server, { behind, inFlight, nextIndex }: Leader, name: string): ReadonlyArray<number> =>
  inFlight?.[name] ?? (behind?.includes(name) || nextIndex[name] > lastIndex(server) ? [] : [lastIndex(server)])

/** The last index that a leader believes it has sent to a follower. */
const lastSentTo = (server: Server, role: Leader, name: string): number =>
  Math.max(role.nextIndex[name] - 1, ...inFlightTo(server, role, name))

const isProbing = ({ probing }: Leader, name: string): boolean => probing?.includes(name) === true

/** Whether a leader has discarded the next entry that a follower needs. */
const needsSnapshot = (server: Server, role: Leader, name: string): boolean =>
  role.nextIndex[name] <= retainedFrom(server)

/** Whether a leader waits for a follower to acknowledge a snapshot or a chunk. */
export const isTransferring = (server: Server, role: Leader, name: string): boolean =>
  needsSnapshot(server, role, name) && !isProbing(role, name) && inFlightTo(server, role, name).length === 0

/** The response to entries that a leader receives from one of its followers in the current term. */
const appendedIn = ({ before, received, self }: ServerOutcome) =>
  received?._tag === "Appended" && received.term === before.currentTerm &&
    followersOf(before, self).includes(received.from)
    ? received
    : undefined

/**
 * The duties of a leader.
 *
 * | duty | meaning |
 * |---|---|
 * | `retriesAfterRejection` | a rejection of a batch in flight or of the latest attempt gets a new attempt, which in the second case starts earlier; any other moves nothing |
 * | `resumesAfterProbe` | a successful probe ends the probing, unless the follower still needs discarded entries |
 * | `fillsItsWindow` | after an acknowledgement, and after a new entry for a follower that keeps up, all entries are sent or the window is full |
 * | `sendsWhatItRecords` | an entry counts as in flight only if it was sent, and only followers are sent any |
 * | `heartbeatsRevealLoss` | a heartbeat follows the last entry that was sent, so a follower that lacks it rejects the heartbeat |
 */
export const flowDuties = ({ batchesInFlight }: DutyOptions): ServerDuties => ({
  retriesAfterRejection: whileLeading((outcome, earlier, later) => {
    const rejection = appendedIn(outcome)
    if (rejection === undefined || rejection.success) return true
    const { before } = outcome
    const { from, index, lastLogIndex = index - 1 } = rejection
    const [wasNext, next] = [earlier.nextIndex[from], later.nextIndex[from]]
    const isRetried = responsesIn(outcome).some((one) => entryTermsOf(one) !== undefined)
    if (isTransferring(before, earlier, from)) return next === wasNext
    const isSnapshotProbe = isProbing(earlier, from) && needsSnapshot(before, earlier, from) && index >= wasNext
    if (isSnapshotProbe || inFlightTo(before, earlier, from).includes(index)) return isRetried && next === wasNext
    if (index !== wasNext - 1 || index === 0) return next === wasNext
    return isRetried && next <= index && next === 1 + Math.max(lastLogIndex, later.matchIndex[from])
  }),
  resumesAfterProbe: whileLeading((outcome, earlier, later) => {
    const response = appendedIn(outcome)
    if (response === undefined || !response.success || !isProbing(earlier, response.from)) return true
    const { from, index } = response
    return index < earlier.nextIndex[from] - 1 || !isProbing(later, from) || needsSnapshot(outcome.after, later, from)
  }),
  fillsItsWindow: whileLeading(({ after, before, received, self }, earlier, later) =>
    earlier === later && before.log === after.log || followersOf(after, self).every((name) => {
      // The response that shows a learner to be behind may also promote it, which appends an entry.
      const reportsGap = received?.from === name &&
        (received._tag === "ChunkReceived" || (received._tag === "Appended" && !received.success))
      const { behind = [] } = reportsGap ? later : earlier
      const hasRoom = later.matchIndex[name] > earlier.matchIndex[name] ||
        (lastIndex(after) > lastIndex(before) && !behind.includes(name))
      return !hasRoom || lastSentTo(after, later, name) === lastIndex(after) || needsSnapshot(after, later, name) ||
        inFlightTo(after, later, name).filter((index) => index >= later.nextIndex[name]).length >= batchesInFlight
    })
  ),
  sendsWhatItRecords: whileLeading(({ after, before, isHandled, self, sent }, earlier, later) => {
    if (!isHandled) return true
    const [wereFollowers, followers] = [followersOf(before, self), followersOf(after, self)]
    const batches = sent.filter((one) => one._tag === "AppendEntries")
    return batches.every(({ to }) => followers.includes(to) || wereFollowers.includes(to)) &&
      followers.every((name) =>
        lastSentTo(after, later, name) <= Math.max(
          later.nextIndex[name] - 1,
          wereFollowers.includes(name) ? lastSentTo(before, earlier, name) : 0,
          ...batches.flatMap(({ entries, prevLogIndex, to }) => to === name ? prevLogIndex + entries.length : []),
        )
      )
  }),
  heartbeatsRevealLoss: whileLeading(({ before, fired, sent }, earlier) =>
    fired !== "heartbeat" ||
    sent.every((one) => one._tag !== "AppendEntries" || one.prevLogIndex >= lastSentTo(before, earlier, one.to))
  ),
})
