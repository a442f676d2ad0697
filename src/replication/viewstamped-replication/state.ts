/**
 * The state of a replica: figure 2 of the paper, and what the corrected recovery variants add.
 *
 * @module
 */
import { Schema } from "effect"
import type { Next } from "../../system/process/process.ts"
import { machine, type MachineCommand, type MachineState } from "../../system/process/shipped-machine.ts"
import { chunkFields } from "../chunked-transfer.ts"
import { ClientRequest, Sessions } from "../sessions.ts"
import { ViewstampedMessage, ViewstampedReplicationMessage } from "./message.ts"
import type { Settings } from "./settings.ts"

/** A replica's `status`, with the data that only that status needs. */
const Status = Schema.TaggedUnion({
  /** On the primary: each backup's highest acknowledged op-number, if it exceeds the commit-number. */
  Normal: {
    prepared: Schema.Record(Schema.String, Schema.Int),
    /** On the primary: the heartbeats since the last `PrepareOk`, if any. */
    beatsUnanswered: Schema.optionalKey(Schema.Int),
  },
  /** The replicas that have sent `StartViewChange`, and on the new primary the `DoViewChange` messages received. */
  ViewChange: {
    lastNormal: Schema.Int,
    started: Schema.Array(Schema.String),
    given: Schema.Record(Schema.String, ViewstampedMessage.cases.DoViewChange),
  },
  Recovering: {
    responses: Schema.Record(Schema.String, ViewstampedMessage.cases.RecoveryResponse),
    /** The latest view whose `StartView` it has consumed. It must not recover into an earlier one. */
    started: Schema.optionalKey(Schema.Int),
  },
})

/** The machine of a replica with these peers. */
export const replica = (others: ReadonlyArray<string>) =>
  machine({
    durable: {
      /** The number of restarts, which is the nonce of the latest recovery. */
      recoveries: Schema.Int,
      /** The view number on disk, in the variant `viewOnDisk`. */
      forced: Schema.Int,
    },
    volatile: {
      /** Its view number; 0 while it recovers. */
      view: Schema.Int,
      /** Normal, changing views, or recovering. */
      status: Status,
      /** Its length is the op-number. */
      log: Schema.Array(ClientRequest),
      /** The commit-number: the length of the executed prefix of the log. */
      committed: Schema.Int,
      /** The service state and the client table. */
      sessions: Sessions,
      /** The crash vector, in the variant `crashVectors`. */
      crashes: Schema.Record(Schema.String, Schema.Int),
      ...chunkFields,
    },
    messages: ViewstampedReplicationMessage,
    // One failure-detection timer per peer, and `commit`, on which an idle primary announces the commit-number.
    timers: [...others, "commit"],
  })

/** The constructors of commands, which are the same for any peers. */
export const constructors = replica([])

/** The machine of any replica. */
export type Replica = typeof constructors
/** The state of a replica. */
export type State = MachineState<Replica>
/** The commands of a step. */
export type Commands = ReadonlyArray<MachineCommand<Replica>>
/** A reaction that changes the state, or issues commands. */
export type Step = Next<State, MachineCommand<Replica>>

/** Moves to a view, and with `viewOnDisk` persists its number. */
export const inView = ({ recovery }: Settings, state: State, view: number, status: State["status"]): State => ({
  ...state,
  view,
  status,
  forced: recovery === "viewOnDisk" ? view : 0,
})
