/**
 * The shared memory of a parallel search. It contains no IDs of interned values, because each thread assigns its own.
 *
 * @module
 */
import type { RunFolder } from "../checkpoint/checkpoint.ts"

/** The indices of the shared control words. */
export const Word = {
  /** The number of the current level. */
  level: 0,
  /** The number of distinct states at the start of the current level. */
  distinctBefore: 1,
  /** The number of threads that take part. */
  members: 2,
  /** The number of threads that are idle in the current level. */
  idle: 3,
  /** 1 if some thread has found a counterexample that ends the search, and otherwise 0. */
  violated: 4,
  /** Why the search is over, as an index into {@link ENDINGS}. */
  ending: 5,
  /** The number of distinct states. */
  distinct: 6,
  /** The number of occupied or reserved entries in the hash table of fingerprints. */
  taken: 7,
  /** The base-2 logarithm of the capacity of the fingerprint table. */
  log2: 8,
  /**
   * The number of threads that are using the fingerprint table. Together with `growing`, it is a readers-writer lock.
   */
  readers: 9,
  /** 1 while a thread is resizing the fingerprint table or waiting to do so, and otherwise 0. */
  growing: 10,
  /** A bit mask of the workers that have joined the search. */
  workers: 11,
  /** The number of the latest checkpoint that has been requested. */
  checkpoint: 12,
  /** The earliest time for the next checkpoint, as a reading of {@link clock}. */
  due: 13,
  /** 0 while no suspension is requested. Otherwise the reason is `SUSPENSIONS[value - 1]`. */
  suspension: 14,
  /** The first of the per-thread status words. */
  threads: 16,
} as const

/** The reasons why a parallel search ends. The empty string means that it is still running. */
export const ENDINGS = [
  "",
  "explored",
  "violation",
  "max-states",
  "memory",
  "error",
  "stopped",
  "disk",
  "suspended",
] as const
export type Ending = (typeof ENDINGS)[number]

/** The offsets of the counters that each thread publishes. */
export const Figure = { distinct: 0, generated: 1, queue: 2, userCalls: 3, memoryBytes: 4 } as const
const FIGURES = 5

/** The maximum number of threads, since each has one bit in a word. */
export const MAX_THREADS = 32

/**
 * The maximum number of decisions that threads can share (`shared-decisions.ts`). A decision says whether symmetry
 * reduction treats the lists of names under one key of the state as sets.
 */
const MAX_DECISIONS = 2 ** 12

/** Extra cells after the end of the table, so that linear probing need not wrap around. */
export const OVERFLOW_CELLS = 2 ** 12

/** The shared buffers and settings of a search. The object can be posted to other threads. */
export interface SharedMemory {
  readonly words: Int32Array<SharedArrayBuffer>
  readonly figures: Float64Array<SharedArrayBuffer>
  /**
   * Holds one number: the bytes by which the fingerprint table may still grow. The memory of other searches in this
   * process is already deducted.
   */
  readonly room: Float64Array<SharedArrayBuffer>
  /** For symmetry reduction: which lists of symmetric names are treated as sets. See `shared-decisions.ts`. */
  readonly decisions: Int32Array<SharedArrayBuffer>
  /** For each thread, the buffer in which that thread receives states. */
  readonly transfers: ReadonlyArray<Uint8Array<SharedArrayBuffer>>
  /**
   * The fingerprint table, reserved at its maximum size. It is a bare buffer, because posting such a large typed array
   * to another thread would truncate it.
   */
  readonly table: SharedArrayBuffer
  readonly sizes: Sizes
  /** The state limit, for all threads together. */
  readonly maxStates: number
  /** The memory limit in bytes, for all threads together. */
  readonly memory: number
  /** The folder for checkpoints, if they are enabled. */
  readonly runFolder: RunFolder | undefined
}

/** The time in seconds, truncated to 32 bits. Only differences are meaningful. */
export const clock = (): number => Math.floor(Date.now() / 1000) | 0

/**
 * Inaccessible bytes after a table. Without them, Linux merges the tables of several searches into one mapping. If that
 * exceeds the machine's memory, `fork` fails, so no child process starts until the tables are garbage-collected.
 */
const GUARD_BYTES = 2 ** 16

/**
 * Reserves address space for `2 ** log2` cells, and retries with half as many if that fails. The space uses no physical
 * memory until it is written.
 */
