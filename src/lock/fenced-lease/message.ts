/**
 * The messages of the lease with a fencing token.
 *
 * @module
 */
import { Schema } from "effect"
import { resourceMessages } from "../resource.ts"

/**
 * The messages of the lease with a fencing token: between client and server, and between client and resource.
 *
 * @category Leases
 */
export const FencedLeaseMessage = Schema.TaggedUnion({
  ...resourceMessages,
  /** A client requests the lock. `request` is the sequence number. */
  Acquire: { request: Schema.Int },
  /** The lock is granted, with a token greater than all earlier ones. */
  Granted: { request: Schema.Int, token: Schema.Int },
  /** The lock is taken. */
  Refused: { request: Schema.Int },
  /** The owner releases the lock. */
  Release: { token: Schema.Int },
  /** Whether the client still owned the lock. */
  Released: { wasOwner: Schema.Boolean },
})
