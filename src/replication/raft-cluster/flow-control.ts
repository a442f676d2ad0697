/**
 * Flow control: a leader sends entries in bounded batches, and its snapshot in chunks (figure 13 of the paper).
 *
 * A follower that needs more than one message is `behind`. It gets the next message when it acknowledges the previous
 * one, or with a heartbeat, but not with each new entry. So a slow or failed follower does not slow down writes.
 *
 * @module
 */
import { andThen } from "../../system/process/process.ts"
import { peersOf } from "./members.ts"
import type { RaftLogEntry } from "./message.ts"
import type { Settings } from "./options.ts"
import { snapshotText } from "./snapshot-text.ts"
import {
  entriesAfter,
  including,
  lastIndex,
  type Leader,
  server,
  type State,
  type Step,
  termAt,
  withField,
} from "./state.ts"

const { next, send, setTimer } = server

const utf8 = new TextEncoder()

/** The longest prefix that fits into `bytes`. The first entry is always included, or the follower would never get it. */
const fitting = (entries: ReadonlyArray<RaftLogEntry>, bytes: number): ReadonlyArray<RaftLogEntry> => {
  if (entries.length <= 1) return entries
  let total = 0
  const over = entries.findIndex((entry) => (total += utf8.encode(JSON.stringify(entry)).length + 1) > bytes)
  return over < 0 ? entries : entries.slice(0, Math.max(over, 1))
}

const withBehind = (state: State, role: Leader, follower: string, isBehind: boolean): State => {
  const { behind: before = [] } = role
  if (before.includes(follower) === isBehind) return state
  const behind = isBehind ? including(before, follower) : before.filter((name) => name !== follower)
  return { ...state, role: withField(role, "behind", behind.length > 0 ? behind : undefined) }
}

/** Sends a follower its next batch of entries or snapshot chunk, or an empty heartbeat if it is up to date. */
export const sendAppend = ({ batchBytes, batchEntries }: Settings, state: State, follower: string): Step => {
  const { commitIndex: leaderCommit, currentTerm: term, role, snapshot } = state
  if (role._tag !== "Leader") return next(state)
  const prevLogIndex = role.nextIndex[follower]! - 1
  const missing = lastIndex(state) - prevLogIndex
  const { lastIncludedIndex, lastIncludedTerm } = snapshot
  if (prevLogIndex >= lastIncludedIndex) {
    const entries = fitting(entriesAfter(state, prevLogIndex, prevLogIndex + batchEntries), batchBytes)
    const prevLogTerm = termAt(state, prevLogIndex)
    return next(
      withBehind(state, role, follower, entries.length < missing),
      send(follower, { _tag: "AppendEntries", term, prevLogIndex, prevLogTerm, entries, leaderCommit }),
    )
  }

  // The entries were discarded. A UTF-16 unit of the text takes up to three bytes in a message.
  const [text, size] = [snapshotText(snapshot), Math.floor(batchBytes / 3)]
  if (text.length <= size) {
    return next(
      withBehind(state, role, follower, missing > batchEntries),
      send(follower, { _tag: "InstallSnapshot", term, snapshot }),
    )
  }
  // If the leader has taken a newer snapshot meanwhile, the transfer starts again.
  const transfer = role.transfers?.[follower]
  const offset = transfer?.lastIncludedIndex === lastIncludedIndex ? transfer.offset : 0
  const [data, done] = [text.slice(offset, offset + size), offset + size >= text.length]
  return next(
    withBehind(state, role, follower, true),
    send(follower, { _tag: "SnapshotChunk", term, lastIncludedIndex, lastIncludedTerm, offset, data, done }),
  )
}

/** The servers that receive the log: the other members, and the learner. */
const followersOf = ({ self }: Settings, state: State): ReadonlyArray<string> => {
  const learner = state.role._tag === "Leader" ? state.role.learner?.server : undefined
  return learner === undefined ? peersOf(state, self) : [...peersOf(state, self), learner]
}

const sendEach = (settings: Settings, first: Step, followers: ReadonlyArray<string>): Step =>
  andThen(first, ...followers.map((follower) => (state: State) => sendAppend(settings, state, follower)))

/** Sends to all followers. This is also the retransmission of whatever was lost. */
export const sendHeartbeats = (settings: Settings, state: State): Step =>
  sendEach(settings, next(state, setTimer("heartbeat", settings.heartbeat)), followersOf(settings, state))

/** Sends a new entry to the followers that are not behind. */
export const sendNewEntry = (settings: Settings, state: State): Step => {
  const behind = state.role._tag === "Leader" ? state.role.behind : undefined
  if (behind === undefined) return sendHeartbeats(settings, state)
  // The heartbeat timer keeps running. If each write postponed it, a follower that is behind might never get a message.
  return sendEach(settings, next(state), followersOf(settings, state).filter((name) => !behind.includes(name)))
}

/** Records the offset that a follower needs next, or with `undefined` that its transfer is over. */
export const withTransfer = (
  role: Leader,
  follower: string,
  transfer: NonNullable<Leader["transfers"]>[string] | undefined,
): Leader => {
  const transfers = withField(role.transfers ?? {}, follower, transfer)
  return withField(role, "transfers", Object.keys(transfers).length > 0 ? transfers : undefined)
}
