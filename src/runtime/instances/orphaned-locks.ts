/**
 * Orphaned locks: those that a client held when it crashed, and that no lease or recovery will free. The process has
 * forgotten them, so its node notes them in the log. The notes only explain a wait; no step depends on them.
 *
 * @module
 */
import type { Journal } from "../storage/journal.ts"

/** The first grant after a restart may be reentrant. Only the second suggests that a release has freed the lock. */
const GRANTS_TO_RECOVER = 2

/** The locks that a client held before its restart, and has not recovered since. */
export class OrphanedLocks {
  readonly #journal: Journal
  /** For each of these locks, the number of grants since the restart. */
  readonly #orphaned: Map<string, number>

  constructor(journal: Journal, held: ReadonlyArray<string>) {
    this.#journal = journal
    this.#orphaned = new Map(held.map((lock) => [lock, 0]))
  }

  has(lock: string): boolean {
    return this.#orphaned.has(lock)
  }

  /** Notes whether the client holds a lock, in the write of its step. */
  changed(lock: string, isHeld: boolean): void {
    const before = this.#orphaned.get(lock)
    if (before === undefined) return this.#journal.put("held", lock, isHeld ? "" : null)
    const grants = before + Number(isHeld)
    if (grants < GRANTS_TO_RECOVER) this.#orphaned.set(lock, grants)
    else this.#orphaned.delete(lock)
  }
}
