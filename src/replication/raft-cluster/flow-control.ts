/**
 * Flow control: a leader sends entries in bounded batches, and its snapshot in chunks (figure 13 of the paper).
 *
 * With `pipelining` (dissertation, 10.2.2), it sends each entry once, without waiting for earlier acknowledgements.
 * When `batchesInFlight` messages are unacknowledged, new entries accumulate, and leave together as the next batch. A
 * rejection restarts the pipeline at `nextIndex` (go-back-N). Without pipelining, every message starts at `nextIndex`.
 *
 * A follower with unsent entries is `behind`. It gets the next message when it acknowledges one, or with a heartbeat,
 * but not with each new entry. So a slow or failed follower does not slow down writes.
 *
 * @module
 */
import { isDeeperThan, MAX_MESSAGE_DEPTH } from "../../model/values/nesting.ts"
import { fitting } from "../../system/process/message-size.ts"
import { andThen } from "../../system/process/process.ts"
import { followersOf } from "./members.ts"
import type { Settings } from "./options.ts"
import { logAfter, outgoingSnapshot } from "./retention.ts"
import { snapshotText } from "./snapshot-text.ts"
import {
  entriesAfter,
  including,
  isLagging,
  lastIndex,
  type Leader,
  server,
  type State,
  type Step,
  termAt,
  withField,
} from "./state.ts"

const { next, send, setTimer } = server

/** The snapshot data in a heartbeat: enough to resume a transfer after a loss, too little to congest a slow link. */
const HEARTBEAT_CHUNK = 1_024

/** Sets or removes the value of one follower. An empty record is absent. */
const withFollower = <V>(
  record: { readonly [follower: string]: V } | undefined,
  name: string,
  value: V | undefined,
) => {
  const after = withField(record ?? {}, name, value)
  return Object.keys(after).length > 0 ? after : undefined
}

/** Records whether a follower is behind, and its pipeline if it has one. */
const withProgress = (
  state: State,
  role: Leader,
  follower: string,
  isBehind: boolean,
  inFlight?: ReadonlyArray<number>,
): State => {
  const { behind: before = [] } = role
  if (before.includes(follower) === isBehind && role.inFlight?.[follower] === inFlight) return state
  const behind = isBehind ? including(before, follower) : before.filter((name) => name !== follower)
  const marked = withField(role, "behind", behind.length > 0 ? behind : undefined)
  return { ...state, role: withField(marked, "inFlight", withFollower(role.inFlight, follower, inFlight)) }
}

/** Records the offset that a follower needs next, or with `undefined` that its transfer is over. */
export const withTransfer = (
  role: Leader,
  follower: string,
  transfer: NonNullable<Leader["transfers"]>[string] | undefined,
): Leader => withField(role, "transfers", withFollower(role.transfers, follower, transfer))

/** The message with the entries after an index, unless they were discarded. */
const batchAfter = (settings: Settings, state: State, prevLogIndex: number, maxEntries = settings.batchEntries) => {
  const log = logAfter(state, prevLogIndex)
  if (log === undefined) return undefined
  return {
    _tag: "AppendEntries" as const,
    term: state.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    entries: fitting(entriesAfter(log, prevLogIndex, prevLogIndex + maxEntries), settings.batchBytes),
    leaderCommit: state.commitIndex,
  }
}

/** The snapshot if it fits into one message, or else the chunk that a follower needs next. */
const snapshotFor = (settings: Settings, state: State, role: Leader, follower: string, maxChunk: number) => {
  const { currentTerm: term } = state
  const snapshot = outgoingSnapshot(state)
  const { lastIncludedIndex, lastIncludedTerm } = snapshot
  // A UTF-16 unit of the text takes up to three bytes in a message.
  const [text, size] = [snapshotText(settings, snapshot), Math.floor(settings.batchBytes / 3)]
  // A chunk is flat, however deeply the object is nested.
  if (text.length <= size && !isDeeperThan(MAX_MESSAGE_DEPTH - 1, snapshot)) {
    return { _tag: "InstallSnapshot", term, snapshot } as const
  }
  // If the leader no longer retains the snapshot of a transfer, it starts again with a newer one.
  const transfer = role.transfers?.[follower] ?? { lastIncludedIndex, offset: 0 }
  const offset = transfer.lastIncludedIndex === lastIncludedIndex ? transfer.offset : 0
  const end = offset + Math.min(size, maxChunk)
  const [data, done] = [text.slice(offset, end), end >= text.length]
  return { _tag: "SnapshotChunk", term, lastIncludedIndex, lastIncludedTerm, offset, data, done } as const
}

