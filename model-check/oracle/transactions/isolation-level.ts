/**
 * Transaction isolation levels.
 *
 * @module
 */

/** The levels from weakest to strongest; each implies those before it. */
export const levels = [
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable-per-key",
  "strict-serializable",
] as const

/**
 * A transaction isolation level. The first two and `serializable` are PL-1, PL-2 and PL-3 of Adya, *Weak Consistency: A
 * Generalized Theory and Optimistic Implementations for Distributed Transactions* (PhD thesis, MIT, 1999), and of Adya,
 * Liskov and O'Neil, *Generalized Isolation Level Definitions* (ICDE 2000):
 *
 * - `read-uncommitted`: no write cycles (G0);
 * - `read-committed`: also no aborted reads (G1a), intermediate reads (G1b) or circular information flow (G1c);
 * - `snapshot-isolation`: each transaction reads from a snapshot, and of two that write the same key, one sees the
 *   other. The snapshot may be stale (Elnikety, Pedone and Zwaenepoel, *Database Replication Using Generalized Snapshot
 *   Isolation*, SRDS 2005);
 * - `serializable`: the history is equivalent to some serial order of the transactions;
 * - `strict-serializable-per-key`: that order also respects real time between transactions that share a key. No read is
 *   stale, but a transaction that reads several keys may see a later write without an earlier one to another key;
 * - `strict-serializable`: that order respects real time between all transactions.
 *
 * Repeatable read (Adya's PL-2.99) differs from `serializable` only in predicate reads, so the two coincide for a
 * history without range reads. A range read shares with another transaction each key in its range that was ever written.
 *
 * @category Transactions
 */
export type IsolationLevel = typeof levels[number]

/** Whether a level is at least as strong as another. */
export const guarantees = (level: IsolationLevel, other: IsolationLevel): boolean =>
  levels.indexOf(level) >= levels.indexOf(other)

/** The levels up to and including this one, weakest first. */
export const levelsUpTo = (level: IsolationLevel): ReadonlyArray<IsolationLevel> =>
  levels.slice(0, levels.indexOf(level) + 1)
