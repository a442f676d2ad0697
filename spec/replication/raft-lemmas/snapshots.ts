/**
 * Log compaction and the transfer of snapshots: section 5.1 of the dissertation.
 *
 * @module
 */
import { encode, type Properties, range } from "../../../src/index.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { receivedIn, type Rules } from "../../step-rules.ts"
import { entryAt, lastIndex, membersOf, termAt } from "../raft-cluster.ts"
import { isTransferring } from "./flow-control.ts"
import {
  entryTermsOf,
  followersOf,
  hasEntry,
  isFromLeader,
  type LemmaLanguage,
  type Message,
  responderIn,
  responsesIn,
  type Server,
  type ServerDuties,
  whileLeading,
} from "./vocabulary.ts"

/**
 * A lemma about snapshots.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `snapshotsAreApplied` | a running server has applied its snapshot, and nothing beyond its log | `∀ s : up(s) ⇒ lastIncludedIndex[s] ≤ commitIndex[s] ≤ lastIndex(s)` |
 */
export const snapshotLemmas = ({ always }: LemmaLanguage, servers: ReadonlyArray<string>): Properties => ({
  snapshotsAreApplied: always({ server: servers }, ({ state, status }, { server }) => {
    const own = state[server] as Server
    return (own.snapshot.lastIncludedIndex <= own.commitIndex || status[server] !== "up") &&
      own.commitIndex <= lastIndex(own)
  }),
})

/**
 * Rules for each step of a server.
 *
 * | rule | meaning |
 * |---|---|
 * | `keepsMatchingSuffix` | a follower that installs a snapshot keeps the later entries if its log has the snapshot's last entry, and otherwise none |
 * | `compactsFaithfully` | a snapshot replaces exactly the applied entries, and preserves the last index, the terms and the configuration |
 */
export const snapshotRules: Rules<Server> = {
  keepsMatchingSuffix: (step) => {
    const { before, reaction: { state } } = step
    const { lastIncludedIndex: index, lastIncludedTerm } = state.snapshot
    const tag = receivedIn<Message>(step)?._tag
    if ((tag !== "InstallSnapshot" && tag !== "SnapshotChunk") || index === before.snapshot.lastIncludedIndex) {
      return true
    }
    const suffix = range(index + 1, lastIndex(before)).map((at) => entryAt(before, at))
    return encode(state.log) === encode(termAt(before, index) === lastIncludedTerm ? suffix : [])
  },
  compactsFaithfully: ({ before, event, reaction: { state } }) => {
    if (event._tag !== "Input" || event.input !== "compact") return true
    const { lastIncludedIndex: index, members } = state.snapshot
    const applied = before.log.slice(0, index - before.snapshot.lastIncludedIndex)
    return index === before.commitIndex && lastIndex(state) === lastIndex(before) &&
      range(index, lastIndex(before)).every((at) => termAt(state, at) === termAt(before, at)) &&
      encode(members) === encode(membersOf({ ...before, log: applied }))
  },
}

const incomingOf = ({ role }: Server) => role._tag === "Follower" ? role.incoming : undefined

/** The text that a follower has of the snapshot that ends at an index. */
const textOf = (server: Server, index: number): string => {
  const incoming = incomingOf(server)
  return incoming?.lastIncludedIndex === index ? incoming.data : ""
}

/**
 * The duties of a server.
 *
 * | duty | meaning |
 * |---|---|
 * | `snapshotsWhatItApplied` | a server's own snapshot has the index, the term and the configuration of its last applied entry; any snapshot replaces the recent writes |
 * | `installsLaterSnapshots` | a follower adopts a snapshot whole if that is ahead of its commit index, and otherwise keeps its own |
 * | `assemblesChunks` | a follower appends exactly the next chunk, and keeps its chunks until a later snapshot, term or timeout |
 * | `reportsOwnChunks` | the offset that a follower reports is the length of the data that it has of that snapshot, and of no other |
 * | `reportsMissingChunks` | a follower responds to every chunk but those of a superseded snapshot, and says after a heartbeat whether a chunk is missing |
 * | `continuesTransfer` | a leader sends the chunk at each new offset that a follower reports, and reacts once to the reports of a missing one; a report that promotes a learner is exempt |
 */
