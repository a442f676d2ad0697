/**
 * The level barrier: the threads of a parallel search expand all states of one level before any of the next.
 *
 * A thread with nothing left to expand goes idle, and others may give it work. The last thread to go idle decides
 * whether there is another level while the others are blocked, and then wakes them.
 * `test/model-check/engine/threads/level-protocol.ts` models this protocol, including the bugs that appear if two steps
 * are reordered.
 *
 * @module
 */
import { Paused } from "../slice.ts"
import { clock, type Ending, ENDINGS, type SharedMemory, Word } from "./shared-memory.ts"
import { type Suspension, SUSPENSIONS } from "./suspension.ts"

/** How a thread stands; from 1 on, it rests in the level of that number. Who has not come yet is left alone, like one that is busy. */
const [BUSY, CLAIMED, FED, WAITS] = [0, -1, -2, -3] as const

/** Milliseconds after which one that rests looks at the world. */
const LOOK_EVERY = 20

/** One thread at the barrier. */
export class LevelBarrier {
  readonly #words: Int32Array<SharedArrayBuffer>
  readonly #alone: number
  /** In a level of fewer states there is nothing to give away, and all would only wait for each other. */
  readonly #narrow: number
  readonly #hasCheckpoints: boolean
  /** The word that says how this thread stands. */
  readonly #own: number
  #level = 1
  #isResting = false

  /** @param thread - its number; that of the one which begins is 0. */
  constructor({ place, sizes: { alone, gift, page }, words }: SharedMemory, thread: number) {
    this.#hasCheckpoints = place !== undefined
    this.#words = words
    this.#alone = alone
    this.#narrow = gift * page
    this.#own = Word.threads + thread
  }

  /** Why the search is over, for all threads; empty if it is not. */
  get ending(): Ending {
    return ENDINGS[Atomics.load(this.#words, Word.over)] as Ending
  }

  /** Ends the search. Who does so first says why. */
  end(why: Ending): void {
    Atomics.compareExchange(this.#words, Word.over, 0, ENDINGS.indexOf(why))
    for (let at = Word.threads; at < this.#words.length; at++) Atomics.notify(this.#words, at)
  }

  /** Asks all threads to rest before their next page. The first reason counts. */
  suspend(why: Suspension): void {
    Atomics.compareExchange(this.#words, Word.suspension, 0, 1 + SUSPENSIONS.indexOf(why))
  }

  /** Why the search is to be suspended, if it is. */
  get suspension(): Suspension | undefined {
    const word = Atomics.load(this.#words, Word.suspension)
    return word === 0 ? undefined : SUSPENSIONS[word - 1]
  }

  /** Comes late, and waits until a level is over, or the search; says whether it is to help. */
  come(): boolean {
    Atomics.store(this.#words, this.#own, WAITS)
    Atomics.notify(this.#words, this.#own)
    while (Atomics.load(this.#words, this.#own) === WAITS && this.ending === "") {
      Atomics.wait(this.#words, this.#own, WAITS, LOOK_EVERY)
    }
    this.#level = Atomics.load(this.#words, Word.level)
    return Atomics.load(this.#words, this.#own) === BUSY
  }

  /** Whether this thread has yet to hear what there is to do. The others may be in the next level already. */
  get isResting(): boolean {
    return this.#isResting
  }

  /** Whether a thread was let in. */
  hasHelped(thread: number): boolean {
    return (Atomics.load(this.#words, Word.helpers) & (1 << thread)) !== 0
  }

  /** How many threads have come and wait. */
  get waiting(): number {
    return this.#words.subarray(Word.threads).filter((_, at) => Atomics.load(this.#words, Word.threads + at) === WAITS)
      .length
  }

  /** Lets others go on for a moment. */
  pause(): void {
    Atomics.wait(this.#words, Word.over, Atomics.load(this.#words, Word.over), 1)
  }

  /** Claims a thread that rests in this level, so that nobody else feeds it; -1 if there is none. It must be {@link feed | fed}. */
  claim(): number {
    const words = this.#words
    if (Atomics.load(words, Word.resting) <= 0) return -1
    for (let at = Word.threads; at < words.length; at++) {
      if (Atomics.compareExchange(words, at, this.#level, CLAIMED) !== this.#level) continue
      // It is no longer among those who rest before it can be back there.
      Atomics.sub(words, Word.resting, 1)
      return at - Word.threads
    }
    return -1
  }

  /** Wakes one that was claimed: it has its transfer. */
  feed(thread: number): void {
    Atomics.store(this.#words, Word.threads + thread, FED)
    Atomics.notify(this.#words, Word.threads + thread)
  }

  /**
   * Has nothing left to expand in this level, and waits.
   *
   * @param isViolated - whether this thread has found a counterexample that ends the search.
   * @returns what there is to do: expand what it was given, or the next level, or nothing more.
   * @throws Paused now and then; it still rests, and is to say so again.
   */
  rest(isViolated: boolean): "fed" | "next" | "over" {
    const words = this.#words
    if (!this.#isResting) {
      // What all must know when the level is over comes first.
      if (isViolated) Atomics.store(words, Word.violated, 1)
      Atomics.store(words, this.#own, this.#level)
      this.#isResting = true
      if (Atomics.add(words, Word.resting, 1) + 1 === Atomics.load(words, Word.members)) this.#conclude()
    }
    for (;;) {
      const stands = Atomics.load(words, this.#own)
      if (stands === BUSY || stands === FED) {
        this.#isResting = false
        Atomics.store(words, this.#own, BUSY)
        this.#level = Atomics.load(words, Word.level)
        return stands === FED ? "fed" : this.ending === "" ? "next" : "over"
      }
      // Somebody may have ended the search at any time.
      if (this.ending !== "") return "over"
      if (Atomics.wait(words, this.#own, stands, LOOK_EVERY) === "timed-out") throw new Paused()
    }
  }

  /** All others stand still: decides for all, and wakes them. */
  #conclude(): void {
    const words = this.#words
    const distinct = Atomics.load(words, Word.distinct)
    const width = distinct - Atomics.load(words, Word.before)
    // A suspended level is unfinished, so its width says nothing.
    if (this.suspension !== undefined) this.end("suspended")
    else if (width === 0) this.end("explored")
    else if (Atomics.load(words, Word.violated) !== 0) this.end("violation")
    else if (this.#hasCheckpoints && ((clock() - Atomics.load(words, Word.due)) | 0) >= 0) {
      Atomics.add(words, Word.checkpoint, 1)
    }
    // Who waits when all is over may have left already.
    const letsIn = distinct >= this.#alone && width >= this.#narrow && this.ending === ""
    Atomics.store(words, Word.before, distinct)
    Atomics.store(words, Word.resting, 0)
    Atomics.add(words, Word.level, 1)
    for (let at = Word.threads; at < words.length; at++) {
      const stands = Atomics.load(words, at)
      if (stands === WAITS && !letsIn) continue
      if (stands === WAITS) {
        Atomics.add(words, Word.members, 1)
        Atomics.or(words, Word.helpers, 1 << (at - Word.threads))
      }
      if (stands !== WAITS && stands !== this.#level) continue
      Atomics.store(words, at, BUSY)
      if (at !== this.#own) Atomics.notify(words, at)
    }
  }
}
