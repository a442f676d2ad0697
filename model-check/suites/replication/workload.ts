/**
 * The workloads of the suites of replicated services, and the guarantees that their clients get.
 *
 * @module
 */
import { Schema } from "effect"
import { clientsFinish, replicatedService, serviceAnswers } from "../../../spec/replication/index.ts"
import {
  ghost,
  type GhostStep,
  names,
  type Processes,
  type Properties,
  range,
  register,
  type SequentialObject,
} from "../../../src/index.ts"
import { withChunkedTransfer } from "../../../src/replication/chunked-transfer.ts"
import type { ServiceRequests, SessionLimit } from "../../../src/replication/index.ts"
import { swap, SWAPS } from "../falsy-values.ts"

/** The object and the requests of a configuration. */
export interface Workload extends SessionLimit {
  /** Whether writers increment a counter. Unlike a write to a register, a second increment changes the result. */
  readonly counts?: boolean
  /** Whether writers run the operations of {@link swap}, one of which is falsy. It excludes readers. */
  readonly swaps?: boolean
  /** The number of requests of each writer. Defaults to 1. */
  readonly writes?: number
  /** The length above which a state transfer is split. By default, no model reaches it. */
  readonly chunkLength?: number
  /** Whether the ghost `retried` records the clients' retries. */
  readonly recordsRetries?: boolean
}

/** The constants that determine the clients. */
export interface Clients {
  readonly writers: number
  readonly readers: number
  /** The number of requests of each reader. Defaults to 1. */
  readonly reads?: number
}

const READ = { _tag: "Read" }

const counter: SequentialObject<number, { readonly _tag: string }, Schema.Json> = {
  initial: 0,
  isQuery: ({ _tag }) => _tag === "Read",
  apply: (value, { _tag }) =>
    _tag === "Read" ? [value, { _tag: "ReadOk", value }] : [value + 1, { _tag: "IncrementOk", value: value + 1 }],
}
const value = register("v0")

/** The replicated object. */
export const objectOf = ({ counts = false, swaps = false }: Workload): SequentialObject<any, any, any> =>
  swaps ? swap : counts ? counter : value

/** The names of the clients: first the writers, then the readers. */
export const clientsOf = ({ readers, writers }: Clients): ReadonlyArray<string> => names("c", writers + readers)

const requestsOf = (
  { readers, reads = 1, writers }: Clients,
  { counts = false, swaps = false, writes = 1 }: Workload,
): ReadonlyArray<ServiceRequests> => [
  ...range(1, writers).map((writer) => ({
    operations: swaps ? SWAPS : [counts ? { _tag: "Increment" } : { _tag: "Write", value: `v${writer}` }],
    requests: writes,
  })),
  ...range(1, readers).map(() => ({ operations: [READ], requests: reads })),
]

/** The options of a replicated service that depend on the workload. */
export const workloadOptions = (constants: Clients, workload: Workload) => ({
  object: objectOf(workload),
  clients: requestsOf(constants, workload),
  maxSessions: workload.maxSessions,
})

const TRANSFERS = ["State", "History", "DoViewChange", "StartView", "RecoveryResponse"]

/** The definition of a system whose servers use the workload's `chunkLength`. */
export const chunking = <D extends { readonly processes: Processes }>(definition: D, { chunkLength }: Workload): D => ({
  ...definition,
  processes: definition.processes.map((one) =>
    chunkLength === undefined || !("Chunk" in one.process.receive)
      ? one
      : {
        ...one,
        process: {
          ...one.process,
          ...withChunkedTransfer(one.process.wrapped!.roles!["unchunked"], TRANSFERS, chunkLength),
        },
      }
  ),
})

/** With `recordsRetries`, a ghost that records whether each client has retried a request in a new view. */
export const retryGhosts = (constants: Clients, { recordsRetries }: Workload) => ({
  ...recordsRetries && {
    retried: ghost({
      of: clientsOf(constants),
      schema: Schema.Boolean,
      initial: false,
      next: (retried, { event, reaction }: GhostStep<unknown>) =>
        retried || (event._tag === "Message" && event.message._tag === "NewView" && reaction.commands.length > 0),
    }),
  },
})

/** The service is linearizable, and all requests can complete. */
export const linearizability = (
  system: Parameters<typeof replicatedService>[0],
  constants: Clients,
  workload: Workload,
): Properties =>
  replicatedService(system, {
    object: objectOf(workload),
    requests: requestsOf(constants, workload).reduce((sum, { requests }) => sum + Number(requests), 0),
  })

/** Every request is eventually answered. */
export const answers = (system: Parameters<typeof serviceAnswers>[0], constants: Clients): Properties => ({
  answers: serviceAnswers(system, clientsOf(constants)),
})

/** Replaces the liveness properties that read the history, for clients that restart or lose their sessions. */
export const finish = (system: Parameters<typeof clientsFinish>[0], constants: Clients): Properties =>
  clientsFinish(system, clientsOf(constants))
