/**
 * The level barrier: the threads of a parallel search expand all states of one level before any of the next.
 *
 * A thread with nothing left to expand goes idle, and others may give it work. The last thread to go idle decides
 * whether there is another level, while the others are blocked, and then wakes them.
 * `test/model-check/engine/threads/level-protocol.ts` models this protocol, including the bugs that appear if two steps
 * are reordered.
 *
 * @module
 */
import { type Suspension, SUSPENSIONS } from "../checkpoint/suspension.ts"
import { Paused } from "../slice.ts"
import { clock, type Ending, ENDINGS, type SharedMemory, Word } from "./shared-memory.ts"

/**
 * The status of a thread that is expanding states, or has not reached the barrier yet. When a thread goes idle, it sets
 * its status to the current level number, which is positive.
 */
const BUSY = 0
/** The status of an idle thread that another thread has reserved, in order to send it states. */
const CLAIMED = -1
/** The status of a thread that has been sent states to expand. They are waiting in its transfer buffer. */
const FED = -2
/** The status of a new worker that is waiting to join the search at the end of a level. */
const JOINING = -3

/** Milliseconds after which a blocked thread wakes to check for limits and cancellation. */
const POLL_INTERVAL = 20

/** One thread's handle on the barrier. */
export class LevelBarrier {
  readonly #words: Int32Array<SharedArrayBuffer>
  readonly #sequentialStates: number
  /**
   * Workers may join only at a level with at least this many states. A smaller level has no work to share, so workers
   * would only add waiting.
   */
  readonly #minWidth: number
  readonly #hasCheckpoints: boolean
  /** The index in the shared `#words` array at which this thread publishes its status. */
  readonly #statusWord: number
  #level = 1
  #isIdle = false

  /** @param thread - the thread's ID; the main thread is 0. */
  constructor({ runFolder, sizes: { alone, transferSize, page }, words }: SharedMemory, thread: number) {
    this.#hasCheckpoints = runFolder !== undefined
    this.#words = words
    this.#sequentialStates = alone
    this.#minWidth = transferSize * page
    this.#statusWord = Word.threads + thread
  }

