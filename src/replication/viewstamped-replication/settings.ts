/**
 * The resolved options of a replica, which all its sub-protocols read.
 *
 * @module
 */
import type { SequentialObject } from "../../history/sequential-object.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { viewstampedView } from "./configuration.ts"

/**
 * The recovery variant, which determines what survives a replica's crash:
 *
 * | | |
 * |---|---|
 * | `"published"` | nothing, as in the paper. **This loses acknowledged operations after two successive crashes** |
 * | `"viewOnDisk"` | its view number, which it forces to disk before it announces that it has left the previous view |
 * | `"crashVectors"` | nothing, but the other replicas record the crash and discard its earlier messages |
 *
 * @category Viewstamped Replication
 */
export type ViewstampedRecovery = "published" | "viewOnDisk" | "crashVectors"

/** The definition of one replica, with its rules and what follows from them. */
export interface Settings {
  readonly self: string
  readonly replicas: ReadonlyArray<string>
  readonly others: ReadonlyArray<string>
  /** The number of failures that it tolerates. */
  readonly f: number
  readonly clients: ReadonlyArray<string>
  readonly object: SequentialObject<any, any, any>
  readonly recovery: ViewstampedRecovery
  readonly heartbeats: HeartbeatTiming | undefined
  readonly viewChangeTimeout: number | undefined
  /** Whether there are heartbeats, and backups acknowledge them. */
  readonly isAcknowledged: boolean
  /** Whether there are heartbeats, and the chunks of a log count as such. */
  readonly chunksShowProgress: boolean
  readonly reportsHighestSequence: boolean
}

/** The primary of a view. */
export const primaryOf = ({ replicas }: Settings, view: number): string => viewstampedView(replicas, view).members[0]
