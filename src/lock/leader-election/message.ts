/**
 * The messages of leader election by lease.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The messages of leader election by lease, between a candidate and the store that has the record.
 *
 * @category Leader election
 */
export const LeaderElectionMessage = Schema.TaggedUnion({
  /** A candidate reads the record. */
  Get: {},
  /** The leader, the record's version, and the leader's clock reading at that update. */
  Record: { leader: Schema.NullOr(Schema.String), version: Schema.Int, stamp: Schema.Int },
  /** A candidate acquires or renews the lease, provided that the record still has this version. */
  Update: { version: Schema.Int, stamp: Schema.Int },
  /** The update succeeded. */
  Updated: { version: Schema.Int },
  /** The record has a different version. */
  Conflict: {},
})
