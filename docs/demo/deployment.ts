/**
 * A deployable system: its processes, each run as an OS process, and the specification that its clients see.
 *
 * @module
 */
import type { JudgedObject } from "../../model-check/oracle/index.ts"
import type { RunnableSystem, RunningNode, RunOptions } from "../../src/runtime/index.ts"

/** The context of one turn of a client. */
interface Turn {
  readonly node: RunningNode
  /** Its name in the history, which differs for each incarnation. */
  readonly client: string
  /** Returns a pseudo-random number in [0, 1). */
  readonly random: () => number
  /** Runs an operation, and records it. */
  readonly call: (
    operation: { readonly _tag: string; readonly [field: string]: unknown },
    work: () => Promise<unknown>,
  ) => Promise<unknown>
}

/** A deployable system, with its workload and specification. */
export interface Deployment {
  readonly system: RunnableSystem
  /** The servers that may be killed, paused and partitioned. */
  readonly servers: ReadonlyArray<string>
  /** The processes that the protocol assumes never fail. */
  readonly steady?: ReadonlyArray<string>
  readonly clients: ReadonlyArray<string>
  /** The sequential specification that the servers implement together. */
  readonly object: JudgedObject<any, any>
  /** The timeouts and application callbacks of a process. */
  readonly options: (
    name: string,
    node: () => RunningNode,
  ) => Pick<RunOptions, "milliseconds" | "inputs" | "changed" | "reply">
  readonly turn: (turn: Turn) => Promise<void>
}