export const snapshotDuties: ServerDuties = {
  snapshotsWhatItApplied: ({ after, before, received }) => {
    const { lastIncludedIndex: index, lastIncludedTerm, members } = after.snapshot
    const isInstalled = received?._tag === "InstallSnapshot" || received?._tag === "SnapshotChunk"
    if (index === before.snapshot.lastIncludedIndex) return true
    // Writes from before a snapshot would hide its values.
    if (isInstalled || after.recentWrites !== undefined) return after.recentWrites === undefined
    // The entries that this step has appended are gone already, so only the earlier ones can be compared.
    const term = entryTermsOf(received)?.get(index) ?? termAt(before, index) ?? after.currentTerm
    const log = before.log.slice(0, index - before.snapshot.lastIncludedIndex)
    return index === after.commitIndex && lastIncludedTerm === term &&
      (termAt(before, index) !== term || isSameValue(members, membersOf({ ...before, log })))
  },
  installsLaterSnapshots: (outcome) => {
    const { after, before, received } = outcome
    if (received?._tag !== "InstallSnapshot" || !isFromLeader(outcome)) return true
    const { snapshot } = received
    if (responsesIn(outcome).length === 0) return false
    if (snapshot.lastIncludedIndex <= before.commitIndex) return isSameValue(after.snapshot, before.snapshot)
    return isSameValue(after.snapshot, snapshot) && isSameValue(after.sessions, snapshot.sessions)
  },
  assemblesChunks: (outcome) => {
    const { after, before, fired, received } = outcome
    const kept = after.currentTerm === before.currentTerm ? incomingOf(before) : undefined
    const isKept = isSameValue(incomingOf(after), kept)
    if (received?._tag !== "SnapshotChunk" || !isFromLeader(outcome)) return isKept || fired === "election"
    const { data, done, lastIncludedIndex: index, lastIncludedTerm, offset } = received
    const text = kept?.lastIncludedIndex === index ? kept.data : ""
    const isNeeded = !hasEntry(before, index, lastIncludedTerm) && index >= (kept?.lastIncludedIndex ?? 0)
    if (!isNeeded || data === "" || offset !== text.length) return isKept
    return done ? after.snapshot.lastIncludedIndex === index : textOf(after, index) === text + data
  },
  reportsOwnChunks: ({ after, sent }) =>
    sent.every((one) => one._tag !== "ChunkReceived" || one.offset === textOf(after, one.lastIncludedIndex).length),
  reportsMissingChunks: (outcome) => {
    const { after, received } = outcome
    if (received?._tag !== "SnapshotChunk" || !isFromLeader(outcome)) return true
    const [response] = responsesIn(outcome)
    if (response === undefined) return received.lastIncludedIndex < (incomingOf(after)?.lastIncludedIndex ?? 0)
    return response._tag !== "ChunkReceived" || received.data !== "" ||
      response.isMissing === (response.offset <= received.offset)
  },
  continuesTransfer: whileLeading((outcome, earlier) => {
    const { after, before, received, self } = outcome
    if (received?._tag !== "ChunkReceived" || responderIn(outcome) === undefined) return true
    const { from, isMissing, lastIncludedIndex, offset } = received
    // Even a stale report can end a learner's round. The leader then sends the new configuration, which is no response.
    if (membersOf(after).includes(from) && !membersOf(before).includes(from)) return true
    const transfer = earlier.transfers?.[from] ?? { lastIncludedIndex, offset: 0 }
    const [response] = responsesIn(outcome)
    const isStale = lastIncludedIndex <= earlier.matchIndex[from] || lastIncludedIndex < transfer.lastIncludedIndex
    if (isStale || !followersOf(before, self).includes(from)) return response === undefined
    const isRepeated = isSameValue(transfer, { lastIncludedIndex, offset })
    if (isMissing ?? isRepeated) return (response !== undefined) === isTransferring(before, earlier, from)
    if (isRepeated || response === undefined) return isRepeated && response === undefined
    return response._tag !== "SnapshotChunk" ||
      response.offset === (response.lastIncludedIndex === lastIncludedIndex ? offset : 0)
  }),
}
