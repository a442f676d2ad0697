/**
 * The pool of worker threads. They start on first use, and are reused by later searches.
 *
 * @module
 */
import type { MessagePort, Worker } from "node:worker_threads"
import type { SearchOptions } from "../explore/search-options.ts"
import type { VaryingLocations } from "../state/varying-locations.ts"
import type { SearchIdentity } from "../transfer/identity.ts"
import type { PartialReport } from "../transfer/partial-report.ts"
import type { PortableTrace } from "../transfer/portable-trace.ts"
import { inThisRealm } from "../transfer/portable.ts"
import type { SearchTree } from "./search-tree.ts"
import type { SharedMemory } from "./shared-memory.ts"

/**
 * Where a worker finds its model. The module either exports the model, under any name, or exports a function `load`
 * that builds it from `given`.
 */
export interface ModelSource {
  /** The URL of the module. */
  readonly module: string
  /** The name of the model. */
  readonly model: string
  readonly given?: unknown
  /**
   * Set when the search resumes from a checkpoint. It says which settings Touchstone's built-in protocols had when the
   * checkpoint was written (`stored-rules.ts`).
   */
  readonly rules?: string | undefined
}

/** Everything that a worker needs to join a search. */
export interface Task {
  readonly source: ModelSource
  /** Lets a worker detect that it has loaded a different model. */
  readonly identity: SearchIdentity
  readonly options: SearchOptions
  /** The places in the state where the search has seen the same keys in different insertion orders. */
  readonly varying?: VaryingLocations["paths"] | undefined
  readonly shared: SharedMemory
}

/** A request to a worker: to join a search, to send the path to a state, or to send its search tree. */
export type Request =
  | Task & { readonly search: number; readonly thread: number }
  | { readonly state: number }
  | { readonly tree: true }

/** What a worker sends back after a search: its partial report, and the reason if it failed. */
export interface Result {
  readonly search: number
  readonly partial?: PartialReport
  readonly reason?: string
}

/** A message from a worker. */
export type WorkerResponse = Result | { readonly path: PortableTrace } | { readonly tree: SearchTree }

/** Loads `node:worker_threads` lazily, because browsers load this module too. */
const node = () => globalThis.process.getBuiltinModule("node:worker_threads")

/** How often to poll for a worker's response, in milliseconds. */
const POLL_INTERVAL = 1

interface Thread {
  readonly worker: Worker
  readonly port: MessagePort
  /** Whether the worker has exited, failed or timed out. */
  isLost: boolean
}

/** A pool of worker threads. */
export class Threads {
  /** The size of the pool. Workers start on demand. */
  readonly count: number
  readonly #threads: Array<Thread> = []
  /** The sequence number of the current search. */
  #search = 0
  #task: Task | undefined
  readonly #timeout: number
  readonly #entry: URL | undefined

  /**
   * @param timeout - milliseconds after which a worker that does not respond to a request counts as lost.
   * @param entry - an alternative entry module, which prepares a thread and then imports `worker.ts`.
   */
  constructor(count: number, timeout = 60_000, entry?: URL) {
    this.count = count
    this.#timeout = timeout
    this.#entry = entry
  }

  /** The workers' thread IDs, which start at 1. The calling thread has ID 0. */
  get numbers(): ReadonlyArray<number> {
    return Array.from({ length: this.count }, (_, index) => index + 1)
  }

  /** Sends a task to some workers. To add more workers to the search later, pass the same task object again. */
  assign(task: Task, numbers = this.numbers): void {
    if (task !== this.#task) this.#search++
    this.#task = task
    this.start(numbers)
    for (const thread of numbers) this.#send(thread, { ...task, search: this.#search, thread })
  }

  /** Starts those of the given workers that are not running yet, so that they can already load the engine. */
  start(numbers: ReadonlyArray<number>): void {
    for (const thread of numbers) {
      if (this.#threads[thread - 1]?.isLost !== false) this.#threads[thread - 1] = start(this.#entry)
    }
  }

  #send(thread: number, request: Request): void {
    this.#threads[thread - 1]?.port.postMessage(request)
  }

  #receive(thread: number): WorkerResponse | undefined {
    const { port } = this.#threads[thread - 1]
    return inThisRealm(node().receiveMessageOnPort(port)?.message) as WorkerResponse | undefined
  }

  /** Whether a worker has died, for example because its heap was full. */
  isLost(thread: number): boolean {
    return this.#threads[thread - 1]?.isLost === true
  }

  /** A worker's result for the current search; `undefined` if it has not arrived yet. */
  result(thread: number): Result | undefined {
    for (;;) {
      const message = this.#receive(thread)
      if (message === undefined) return undefined
      if ("search" in message && message.search === this.#search) return message
    }
  }

  /** Requests the path to a state from a worker that has finished searching; `undefined` if the worker is lost. */
  path(thread: number, state: number): PortableTrace | undefined {
    return this.#query(thread, { state }, (message) => "path" in message ? message.path : undefined)
  }

  /** Requests the search tree of a worker that has finished searching; `undefined` if the worker is lost. */
  tree(thread: number): SearchTree | undefined {
    return this.#query(thread, { tree: true }, (message) => "tree" in message ? message.tree : undefined)
  }

  /**
   * Sends a request, and blocks until its response arrives. It needs a timeout, because Node cannot report the worker's
   * exit while this thread blocks.
   */
  #query<A>(thread: number, request: Request, read: (message: WorkerResponse) => A | undefined): A | undefined {
    this.#send(thread, request)
    const pause = new Int32Array(new SharedArrayBuffer(4))
    for (let waited = 0; waited < this.#timeout; waited += POLL_INTERVAL) {
      const message = this.#receive(thread)
      const response = message && read(message)
      if (response !== undefined) return response
      Atomics.wait(pause, 0, 0, POLL_INTERVAL)
    }
    // Terminate the worker, because a late response would be matched to the wrong request.
    const lost = this.#threads[thread - 1]
    lost.isLost = true
    void lost.worker.terminate()
    return undefined
  }

  async end(): Promise<void> {
    await Promise.all(this.#threads.splice(0).map(({ worker }) => worker.terminate()))
  }
}

const start = (entry: URL | undefined): Thread => {
  const { MessageChannel, Worker } = node()
  const { port1, port2 } = new MessageChannel()
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js"
  // Discard the worker's output: this thread has already printed whatever the model prints while loading.
  const output = { stdout: true, stderr: true }
  // Pass the command-line arguments to the worker, because the model may depend on them.
  const argv = globalThis.process.argv.slice(2)
  const worker = new Worker(entry ?? new URL(file, import.meta.url), {
    argv,
    workerData: port2,
    transferList: [port2],
    ...output,
  })
  const thread: Thread = { worker, port: port1, isLost: false }
  worker.on("error", () => thread.isLost = true).on("exit", () => thread.isLost = true)
  worker.unref()
  worker.stdout.resume()
  worker.stderr.resume()
  return thread
}
