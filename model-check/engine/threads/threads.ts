/**
 * The pool of worker threads. They start on first use, and are reused by later searches.
 *
 * @module
 */
import type { MessagePort, Worker } from "node:worker_threads"
import type { SearchOptions } from "../explore/search-options.ts"
import type { Searched } from "./identity.ts"
import type { PartialReport } from "./partial-report.ts"
import type { PortableTrace } from "./portable-trace.ts"
import type { SearchTree } from "./search-tree.ts"
import type { SharedMemory } from "./shared-memory.ts"

/** Where a thread finds its model: a module exports it under any name, or exports a function `load` that makes it of what is given. */
export interface ModelSource {
  /** The address of the module. */
  readonly module: string
  /** The name of the model. */
  readonly model: string
  readonly given?: unknown
}

/** A search that is to be helped. */
export interface Task {
  readonly source: ModelSource
  /** By which a thread sees that it has loaded another model. */
  readonly identity: Searched
  readonly options: SearchOptions
  readonly shared: SharedMemory
}

/** What a thread is asked to do: to search, to say how a state was reached, or to send its search tree. */
export type Request =
  | Task & { readonly search: number; readonly thread: number }
  | { readonly state: number }
  | { readonly tree: true }

/** What a thread says of a search: what it has found out, or why it could not help, if that should not be. */
export interface Result {
  readonly search: number
  readonly partial?: PartialReport
  readonly reason?: string
}

/** What it answers. */
export type Answer = Result | { readonly path: PortableTrace } | { readonly tree: SearchTree }

/** Node's threads, which this module does not import: it is loaded in browsers too. */
const node = () => globalThis.process.getBuiltinModule("node:worker_threads")

/** Milliseconds after which one that waits for an answer looks again. */
const LOOK_EVERY = 1

/** One of them. */
interface Thread {
  readonly worker: Worker
  readonly port: MessagePort
  /** Whether something has ended it. */
  isLost: boolean
}

/** Some threads beside this one. */
export class Threads {
  /** How many there are, once they have been asked. */
  readonly count: number
  readonly #threads: Array<Thread> = []
  /** The number of the search that they help. */
  #search = 0
  #task: Task | undefined
  readonly #patience: number
  readonly #entry: URL | undefined

  /**
   * @param patience - milliseconds after which a thread that does not answer a question counts as lost.
   * @param entry - a module that prepares a thread and then imports `worker.ts`, if it is not to start with that.
   */
  constructor(count: number, patience = 60_000, entry?: URL) {
    this.count = count
    this.#patience = patience
    this.#entry = entry
  }

  /** Their numbers. That of this thread is 0. */
  get numbers(): ReadonlyArray<number> {
    return Array.from({ length: this.count }, (_, index) => index + 1)
  }

  /** Asks threads to help a search. More can be asked later, with the same task. */
  help(task: Task, numbers = this.numbers): void {
    if (task !== this.#task) this.#search++
    this.#task = task
    this.start(numbers)
    for (const thread of numbers) this.#send(thread, { ...task, search: this.#search, thread })
  }

  /** Starts those of the threads that are not running, so that they load the engine. */
  start(numbers: ReadonlyArray<number>): void {
    for (const thread of numbers) {
      if (this.#threads[thread - 1]?.isLost !== false) this.#threads[thread - 1] = start(this.#entry)
    }
  }

  #send(thread: number, request: Request): void {
    this.#threads[thread - 1]?.port.postMessage(request)
  }

  #receive(thread: number): Answer | undefined {
    const { port } = this.#threads[thread - 1] as Thread
    return (node().receiveMessageOnPort(port) as { readonly message: Answer } | undefined)?.message
  }

  /** Whether a thread has ended, which it does where its heap is full. */
  isLost(thread: number): boolean {
    return this.#threads[thread - 1]?.isLost === true
  }

  /** What a thread says of the search, or nothing if it has not said it yet. */
  result(thread: number): Result | undefined {
    for (;;) {
      const answer = this.#receive(thread)
      if (answer === undefined) return undefined
      if ("search" in answer && answer.search === this.#search) return answer
    }
  }

  /** Asks a thread, whose search is over, how a state was reached; nothing if it is lost. */
  path(thread: number, state: number): PortableTrace | undefined {
    return this.#query(thread, { state }, (answer) => "path" in answer ? answer.path : undefined)
  }

  /** Asks a thread, whose search is over, for its search tree; nothing if it is lost. */
  tree(thread: number): SearchTree | undefined {
    return this.#query(thread, { tree: true }, (answer) => "tree" in answer ? answer.tree : undefined)
  }

  /** Sends a request and blocks until its response arrives. Meanwhile Node cannot report that the thread has ended. */
  #query<A>(thread: number, request: Request, read: (answer: Answer) => A | undefined): A | undefined {
    this.#send(thread, request)
    const pause = new Int32Array(new SharedArrayBuffer(4))
    for (let waited = 0; waited < this.#patience; waited += LOOK_EVERY) {
      const answer = this.#receive(thread)
      const response = answer && read(answer)
      if (response !== undefined) return response
      Atomics.wait(pause, 0, 0, LOOK_EVERY)
    }
    // An answer that came later would be taken for that of another question.
    const lost = this.#threads[thread - 1] as Thread
    lost.isLost = true
    void lost.worker.terminate()
    return undefined
  }

  /** Ends all of them. */
  async end(): Promise<void> {
    await Promise.all(this.#threads.splice(0).map(({ worker }) => worker.terminate()))
  }
}

const start = (entry: URL | undefined): Thread => {
  const { MessageChannel, Worker } = node()
  const { port1, port2 } = new MessageChannel()
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js"
  // What a model writes while it is loaded was written here already.
  const output = { stdout: true, stderr: true }
  // A model may depend on them.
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
