/**
 * The messages of primary-backup replication.
 *
 * @module
 */
import { Schema } from "effect"
import { Chunk } from "../chunked-transfer.ts"
import { ServiceMessage } from "../client.ts"
import { ClientRequest, Sessions } from "../sessions.ts"
import { ReplicaView, ViewMessage } from "../view-service.ts"

/**
 * The messages between a primary and its backups.
 *
 * @category Primary-backup
 */
export const CopyMessage = Schema.TaggedUnion({
  /** State transfer: the whole state after `count` requests. */
  State: { view: ReplicaView, count: Schema.Int, sessions: Sessions },
  /** Replicates request number `count`. */
  Copy: { view: Schema.Int, count: Schema.Int, request: ClientRequest },
  /** The backup has applied the first `count` requests. */
  Copied: { view: Schema.Int, count: Schema.Int },
})

/**
 * The messages of primary-backup replication.
 *
 * @category Primary-backup
 */
export const PrimaryBackupMessage = Schema.Union([ServiceMessage, ViewMessage, CopyMessage, Chunk])
