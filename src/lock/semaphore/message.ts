/**
 * The messages of shared locks.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The mode in which a client holds a shared lock: a `permit` of a semaphore, or `read` or `write` access.
 *
 * @category Shared locks
 */
export const SharedLockMode = Schema.Literals(["permit", "read", "write"])
/**
 * The type of {@link SharedLockMode}.
 *
 * @category Shared locks
 */
export type SharedLockMode = typeof SharedLockMode.Type

/**
 * The messages between a client and the server of a shared lock. Each carries the client's request number.
 *
 * @category Shared locks
 */
export const SharedLockMessage = Schema.TaggedUnion({
  /** A client requests a lease. */
  Acquire: { request: Schema.Int, mode: SharedLockMode },
  /** The lease of this request has started. */
  Granted: { request: Schema.Int },
  /** A client ends its lease. */
  Release: { request: Schema.Int },
})
