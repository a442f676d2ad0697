/**
 * The messages in which a leader sends its log: entries in bounded batches, and the snapshot in chunks (figure 13 of
 * the paper).
 *
 * @module
 */
import { isDeeperThan, MAX_MESSAGE_DEPTH } from "../../model/values/nesting.ts"
import { fitting } from "../../system/process/message-size.ts"
import type { RaftMessage } from "./message.ts"
import type { Settings } from "./options.ts"
import type { Progress } from "./progress.ts"
import { outgoingSnapshot } from "./retention.ts"
import { snapshotText } from "./snapshot-text.ts"
import { entriesAfter, logAfter, type State, termAt } from "./state.ts"

type Message<Tag> = Extract<typeof RaftMessage.Type, { readonly _tag: Tag }>

/** The message with the entries after an index. They must not have been discarded. */
export const batchAfter = (
  settings: Settings,
  state: State,
  prevLogIndex: number,
  maxEntries: number = settings.batchEntries,
): Message<"AppendEntries"> => {
  const log = logAfter(state, prevLogIndex)!
  return {
    _tag: "AppendEntries",
    term: state.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    entries: fitting(entriesAfter(log, prevLogIndex, prevLogIndex + maxEntries), settings.batchBytes),
    leaderCommit: state.commitIndex,
  }
}

/** The chunk of the snapshot that a follower needs next, with at most `length` UTF-16 units of its text. */
export const chunkFor = (
  settings: Settings,
  state: State,
  progress: Progress,
  length: number,
): Message<"SnapshotChunk"> => {
  const snapshot = outgoingSnapshot(state)
  const { lastIncludedIndex, lastIncludedTerm } = snapshot
  // If the leader no longer retains the snapshot of a transfer, it starts again with a newer one.
  const transfer = progress.transfer ?? { lastIncludedIndex, offset: 0 }
  const offset = transfer.lastIncludedIndex === lastIncludedIndex ? transfer.offset : 0
  const text = snapshotText(settings, snapshot)
  const [data, done] = [text.slice(offset, offset + length), offset + length >= text.length]
  return { _tag: "SnapshotChunk", term: state.currentTerm, lastIncludedIndex, lastIncludedTerm, offset, data, done }
}

/** The snapshot if it fits into one message, or else the chunk that a follower needs next. */
export const snapshotFor = (
  settings: Settings,
  state: State,
  progress: Progress,
  maxChunk: number = Infinity,
): Message<"InstallSnapshot" | "SnapshotChunk"> => {
  const snapshot = outgoingSnapshot(state)
  // A UTF-16 unit of the text takes up to three bytes in a message.
  const length = Math.floor(settings.batchBytes / 3)
  // A chunk is flat, however deeply the object is nested.
  return snapshotText(settings, snapshot).length <= length && !isDeeperThan(MAX_MESSAGE_DEPTH - 1, snapshot)
    ? { _tag: "InstallSnapshot", term: state.currentTerm, snapshot }
    : chunkFor(settings, state, progress, Math.min(length, maxChunk))
}
