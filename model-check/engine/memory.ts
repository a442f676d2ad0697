/**
 * Memory accounting: the limit and current usage of an exploration.
 *
 * Everything that grows during a search is accounted for here *before* it is allocated: typed arrays exactly, including
 * the temporary copy while they grow, and objects by their known sizes. If an allocation would exceed the limit, or one
 * of JavaScript's own limits, the exploration stops and keeps its results.
 *
 * @module
 */

/** An allocation would exceed a limit. Nothing was allocated, and the exploration stops. */
export class LimitReached extends Error {}

/** The maximum size of a JavaScript `Map` or `Set`. */
const MAX_ENTRIES = 2 ** 24
/** The maximum length of an array, so that every index is a signed 32-bit integer. */
const MAX_LENGTH = 2 ** 31 - 1

/** The bytes of a `Map` entry, including the header of its string key. */
const ENTRY_BYTES = 100

/** An exploration checks the {@link MemoryPool} whenever it has grown by this many bytes. */
const POOL_CHECK_BYTES = 4 * 2 ** 20

/** The memory shared with explorations in other threads. */
export interface MemoryPool {
  /** The bytes that this thread may allocate now. */
  readonly room: () => number
  /** Called when an exploration of this thread reaches a memory limit. */
  readonly onExceeded: () => void
}

/** The memory of one exploration. */
export class Memory {
  /** The memory that this thread shares with other worker threads. Only the command line sets it. */
  static pool: MemoryPool | undefined

  /** The limit, in bytes. */
  limit = Infinity
  /** The current usage, in bytes. */
  held = 0
  /** The peak usage, in bytes. */
  peak = 0
  /**
   * Whether a memory limit was reached. The flag is needed because a user's function may catch `LimitReached`. That
   * function's result must then be discarded.
   */
  exceeded = false
  /**
   * The number of arrays that have been freed in the WebAssembly kernel's heap. When this count changes, cached
   * addresses into that heap may be stale.
   */
  released = 0

  /** The memory pool need not be checked again until the usage exceeds this many bytes. */
  #granted = 0
  readonly #maxEntries: number
  readonly #maxLength: number

  /**
   * @param maxEntries - the maximum size of a `Map`.
   * @param maxLength - the maximum length of an array.
   */
  constructor(maxEntries = MAX_ENTRIES, maxLength = MAX_LENGTH) {
    this.#maxEntries = maxEntries
    this.#maxLength = maxLength
  }

  /** Whether `bytes` more fit within the limit. */
  fits(bytes: number): boolean {
    return this.held + bytes <= this.limit
  }

  /**
   * Checks that `bytes` more are available, without reserving them.
   *
   * @throws {@link LimitReached} otherwise.
   */
  ensure(bytes: number): void {
    if (!this.fits(bytes)) throw this.#exceed()
    if (this.held + bytes <= this.#granted || this.limit === Infinity) return
    // Only this method checks the memory shared with other threads; `fits` does not. So another thread's usage can stop
    // this search, but cannot change a decision that is based on `fits`.
    if (bytes + POOL_CHECK_BYTES > (Memory.pool?.room() ?? Infinity)) throw this.#exceed()
    this.#granted = this.held + bytes + POOL_CHECK_BYTES
  }

  /**
   * Accounts for an allocation before it is made.
   *
   * @throws {@link LimitReached} if it does not fit.
   */
  take(bytes: number): void {
    this.ensure(bytes)
    this.held += bytes
    if (this.held > this.peak) this.peak = this.held
  }

  /** Accounts for a new map entry, given the bytes of its key and value. */
  entry(map: { readonly size: number }, bytes: number): void {
    if (map.size >= this.#maxEntries) throw this.#exceed()
    this.take(ENTRY_BYTES + bytes)
  }

  /** Accounts for freed memory. */
  give(bytes: number): void {
    this.held -= bytes
  }

  /** Removes the limit, so that the results can be reported even after the exploration has run out of memory. */
  lift(): void {
    this.limit = Infinity
    this.exceeded = false
  }

  /** Allocates and accounts for an `Int32Array`. */
  words(length: number): Int32Array<ArrayBuffer> {
    if (length > this.#maxLength) throw this.#exceed()
    this.take(4 * length)
    try {
      return new Int32Array(length)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      // The machine itself is out of memory. Treat that like reaching the limit.
      this.give(4 * length)
      throw this.#exceed()
    }
  }

  /**
   * Frees an array by detaching its buffer, without waiting for garbage collection. An array in the kernel's heap
   * shares its buffer, and so is not detached.
   */
  free(array: Int32Array<ArrayBuffer>): void {
    this.give(array.byteLength)
    // Detach the buffer only if the array has it to itself, which is the case at offset 0. Arrays in the kernel's heap
    // share a buffer, and never start at offset 0.
    if (array.byteOffset === 0) array.buffer.transfer(0)
    else this.released++
  }

  /** Grows an array to at least `length` words, preserving its contents. If it is reallocated, the old one is freed. */
  grown(array: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
    if (length <= array.length) return array
    const twice = Math.min(2 * array.length, this.#maxLength)
    // Near the limit, grow by an eighth instead of doubling.
    const larger = this.words(Math.max(length, this.fits(4 * twice) ? twice : length + (length >> 3)))
    larger.set(array)
    this.free(array)
    return larger
  }

  #exceed(): LimitReached {
    this.exceeded = true
    Memory.pool?.onExceeded()
    return new LimitReached()
  }
}

/** The memory of an exploration that another one outlives, and that must not wait for garbage collection. */
export class ReleasableMemory extends Memory {
  readonly #arrays = new Set<Int32Array<ArrayBuffer>>()

  override words(length: number): Int32Array<ArrayBuffer> {
    const array = super.words(length)
    this.#arrays.add(array)
    return array
  }

  override free(array: Int32Array<ArrayBuffer>): void {
    this.#arrays.delete(array)
    super.free(array)
  }

  /** Frees all arrays. The exploration must not be used afterwards. */
  release(): void {
    for (const array of this.#arrays) this.free(array)
  }
}
