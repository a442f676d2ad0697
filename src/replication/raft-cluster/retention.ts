/**
 * Log retention: a leader keeps compacted entries in memory for followers that lag.
 *
 * Without it, a follower that needs longer to install a snapshot than the leader to take the next one never catches up:
 * its transfer starts again, or the entries after the snapshot are gone when it ends.
 *
 * @module
 */
import { followersOf } from "./members.ts"
import type { RaftSnapshot } from "./message.ts"
import type { Settings } from "./options.ts"
import { isLagging, progressOf } from "./progress.ts"
import { entriesAfter, type State, termAt } from "./state.ts"

/** The snapshot for followers that need discarded entries. The leader has all entries after it. */
export const outgoingSnapshot = ({ retained, snapshot }: State): RaftSnapshot => retained?.outgoing ?? snapshot

/** The entries to retain, at most `maxEntries`, when a server in this state compacts its log. */
export const retain = ({ self }: Settings, state: State, maxEntries: number): State["retained"] => {
  const { commitIndex, retained, role } = state
  if (role._tag !== "Leader") return undefined
  // Any other follower lacks at most one message, which is in flight.
  const lagging = followersOf(state, self).map((name) => progressOf(state, role, name)).filter(isLagging)
  const needed = Math.min(...lagging.map(({ nextIndex }) => nextIndex - 1))
  const whole = retained === undefined ? state : { ...retained, log: retained.log.concat(state.log) }
  const start = Math.max(needed, whole.snapshot.lastIncludedIndex, commitIndex - maxEntries)
  if (start >= commitIndex) return undefined
  const outgoing = outgoingSnapshot(state)
  return {
    snapshot: { lastIncludedIndex: start, lastIncludedTerm: termAt(whole, start) },
    log: entriesAfter(whole, start, commitIndex),
    ...needed < start && outgoing.lastIncludedIndex >= start && { outgoing },
  }
}
