/**
 * The messages of chain replication.
 *
 * @module
 */
import { Schema } from "effect"
import { Chunk } from "../chunked-transfer.ts"
import { ServiceMessage } from "../client.ts"
import { ClientRequest, Sessions } from "../sessions.ts"
import { ReplicaView, ViewMessage } from "../view-service.ts"

/**
 * The messages between the servers of a chain.
 *
 * @category Chain replication
 */
export const ChainMessage = Schema.TaggedUnion({
  /** To the successor: update number `count`. */
  Update: { view: Schema.Int, count: Schema.Int, update: ClientRequest },
  /** To the predecessor: the tail has applied `count` updates. */
  Acknowledge: { view: Schema.Int, count: Schema.Int },
  /** To a successor that is not known to have the state: the state after `count` updates. */
  History: { view: ReplicaView, count: Schema.Int, sessions: Sessions },
  /** To the tail: asks for its number of updates, in order to serve a read. */
  VersionQuery: { view: Schema.Int, query: ClientRequest },
  /** The tail has applied `count` updates. */
  Version: { view: Schema.Int, count: Schema.Int, query: ClientRequest },
})

/**
 * The messages of chain replication.
 *
 * @category Chain replication
 */
export const ChainReplicationMessage = Schema.Union([ServiceMessage, ViewMessage, ChainMessage, Chunk])
