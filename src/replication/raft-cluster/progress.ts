/**
 * A follower's progress, as its leader sees it: `nextIndex` and `matchIndex` of figure 2 of the paper, and the data in
 * flight. The three modes are named as in etcd.
 *
 * | mode | in flight | the mode ends when |
 * |---|---|---|
 * | `replicate` | batches of entries from `nextIndex` on | the follower rejects a message, or its next entries are discarded |
 * | `probe` | only empty messages, which find where the logs match | the follower accepts one (`replicate`), or turns out to need discarded entries (`snapshot`) |
 * | `snapshot` | the snapshot, or one chunk of it | the follower installs it (`replicate`), or reports a loss (`probe`) |
 *
 * A new leader assumes that every log matches its own, and starts in `replicate`.
 *
 * @module
 */
import { including, lastIndex, type Leader, logAfter, type State, withField } from "./state.ts"

/** The leader's knowledge of one follower. */
export interface Progress {
  readonly follower: string
  readonly mode: "probe" | "replicate" | "snapshot"
  /** The follower's log is known to match up to this index. */
  readonly matchIndex: number
  /** The first unacknowledged entry. `matchIndex < nextIndex ≤ lastIndex + 1`. */
  readonly nextIndex: number
  /** The last index of each unacknowledged batch, in ascending order. Empty unless the mode is `replicate`. */
  readonly inFlight: ReadonlyArray<number>
  /** Whether new entries wait for a response of the follower. Always true unless the mode is `replicate`. */
  readonly isBehind: boolean
  /** The snapshot of which the follower has some chunks, and the offset that it needs next. */
  readonly transfer: NonNullable<Leader["transfers"]>[string] | undefined
}

/** Whether a follower has unsent entries, or more than one batch in flight. */
export const isLagging = ({ inFlight, isBehind }: Progress): boolean => isBehind || inFlight.length > 1

/** Whether the leader has discarded the entry at a follower's `nextIndex`. */
export const needsSnapshot = (state: State, nextIndex: number): boolean => logAfter(state, nextIndex - 1) === undefined

/** Reads a follower's progress from the leader's state. */
export const progressOf = (state: State, role: Leader, follower: string): Progress => {
  const nextIndex = role.nextIndex[follower]
  const isBehind = role.behind?.includes(follower) === true
  // Unless the follower lags, at most one batch is in flight, and it ends with the log.
  const inFlight = role.inFlight?.[follower] ?? (isBehind || nextIndex > lastIndex(state) ? [] : [lastIndex(state)])
  const isTransferring = inFlight.length === 0 && needsSnapshot(state, nextIndex)
  return {
    follower,
    mode: role.probing?.includes(follower) ? "probe" : isTransferring ? "snapshot" : "replicate",
    matchIndex: role.matchIndex[follower],
    nextIndex,
    inFlight,
    isBehind,
    transfer: role.transfers?.[follower],
  }
}

type ByFollower<V> = { readonly [follower: string]: V }

/** Sets or removes the value of one follower. An empty record is absent. */
const withValue = <V>(record: ByFollower<V> | undefined, follower: string, value: V | undefined) => {
  if (record?.[follower] === value) return record
  const after = withField(record ?? {}, follower, value)
  return Object.keys(after).length > 0 ? after : undefined
}

/** Adds a follower to a set, or removes it. An empty set is absent. */
const withMember = (set: ReadonlyArray<string> = [], follower: string, isMember: boolean) => {
  const after = isMember ? including(set, follower) : set.filter((name) => name !== follower)
  return after.length > 0 ? after : undefined
}

/** Stores a follower's progress. A follower that keeps up takes only the two fields of figure 2. */
export const withProgress = (state: State, progress: Progress): State => {
  if (state.role._tag !== "Leader") return state
  const { follower, inFlight, isBehind, matchIndex, mode, nextIndex, transfer } = progress
  const pipeline = isLagging(progress) && inFlight.length > 0 ? inFlight : undefined
  let role: Leader = {
    ...state.role,
    matchIndex: { ...state.role.matchIndex, [follower]: matchIndex },
    nextIndex: { ...state.role.nextIndex, [follower]: nextIndex },
  }
  role = withField(role, "probing", withMember(role.probing, follower, mode === "probe"))
  role = withField(role, "behind", withMember(role.behind, follower, isBehind))
  role = withField(role, "inFlight", withValue(role.inFlight, follower, pipeline))
  role = withField(role, "transfers", withValue(role.transfers, follower, transfer))
  return { ...state, role }
}
