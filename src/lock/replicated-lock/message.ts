/**
 * The messages of a lock with a replica.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The messages of a lock with a replica.
 *
 * @category Replicated locks
 */
export const ReplicatedLockMessage = Schema.TaggedUnion({
  /** A client requests the lock. */
  Acquire: {},
  /** The lock is granted. */
  Granted: {},
  /** Another client holds the lock. */
  Refused: {},
  /** The owner releases the lock. */
  Release: {},
  /** The primary replicates the current owner. */
  Copy: { owner: Schema.NullOr(Schema.String) },
  /** The replica acknowledges the owner. */
  Copied: { owner: Schema.NullOr(Schema.String) },
})
