/**
 * Orphaned locks: those that a client held when it crashed, and that no lease or recovery will free. The process has
 * forgotten them, so its node notes them in the log, each with the runs of its peers at the grant. The notes only
 * explain a wait; no step depends on them.
 *
 * @module
 */
import type { Channels } from "./channels.ts"
import type { Journal } from "./journal.ts"

/** The first grant after a restart may be reentrant. Only the second shows that a release has freed the lock. */
const GRANTS_TO_RECOVER = 2

interface Orphan {
  /** The runs of the peers when they granted the lock. */
  readonly runs: ReadonlyArray<number>
  /** The number of grants since the restart. */
  grants: number
}

/** The locks that a client held before its restart, and has not recovered since. */
export class OrphanedLocks {
  readonly #journal: Journal
  readonly #channels: Channels
  readonly #orphaned: Map<string, Orphan>
  readonly #held = new Set<string>()

  constructor(journal: Journal, channels: Channels, notes: ReadonlyArray<readonly [lock: string, runs: string]>) {
    this.#journal = journal
    this.#channels = channels
    this.#orphaned = new Map(notes.map(([lock, runs]) => [lock, { runs: runs.split(" ").map(Number), grants: 0 }]))
  }

  has(lock: string): boolean {
    return this.#orphaned.has(lock)
  }

  /** Whether the peers are known to remember the grant. A restart erases it, and a silent peer may have restarted. */
  isRemembered(lock: string): boolean {
    const { isAcknowledged, runsOfPeers } = this.#channels
    return isAcknowledged && this.#orphaned.get(lock)?.runs.every((run) => runsOfPeers.includes(run)) === true
  }

  /** Notes whether the client holds a lock, in the write of its step. */
  changed(lock: string, isHeld: boolean): void {
    if (isHeld === this.#held.has(lock)) return
    if (isHeld) this.#held.add(lock)
    else this.#held.delete(lock)
    const orphan = this.#orphaned.get(lock)
    if (orphan !== undefined && (!isHeld || ++orphan.grants < GRANTS_TO_RECOVER)) return
    this.#orphaned.delete(lock)
    this.#journal.put("held", lock, isHeld ? this.#channels.runsOfPeers.join(" ") : null)
  }
}
