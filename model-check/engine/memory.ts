/**
 * Memory accounting: the limit and current usage of an exploration.
 *
 * Everything that grows during a search is accounted for here *before* it is allocated: typed arrays exactly, including
 * the temporary copy while they grow, and objects by their known sizes. If an allocation would exceed the limit, or one
 * of JavaScript's own limits, the exploration stops and keeps its results.
 *
 * @module
 */

/** There is no room for what an exploration needs next. Nothing of it has been allocated; the exploration ends. */
export class LimitReached extends Error {}

/** A `Map` and a `Set` of JavaScript have at most so many entries. */
const MOST_ENTRIES = 2 ** 24
/** Places in arrays are integers of 32 bits. */
const LONGEST = 2 ** 31 - 1

/** What an entry of a `Map` takes, and the head of the string that is its key. */
const ENTRY = 100

/** An exploration asks its {@link Neighbours} for room whenever it has grown by this many bytes. */
const STEP = 4 * 2 ** 20

/** Explorations in other threads, which draw on the same memory. */
export interface Neighbours {
  /** The bytes that this thread may allocate now. */
  readonly room: () => number
  /** Called when an exploration of this thread reaches a memory limit. */
  readonly onExceeded: () => void
}

/** The memory of one exploration. */
export class Memory {
  /** The neighbours of all explorations of this thread, if it belongs to a pool. */
  static neighbours: Neighbours | undefined

  /** The bytes that may be held. */
  limit = Infinity
  /** The bytes that are held. */
  held = 0
  /** The most bytes that have been held. */
  peak = 0
  /** Whether a limit has been reached: what a user's function made of that does not count. */
  exceeded = false
  /** How many arrays have been freed that were in a heap; who knows their addresses compares it. */
  released = 0

  /** The bytes that may be held without asking the neighbours again. */
  #granted = 0
  readonly #mostEntries: number
  readonly #longest: number

  /**
   * @param mostEntries - the entries that a `Map` may have.
   * @param longest - the numbers that an array may have.
   */
  constructor(mostEntries = MOST_ENTRIES, longest = LONGEST) {
    this.#mostEntries = mostEntries
    this.#longest = longest
  }

  /** Whether so many more bytes may be held. */
  fits(bytes: number): boolean {
    return this.held + bytes <= this.limit
  }

  /**
   * Makes sure that there is room for a while.
   *
   * @throws {@link LimitReached} if there is not.
   */
  ensure(bytes: number): void {
    if (!this.fits(bytes)) throw this.#exceed()
    if (this.held + bytes <= this.#granted || this.limit === Infinity) return
    // `fits` ignores the neighbours, so that they can end a search, but never change its course.
    if (bytes + STEP > (Memory.neighbours?.room() ?? Infinity)) throw this.#exceed()
    this.#granted = this.held + bytes + STEP
  }

  /**
   * Enters what is about to be allocated.
   *
   * @throws {@link LimitReached} if it does not fit.
   */
  take(bytes: number): void {
    this.ensure(bytes)
    this.held += bytes
    if (this.held > this.peak) this.peak = this.held
  }

  /** Enters what is about to be added to a map, with the bytes of its key and value. */
  entry(map: { readonly size: number }, bytes: number): void {
    if (map.size >= this.#mostEntries) throw this.#exceed()
    this.take(ENTRY + bytes)
  }

  /** Says that something is no longer held. */
  give(bytes: number): void {
    this.held -= bytes
  }

  /** Ends all limits: whatever ended the exploration, what it has found is still to be reported. */
  lift(): void {
    this.limit = Infinity
    this.exceeded = false
  }

  /** An array. */
  words(length: number): Int32Array<ArrayBuffer> {
    if (length > this.#longest) throw this.#exceed()
    this.take(4 * length)
    try {
      return new Int32Array(length)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      // The machine has no room, whatever the limit.
      this.give(4 * length)
      throw this.#exceed()
    }
  }

  /** Gives the memory of an array back at once, and not only when garbage is collected. It has no element any more, unless it is in a heap. */
  free(array: Int32Array<ArrayBuffer>): void {
    this.give(array.byteLength)
    if (array.byteOffset === 0) array.buffer.transfer(0)
    else this.released++
  }

  /** An array of at least `length` numbers, which begins with those of `array`; that one is freed. */
  grown(array: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
    if (length <= array.length) return array
    const twice = Math.min(2 * array.length, this.#longest)
    const larger = this.words(Math.max(length, this.fits(4 * twice) ? twice : length + (length >> 3)))
    larger.set(array)
    this.free(array)
    return larger
  }

  #exceed(): LimitReached {
    this.exceeded = true
    Memory.neighbours?.onExceeded()
    return new LimitReached()
  }
}
