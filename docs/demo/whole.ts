/**
 * What runs as a whole: a system of which every process is one of the operating system, and what its clients see.
 *
 * @module
 */
import type { JudgedObject } from "../../model-check/oracle/index.ts"
import type { RunnableSystem, RunningNode, RunOptions } from "../../src/runtime/index.ts"

/** What a client is given for a turn. */
export interface Turn {
  readonly node: RunningNode
  /** Its name in the history. Each of its lives has another one. */
  readonly client: string
  /** From 0 to 1, which it is not. */
  readonly random: () => number
  /** Does an operation, and records it. */
  readonly call: (
    operation: { readonly _tag: string; readonly [field: string]: unknown },
    work: () => Promise<unknown>,
  ) => Promise<unknown>
}

/** A system that runs as a whole. */
export interface Whole {
  readonly system: RunnableSystem
  /** Those that may be killed, paused and cut off. */
  readonly servers: ReadonlyArray<string>
  /** Those that the protocol assumes to be well. */
  readonly steady?: ReadonlyArray<string>
  readonly clients: ReadonlyArray<string>
  /** What all servers together look like to the clients. */
  readonly object: JudgedObject<any, any>
  /** How long a process waits, and what its application does. */
  readonly options: (
    name: string,
    node: () => RunningNode,
  ) => Pick<RunOptions, "milliseconds" | "inputs" | "changed" | "reply">
  readonly turn: (turn: Turn) => Promise<void>
}
