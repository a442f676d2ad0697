/**
 * The messages of the pessimistic lock.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The messages of the pessimistic lock. `request` is the client's sequence number. Together with the client's name, it
 * forms the unique *owner token*.
 *
 * @category Leases
 */
export const PessimisticLockMessage = Schema.TaggedUnion({
  /** A client requests the lock. */
  Acquire: { request: Schema.Int },
  /** The lock was free, and is granted for one lease. */
  Granted: { request: Schema.Int },
  /** The lock is taken. */
  Refused: { request: Schema.Int },
  /** The owner requests a new lease. `extension` counts these requests. */
  Extend: { request: Schema.Int, extension: Schema.Int },
  /** The lease has restarted. */
  Extended: { request: Schema.Int, extension: Schema.Int },
  /** The owner releases the lock. */
  Release: { request: Schema.Int },
  /** The lock is released. */
  Released: { request: Schema.Int },
  /** The token is not the current owner's, so the request had no effect. */
  NotOwner: { request: Schema.Int },
})
