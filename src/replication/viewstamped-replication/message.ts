/**
 * The messages of Viewstamped Replication, named as in the paper.
 *
 * @module
 */
import { Schema } from "effect"
import { Chunk } from "../chunked-transfer.ts"
import { ServiceMessage } from "../client.ts"
import { HeartbeatMessage } from "../heartbeat.ts"
import { ClientRequest } from "../sessions.ts"
import { ViewMessage } from "../view-service.ts"

const Log = Schema.Array(ClientRequest)

/** The crash vector of Michael et al.: the latest known recovery of each replica. Empty in the other variants. */
const CrashVector = Schema.Record(Schema.String, Schema.Int)

/**
 * The messages between replicas. The paper's view-number is `view`, its op-number `number`, and its commit-number
 * `committed`.
 *
 * @category Viewstamped Replication
 */
export const ViewstampedMessage = Schema.TaggedUnion({
  /** The primary has appended a request to the log at position `number`. */
  Prepare: { view: Schema.Int, request: ClientRequest, number: Schema.Int, committed: Schema.Int },
  /** A backup has the log up to `number`. */
  PrepareOk: { view: Schema.Int, number: Schema.Int },
  /** An idle primary announces the commit-number. */
  Commit: { view: Schema.Int, committed: Schema.Int },
  /** A replica has left its view for this one. */
  StartViewChange: { view: Schema.Int },
  /** A replica sends its log to the new primary. `lastNormal` is the latest view in which its status was normal. */
  DoViewChange: {
    view: Schema.Int,
    log: Log,
    lastNormal: Schema.Int,
    committed: Schema.Int,
    crashes: CrashVector,
  },
  /** The new primary has chosen the log of its view. */
  StartView: { view: Schema.Int, log: Log, committed: Schema.Int },
  /** A replica has restarted, and asks for the state. */
  Recovery: { nonce: Schema.Int },
  /** The responder's view, and its log if it is the primary. */
  RecoveryResponse: {
    view: Schema.Int,
    nonce: Schema.Int,
    state: Schema.NullOr(Schema.Struct({ log: Log, committed: Schema.Int })),
    crashes: CrashVector,
  },
  /** A replica has recovered. Its crash may have lost a `RecoveryResponse`, so a recovering replica asks it again. */
  Recovered: {},
})

/**
 * All messages of a Viewstamped Replication system.
 *
 * @category Viewstamped Replication
 */
export const ViewstampedReplicationMessage = Schema.Union([
  ServiceMessage,
  ViewMessage.cases.NewView,
  ViewstampedMessage,
  Chunk,
  HeartbeatMessage,
])
