/**
 * The budget of a check: the time and memory that all its phases and follow-up searches share. No search has a time
 * limit of its own.
 *
 * @module
 */
import type { Search } from "../engine/explore/search.ts"
import type { CheckOptions } from "./options.ts"
import { availableMemory, isHeapFull, usedMemory } from "./process-memory.ts"

/** The fraction of the free memory, and of the JavaScript heap limit, that a check may use. */
const MAX_MEMORY_FRACTION = 0.9

/** The limits of one check, and a stopwatch that is paused at first. */
export class Budget {
  /** The memory limit of the process, in bytes. */
  readonly memory: number
  readonly #signal: AbortSignal | undefined
  /** The milliseconds that were left at the last pause, and the time at which that pause ended. */
  #left: number
  #resumedAt: number | undefined
  /** The seconds spent on loading checkpoints. They do not count, so that every run makes progress. */
  #loading = 0

  constructor({ maxSeconds, memory, signal }: Pick<CheckOptions, "maxSeconds" | "memory" | "signal">) {
    this.memory = memory ?? usedMemory() + MAX_MEMORY_FRACTION * availableMemory()
    this.#signal = signal
    this.#left = 1000 * (maxSeconds ?? Infinity)
  }

  /** Whether the process, or its JavaScript heap, has exceeded the limit. */
  get isOutOfMemory(): boolean {
    return usedMemory() > this.memory || isHeapFull(MAX_MEMORY_FRACTION)
  }

  /** Whether a limit or an interrupt has ended the check. It starts the stopwatch. */
  get isSpent(): boolean {
    return this.#remaining() <= 0 || this.#signal?.aborted === true
  }

  /** Starts the stopwatch, and returns the milliseconds that are left. */
  #remaining(): number {
    this.resume()
    return this.#left - (performance.now() - this.#resumedAt!) + 1000 * this.#loading
  }

  /** Starts the stopwatch, unless it is running. */
  resume(): void {
    this.#resumedAt ??= performance.now()
  }

  /** Stops the stopwatch while other fibers run. */
  pause(): void {
    if (this.#resumedAt !== undefined) this.#left -= performance.now() - this.#resumedAt
    this.#resumedAt = undefined
  }

  /** Runs a search for one time slice within the budget; see {@link Search.run}. */
  run(search: Search, slice: number): boolean | Promise<boolean> {
    this.#loading = Math.max(this.#loading, search.loading ?? 0)
    const left = this.#remaining()
    if (this.#signal?.aborted === true) search.stop("interrupted")
    else if (left <= 0) search.stop("max-seconds")
    else if (this.isOutOfMemory) search.stop("memory")
    // A stopped search gets whole slices, for its last checkpoint or cycle check.
    return search.run(left > 0 ? Math.min(slice, left) : slice)
  }
}
