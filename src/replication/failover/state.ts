/**
 * The state of a failover server.
 *
 * @module
 */
import { Schema } from "effect"
import type { MachineRole } from "../../system/composition/role.ts"
import type { Context, Reaction } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { primaryBackupState } from "../primary-backup/server.ts"
import { FailoverMessage } from "./message.ts"

/** The constructors of a server with these timers. A timer that monitors a peer has that peer's name. */
export const serverMachine = (timers: ReadonlyArray<string>) =>
  machine({
    durable: primaryBackupState.durable,
    volatile: {
      ...primaryBackupState.volatile,
      /**
       * The heartbeats that it has sent while waiting for the manager's response to a suspicion or, without a state,
       * for a heartbeat of the primary.
       */
      beatsUnanswered: Schema.optionalKey(Schema.Int),
      /** From its exclusion until it sends `Join`: the heartbeats that it has received from the primary. */
      probation: Schema.optionalKey(Schema.Int),
      /** On the primary: the servers outside the view whose heartbeats have arrived since it sent its own. */
      applicants: Schema.optionalKey(Schema.Array(Schema.String)),
    },
    messages: FailoverMessage,
    timers,
  })

/** The type of {@link serverMachine}. */
export type ServerMachine = ReturnType<typeof serverMachine>
/** The state of a server. */
export type State = MachineState<ServerMachine>
/** Some handlers of a server. */
export type Handlers = Omit<MachineRole<ServerMachine>, "timers"> & {
  readonly timers?: { readonly [timer: string]: (state: State, context: Context) => Reaction<State> }
}
