/**
 * Bugs in the rules that failover shares with the other replicated services.
 *
 * @module
 */
import { type Edit, edit } from "./source-edits.ts"

/** A client that has lost its disk does not ask for the view. */
export const NO_VIEW_AFTER_LOST_DISK: Edit = edit(
  "replication/client",
  "andThen(transmit(invoked), askForView)",
  "transmit(invoked)",
)

/** A receiver takes all chunks of a sender that have the same count for one transfer. */
export const CHUNKS_OF_TWO_TRANSFERS: Edit = edit(
  "replication/chunked-transfer",
  "one.chunk.view === chunk.view && one.chunk.id === chunk.id",
  "one.chunk.count === chunk.count",
)
