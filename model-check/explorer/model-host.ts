/**
 * Sends requests to the worker that holds a model, and replaces that worker if it hangs.
 *
 * A search checks its limit and its signal between two calls of a condition or of a model's function, so neither can
 * end a call that never returns. Only terminating the worker does. That loses nothing but caches, since each request
 * carries its whole path.
 *
 * The site's page and `touchstone explore` both use this module, so it imports neither Node nor the checker.
 *
 * @module
 */

/** The time limit of a search. */
export const MAX_SEARCH_SECONDS = 20

/** The interval at which a worker signals that it is alive, while it has an open request. */
export const HEARTBEAT_MILLISECONDS = 500

/** A worker that misses this many heartbeats in a row may hang. */
const MAX_MISSED_HEARTBEATS = 4

/** The number of the response with which a worker reports that it has loaded its model. */
export const LOADING = 0

/** The error of a request that a later one has superseded. */
export const CANCELLED = "The search was cancelled by a later action."

const OVERDUE = `The search was stopped after its limit of ${MAX_SEARCH_SECONDS} seconds. ` +
  "The condition, or a function of the model, may not terminate."

/** A message from the worker. Any number of heartbeats and `progress` messages precede the final response. */
export interface WorkerResponse {
  /** The number of the request. */
  readonly number: number
  readonly isHeartbeat?: true
  readonly progress?: string
  readonly answer?: unknown
  readonly error?: string
}

/** The methods that a web worker and a thread of Node share. */
interface ModelWorker {
  readonly postMessage: (message: object) => void
  readonly terminate: () => unknown
}

/** The events of a worker. */
interface WorkerListeners {
  readonly onResponse: (response: WorkerResponse) => void
  readonly onCrash: (reason: string) => void
}

/**
 * Starts a worker, which loads its model and then responds under the number {@link LOADING}.
 *
 * @param isRestart - whether it replaces another, and so need not search for a run to open on.
 */
type StartWorker = (listeners: WorkerListeners, isRestart: boolean) => ModelWorker

/** A request for the explorer (see `request.ts`), or for a check of the whole model. */
export type Query = { readonly request: unknown } | { readonly check: true }

/** A request that has no final response yet. */
interface OpenRequest extends PromiseWithResolvers<any> {
  /** Absent while the worker loads the model. */
  readonly query?: Query
  readonly onProgress?: ((progress: string) => void) | undefined
  /** The milliseconds until it is overdue. They run while it is the oldest request. */
  timeLeft: number
}

const isSearch = (query: Query): boolean => "request" in query && "wanted" in Object(query.request)

/** The owner of a model's worker. */
export class ModelHost<Loaded> {
  /** The first worker's response to loading the model. Rejects with an error to show to the user. */
  readonly loaded: Promise<Loaded>
  readonly #start: StartWorker
  /** The open requests by number, oldest first. */
  readonly #open = new Map<number, OpenRequest>()
  /** Absent after a worker has been stopped, until the next request. */
  #worker: ModelWorker | undefined
  #watchdog: ReturnType<typeof setInterval> | undefined
  #requestCount = LOADING
  #missedHeartbeats = 0

  constructor(start: StartWorker) {
    this.#start = start
    this.loaded = this.#load(false)
  }

  /** Sends a request, which cancels the earlier ones. Rejects with an error to show to the user. */
  send(query: Query, onProgress?: (progress: string) => void): Promise<any> {
    const timeLeft = isSearch(query) ? MAX_SEARCH_SECONDS * 1_000 : Infinity
    const request = { ...Promise.withResolvers(), query, onProgress, timeLeft }
    this.#post(request)
    return request.promise
  }

  /** Stops the worker, and fails its open requests for this reason. */
  stop(reason: string): void {
    clearInterval(this.#watchdog)
    void this.#worker?.terminate()
    this.#worker = undefined
    for (const { reject } of this.#open.values()) reject(new Error(reason))
    this.#open.clear()
  }

  #load(isRestart: boolean): Promise<Loaded> {
    const loading = { ...Promise.withResolvers<Loaded>(), timeLeft: Infinity }
    this.#open.set(LOADING, loading)
    const worker: ModelWorker = this.#start({
      // A worker that has been stopped may still have events queued.
      onResponse: (response) => worker === this.#worker && this.#receive(response),
      onCrash: (reason) => worker === this.#worker && this.stop(reason),
    }, isRestart)
    this.#worker = worker
    this.#watchdog = setInterval(() => this.#watch(), HEARTBEAT_MILLISECONDS)
    return loading.promise
  }

  #post(request: OpenRequest): void {
    // If the model no longer loads, the request itself fails with the reason.
    if (this.#worker === undefined) this.#load(true).catch(() => {})
    const number = ++this.#requestCount
    this.#open.set(number, request)
    this.#worker?.postMessage({ ...request.query, number })
  }

  #receive({ answer, error, isHeartbeat, number, progress }: WorkerResponse): void {
    this.#missedHeartbeats = 0
    const request = this.#open.get(number)
    if (request === undefined || isHeartbeat) return
    if (progress !== undefined) return request.onProgress?.(progress)
    this.#open.delete(number)
    if (error === undefined) request.resolve(answer)
    else request.reject(new Error(error))
  }

  /** Stops a silent worker once a later request waits for it, or once its search is overdue. */
  #watch(): void {
    const [oldest] = this.#open.values()
    if (oldest?.query === undefined) return
    oldest.timeLeft -= HEARTBEAT_MILLISECONDS
    if (++this.#missedHeartbeats <= MAX_MISSED_HEARTBEATS) return
    const latest = this.#open.get(this.#requestCount)
    if (latest !== undefined && latest !== oldest) {
      this.#open.delete(this.#requestCount)
      this.stop(CANCELLED)
      this.#post(latest)
    } else if (oldest.timeLeft < 0) this.stop(OVERDUE)
  }
}
