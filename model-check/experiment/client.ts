/**
 * Clients: the workload of an experiment. Each is a function that uses the system under test, in its own OS process.
 *
 * @module
 */
import type { Trigger } from "./fault-plan.ts"

/**
 * The address at which a client reaches a server. It is a proxy of the experiment if a network fault targets that
 * server.
 *
 * @category Experiments
 */
export interface Address {
  readonly host: string
  readonly port: number
}

/**
 * The context of one turn (iteration) of a client's workload. The client file exports the turn as its default:
 *
 * ```ts
 * import type { Client } from "touchstone/experiment"
 *
 * export default async ({ call, servers }: Client) => {
 *   await call({ _tag: "Lock" }, async () => { … })
 *   await call({ _tag: "Unlock" }, async () => { … })
 * }
 * ```
 *
 * @category Experiments
 */
export interface Client<Operation = any, Result = any> {
  /**
   * Runs an operation, and records its invocation and its result. Calls must be sequential.
   *
   * If the operation has an `owner` field and omits it, the owner is this client.
   *
   * @param work - calls the system, and returns the result in the specification's format, such as
   *   `{ _tag: "ReadOk", value }`. It may return nothing if the result is a bare acknowledgement.
   * @returns the result. If `work` throws, the promise rejects and the outcome is recorded as unknown; the turn may end
   *   with that error, and the next one starts.
   */
  readonly call: (operation: Operation, work: () => Result | void | PromiseLike<Result | void>) => Promise<Result>
  /** The 0-based index of this client. */
  readonly client: number
  /** The 0-based index of the turn. */
  readonly turn: number
  /** Returns a pseudo-random number in [0, 1), determined by the experiment's seed. */
  readonly random: () => number
  /** The addresses of the experiment's servers, by name. */
  readonly servers: { readonly [name: string]: Address }
}

/** The settings that a client process starts with. */
export interface ClientSettings {
  /** The URL of the file that exports the turn. */
  readonly file: string
  readonly client: number
  readonly turns: number
  readonly seed: number
  readonly servers: { readonly [name: string]: Address }
  /** The file into which all clients record. */
  readonly history: string
  /** In milliseconds. */
  readonly operationTimeout: number
  /** Whether results must have a `_tag`, because the object declares its vocabulary. */
  readonly isTagged: boolean
  /** The bare acknowledgement of each operation that has one. */
  readonly acknowledgements: { readonly [operation: string]: unknown }
  /** The operations that have an owner. */
  readonly owned: ReadonlyArray<string>
  /** The steps at which it waits for a fault. */
  readonly due: ReadonlyArray<Trigger>
}

/** Tells a running client that a fault has been injected. */
export interface FaultHappened {
  readonly fault: number
}

/** A message from a client to the experiment. */
export type ClientMessage =
  /** It has loaded its file, and waits for the start signal. */
  | { readonly _tag: "Ready" }
  /** Its file is not a valid client. */
  | { readonly _tag: "Refused"; readonly reason: string }
  /** It has reached the trigger of a fault, and waits for the injection. */
  | { readonly _tag: "Reached"; readonly fault: number }
  /** It threw an error that is not the failure of an operation. */
  | { readonly _tag: "Threw"; readonly turn: number; readonly reason: string }
  /** It timed out: on an operation or, if none is pending, on its own turn. */
  | { readonly _tag: "Stuck"; readonly turn: number; readonly operation: string | undefined }
  | { readonly _tag: "Done" }