/** Sends a follower one message from its `nextIndex` on: entries, snapshot data, or an empty heartbeat. */
export const sendAppend = (settings: Settings, state: State, follower: string, maxChunk = Infinity): Step => {
  const { role } = state
  if (role._tag !== "Leader") return next(state)
  // A removed server may be wiped and added again. Its acknowledgement of a later entry would then count wrongly.
  if (settings.resetsMatchIndex && !followersOf(state, settings.self).includes(follower)) return next(state)
  const prevLogIndex = role.nextIndex[follower]! - 1
  const missing = lastIndex(state) - prevLogIndex
  const message = batchAfter(settings, state, prevLogIndex) ?? snapshotFor(settings, state, role, follower, maxChunk)
  const isBehind = message._tag === "AppendEntries"
    ? message.entries.length < missing
    // Without pipelining, a small snapshot is resent with each new entry, like a short run of entries.
    : settings.pipelining || message._tag === "SnapshotChunk" || missing > settings.batchEntries
  return next(withProgress(state, role, follower, isBehind), send(follower, message))
}

/**
 * Sends a follower its unsent entries, until the window is full.
 *
 * @param sent - the last index that was sent to it, if it has no `inFlight` record.
 */
const fillWindow = (settings: Settings, state: State, follower: string, sent: number): Step => {
  const { role } = state
  if (!settings.pipelining) return sendAppend(settings, state, follower)
  if (role._tag !== "Leader" || !followersOf(state, settings.self).includes(follower)) return next(state)
  const nextIndex = role.nextIndex[follower]!
  const inFlight = (role.inFlight?.[follower] ?? [sent]).filter((index) => index >= nextIndex)
  const commands: Array<Step["commands"][number]> = []
  let last = inFlight.at(-1) ?? nextIndex - 1
  while (last < lastIndex(state) && inFlight.length < settings.batchesInFlight) {
    const batch = batchAfter(settings, state, last)
    if (batch === undefined) return sendAppend(settings, state, follower)
    last += batch.entries.length
    inFlight.push(last)
    commands.push(send(follower, batch))
  }
  const isBehind = last < lastIndex(state)
  return next(
    withProgress(state, role, follower, isBehind, isBehind || inFlight.length > 1 ? inFlight : undefined),
    commands,
  )
}

/** A follower has acknowledged entries up to an index, which makes room for more. */
export const sendMore = (settings: Settings, state: State, follower: string, index: number): Step =>
  state.role._tag === "Leader" && isLagging(state.role, follower)
    ? fillWindow(settings, state, follower, index)
    : next(state)

/** A pipeline is not retransmitted, since it may only be slow. If it has a gap, the follower rejects the heartbeat. */
const sendHeartbeat = (settings: Settings, state: State, follower: string): Step => {
  const sent = state.role._tag === "Leader" ? state.role.inFlight?.[follower]?.at(-1) : undefined
  const heartbeat = sent === undefined ? undefined : batchAfter(settings, state, sent, 0)
  if (heartbeat !== undefined) return next(state, send(follower, heartbeat))
  return sendAppend(settings, state, follower, settings.pipelining ? HEARTBEAT_CHUNK : Infinity)
}

/** Sends to all followers, which also recovers from lost messages. */
export const sendHeartbeats = (settings: Settings, state: State): Step =>
  andThen(
    next(state, setTimer("heartbeat", settings.heartbeat)),
    ...followersOf(state, settings.self).map((name) => (state: State) => sendHeartbeat(settings, state, name)),
  )

/** Sends a new entry to the followers that are not behind. */
export const sendNewEntry = (settings: Settings, state: State): Step => {
  const behind = state.role._tag === "Leader" ? state.role.behind : undefined
  const followers = followersOf(state, settings.self)
  const step = andThen<State, Step["commands"][number]>(
    next(state),
    ...followers.filter((name) => !behind?.includes(name))
      .map((name) => (state: State) => fillWindow(settings, state, name, lastIndex(state) - 1)),
  )
  // The entry replaces a heartbeat only if it goes to all followers. Otherwise one might never get a message.
  if (step.commands.length < followers.length) return step
  return next(step.state, setTimer("heartbeat", settings.heartbeat), step.commands)
}