  /** The reason why the search has ended, shared by all threads. It is the empty string while the search runs. */
  get ending(): Ending {
    return ENDINGS[Atomics.load(this.#words, Word.ending)]
  }

  /** Ends the search for all threads. If it is called several times, the first reason is kept. */
  end(why: Ending): void {
    Atomics.compareExchange(this.#words, Word.ending, 0, ENDINGS.indexOf(why))
    for (let at = Word.threads; at < this.#words.length; at++) Atomics.notify(this.#words, at)
  }

  /**
   * Asks all threads to go idle before they take their next page of states, so that a checkpoint can be written. If it
   * is called several times, the first reason is kept.
   */
  suspend(why: Suspension): void {
    Atomics.compareExchange(this.#words, Word.suspension, 0, 1 + SUSPENSIONS.indexOf(why))
  }

  /** The reason that was passed to {@link suspend}, or `undefined` if no suspension was requested. */
  get suspension(): Suspension | undefined {
    const word = Atomics.load(this.#words, Word.suspension)
    return word === 0 ? undefined : SUSPENSIONS[word - 1]
  }

  /**
   * Blocks a new worker until it is admitted at the end of a level, or the search ends. Returns whether it was
   * admitted.
   */
  join(): boolean {
    Atomics.store(this.#words, this.#statusWord, JOINING)
    Atomics.notify(this.#words, this.#statusWord)
    while (Atomics.load(this.#words, this.#statusWord) === JOINING && this.ending === "") {
      Atomics.wait(this.#words, this.#statusWord, JOINING, POLL_INTERVAL)
    }
    this.#level = Atomics.load(this.#words, Word.level)
    return Atomics.load(this.#words, this.#statusWord) === BUSY
  }

  /**
   * Whether this thread is idle. The flag stays true until this thread notices that it has been woken. So it can still
   * be true when the other threads are already in the next level.
   */
  get isIdle(): boolean {
    return this.#isIdle
  }

  /** Whether a worker has joined the search. */
  hasJoined(thread: number): boolean {
    return (Atomics.load(this.#words, Word.workers) & (1 << thread)) !== 0
  }

  /** The number of workers that are waiting to join the search. */
  get waiting(): number {
    return this.#words.subarray(Word.threads).filter((_, at) =>
      Atomics.load(this.#words, Word.threads + at) === JOINING
    )
      .length
  }

  /** Sleeps for a millisecond, so that other threads can run. */
  pause(): void {
    Atomics.wait(this.#words, Word.ending, Atomics.load(this.#words, Word.ending), 1)
  }

  /**
   * Reserves a thread that is idle in this level, in order to send it states. Returns the thread's ID, or -1 if none is
   * idle. The caller must then wake the reserved thread with {@link feed}.
   */
  claim(): number {
    const words = this.#words
    if (Atomics.load(words, Word.idle) <= 0) return -1
    for (let at = Word.threads; at < words.length; at++) {
      if (Atomics.compareExchange(words, at, this.#level, CLAIMED) !== this.#level) continue
      // Decrement the idle count before waking the thread, which could otherwise go idle again and be counted twice.
      Atomics.sub(words, Word.idle, 1)
      return at - Word.threads
    }
    return -1
  }

  /** Wakes a thread that was reserved with {@link claim}. Its new states must already be in its transfer buffer. */
  feed(thread: number): void {
    Atomics.store(this.#words, Word.threads + thread, FED)
    Atomics.notify(this.#words, Word.threads + thread)
  }

  /**
   * Goes idle, because this thread has nothing left to expand in this level.
   *
   * @param isViolated - whether this thread has found a counterexample that ends the search.
   * @returns `fed` if it has received states, `next` if the next level has started, or `over`.
   * @throws Paused periodically. The thread stays idle, and must call this again.
   */
  idle(isViolated: boolean): "fed" | "next" | "over" {
    const words = this.#words
    if (!this.#isIdle) {
      // Publish the violation before going idle, so that the thread that ends the level sees it.
      if (isViolated) Atomics.store(words, Word.violated, 1)
      Atomics.store(words, this.#statusWord, this.#level)
      this.#isIdle = true
      if (Atomics.add(words, Word.idle, 1) + 1 === Atomics.load(words, Word.members)) this.#endLevel()
    }
    for (;;) {
      const status = Atomics.load(words, this.#statusWord)
      if (status === BUSY || status === FED) {
        this.#isIdle = false
        Atomics.store(words, this.#statusWord, BUSY)
        this.#level = Atomics.load(words, Word.level)
        return status === FED ? "fed" : this.ending === "" ? "next" : "over"
      }
      // Stop waiting if the search is over. Another thread may end it at any time.
      if (this.ending !== "") return "over"
      if (Atomics.wait(words, this.#statusWord, status, POLL_INTERVAL) === "timed-out") throw new Paused()
    }
  }

  /** Run by the last thread to go idle: decides whether the search continues, and wakes the others. */
  #endLevel(): void {
    const words = this.#words
    const distinct = Atomics.load(words, Word.distinct)
    const width = distinct - Atomics.load(words, Word.distinctBefore)
    // Check for a suspension first. A suspended search has not finished its level, so it may be incomplete even if it
    // has found no new states (`width` is 0).
    if (this.suspension !== undefined) this.end("suspended")
    else if (width === 0) this.end("explored")
    else if (Atomics.load(words, Word.violated) !== 0) this.end("violation")
    else if (this.#hasCheckpoints && ((clock() - Atomics.load(words, Word.due)) | 0) >= 0) {
      Atomics.add(words, Word.checkpoint, 1)
    }
    // Admit no worker once the search has ended, because the worker may already have stopped waiting.
    const admits = distinct >= this.#sequentialStates && width >= this.#minWidth && this.ending === ""
    Atomics.store(words, Word.distinctBefore, distinct)
    Atomics.store(words, Word.idle, 0)
    Atomics.add(words, Word.level, 1)
    for (let at = Word.threads; at < words.length; at++) {
      const status = Atomics.load(words, at)
      if (status === JOINING && !admits) continue
      if (status === JOINING) {
        Atomics.add(words, Word.members, 1)
        Atomics.or(words, Word.workers, 1 << (at - Word.threads))
      }
      if (status !== JOINING && status !== this.#level) continue
      Atomics.store(words, at, BUSY)
      if (at !== this.#statusWord) Atomics.notify(words, at)
    }
  }
}