const reserve = (log2: number): SharedArrayBuffer => {
  const bytes = 8 * (2 ** log2 + OVERFLOW_CELLS)
  try {
    return new SharedArrayBuffer(bytes, { maxByteLength: bytes + GUARD_BYTES })
  } catch (error) {
    if (!(error instanceof RangeError) || log2 <= 16) throw error
    return reserve(log2 - 1)
  }
}

/** The thresholds of a parallel search. Tests shrink them, so that small models are parallelised too. */
export interface Sizes {
  /**
   * The main thread searches alone until it has found this many states, so that small searches pay no overhead. If this
   * is 0, the search waits until all workers are ready.
   */
  readonly alone: number
  /**
   * Whether to choose a canonical counterexample, which does not depend on thread timing (`canonical-paths.ts`). This
   * applies only to violations that are found after the first `alone` states.
   */
  readonly canonical?: boolean
  /**
   * The largest search, in states, that may be repeated on one thread to get a deterministic counterexample. The
   * repetition is needed only if `canonical-paths.ts` cannot choose the counterexample.
   */
  readonly again: number
  /** The number of states per frontier page. Threads transfer whole pages. */
  readonly page: number
  /** The minimum number of pages in a transfer: a few pages are faster to expand than to send. */
  readonly transferSize: number
  /** The base-2 logarithm of the fingerprint table's initial capacity. */
  readonly log2: number
  /** The base-2 logarithm of the fingerprint table's maximum capacity. */
  readonly maxLog2: number
  /** The size of each thread's transfer buffer, in bytes. It uses no physical memory until it is written. */
  readonly transfer: number
  /**
   * Sets the pause between checkpoints, in seconds. Slow writes lengthen the pause: after a checkpoint that took `t`
   * seconds to write, it is `rest · (1 + t)`.
   */
  readonly rest: number
  /**
   * The number of states that a thread expands before it starts its kernel. Default: as in a single-threaded search.
   */
  readonly kernel?: number
  /**
   * How many states each thread explores to verify that it has the same model (`probe.ts`). Default: `PROBE_STATES`.
   */
  readonly probe?: number
  /** A resumed search audits this many of the checkpoint's first states, and some later ones. Default: `AUDITED`. */
  readonly audit?: number
}

/**
 * Allocates the shared memory of a search.
 *
 * @param threads - the maximum number of threads.
 */
export const createSharedMemory = (
  threads: number,
  sizes: Sizes,
  maxStates = Infinity,
  memory = Infinity,
  runFolder: RunFolder | undefined = undefined,
): SharedMemory => {
  const { log2, maxLog2, transfer } = sizes
  const words = new Int32Array(new SharedArrayBuffer(4 * (Word.threads + threads)))
  words[Word.level] = words[Word.members] = 1
  words[Word.log2] = log2
  words[Word.due] = clock()
  return {
    words,
    figures: new Float64Array(new SharedArrayBuffer(8 * FIGURES * threads)),
    room: new Float64Array(new SharedArrayBuffer(8)).fill(Infinity),
    decisions: new Int32Array(new SharedArrayBuffer(4 * MAX_DECISIONS)),
    transfers: Array.from({ length: threads }, () => new Uint8Array(new SharedArrayBuffer(transfer))),
    table: reserve(Math.max(log2, Math.min(maxLog2, Math.floor(Math.log2(memory / 8))))),
    sizes,
    maxStates,
    memory,
    runFolder,
  }
}

/** The bytes that the table of fingerprints takes. */
export const tableBytes = ({ words }: SharedMemory): number => 8 * 2 ** words[Word.log2]

/** Publishes a thread's counters. */
export const publish = (
  { figures }: SharedMemory,
  thread: number,
  progress: { readonly [figure in keyof typeof Figure]: number },
): void => {
  for (const [name, at] of Object.entries(Figure)) {
    figures[FIGURES * thread + at] = progress[name as keyof typeof Figure]
  }
}

/** The sum of a published counter over all threads, optionally excluding one. */
export const publishedTotal = ({ figures }: SharedMemory, figure: keyof typeof Figure, except = -1): number =>
  figures.reduce(
    (sum, value, at) => at % FIGURES === Figure[figure] && Math.floor(at / FIGURES) !== except ? sum + value : sum,
    0,
  )
