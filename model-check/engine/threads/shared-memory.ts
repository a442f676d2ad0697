/**
 * The shared memory of a parallel search. It contains no values, because each thread numbers them differently.
 *
 * @module
 */
import type { Place } from "./checkpoint.ts"

/** The words that say where the search stands, by their places. */
export const Word = {
  /** The number of the level, and how many states were known when it began. */
  level: 0,
  before: 1,
  /** The threads that search, and those of them that have nothing to expand. */
  members: 2,
  resting: 3,
  /** Whether a counterexample was found, and why the search is over: one of {@link ENDINGS}. */
  violated: 4,
  over: 5,
  /** The states that are known. */
  distinct: 6,
  /** The places in the table that are taken or about to be, and how many there are, as a power of two. */
  taken: 7,
  log2: 8,
  /** The threads that look something up, and whether all have to wait since the table grows. */
  inside: 9,
  growing: 10,
  /** The threads that have been let in later, one bit for each. */
  helpers: 11,
  /** The last checkpoint that all write, and the time from which there may be another one: see {@link clock}. */
  checkpoint: 12,
  due: 13,
  /** Why the search is to be suspended: the position in `SUSPENSIONS` plus 1, or 0. */
  suspension: 14,
  /** From here on, how each thread stands. */
  threads: 16,
} as const

/** Why a search by several threads is over; it is not where this is nothing. */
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

/** What each thread tells of itself, in this order. */
export const Figure = { distinct: 0, generated: 1, queue: 2, userCalls: 3, memoryBytes: 4 } as const
const FIGURES = 5

/** There are at most so many threads: each has a bit in a word. */
export const MOST_THREADS = 32

/** Under so many keys there may be lists of symmetric names. */
const DECISIONS = 2 ** 12

/** What finds no place at the end of the table lies behind it. */
export const BEHIND = 2 ** 12

/** What is shared; it can be sent to other threads. */
export interface SharedMemory {
  readonly words: Int32Array<SharedArrayBuffer>
  readonly figures: Float64Array<SharedArrayBuffer>
  /** One number: the bytes by which other searches in this process let the table grow. */
  readonly room: Float64Array<SharedArrayBuffer>
  /** What is decided about symmetric names. */
  readonly decisions: Int32Array<SharedArrayBuffer>
  /** Per thread: the states that it is given. */
  readonly transfers: ReadonlyArray<Uint8Array<SharedArrayBuffer>>
  /** For the table of fingerprints: room for the largest one that there may be. (An array of so many bytes arrives as a shorter one.) */
  readonly table: SharedArrayBuffer
  readonly sizes: Sizes
  /** The most states that may be found, and the bytes that all threads together may hold. */
  readonly maxStates: number
  readonly memory: number
  /** Where the search is kept, if it is. */
  readonly place: Place | undefined
}

/** The time in seconds, as a word can hold it: only differences have a meaning. */
export const clock = (): number => Math.floor(Date.now() / 1000) | 0

/** Memory that is reserved takes none of the machine's until it is written to. Where even that is refused, there is less of it. */
const reserve = (log2: number): SharedArrayBuffer => {
  try {
    return new SharedArrayBuffer(8 * (2 ** log2 + BEHIND))
  } catch (error) {
    if (!(error instanceof RangeError) || log2 <= 16) throw error
    return reserve(log2 - 1)
  }
}

/** When threads share, and how much. Tests make all of this so small that models with few states are shared too. */
export interface Sizes {
  /**
   * The states that one thread finds before others join it, so that a short search is as fast as ever. Where this is 0, the search begins when all have come.
   */
  readonly alone: number
  /** Whether a violation after the first `alone` states gets a canonical counterexample, where there is one. */
  readonly canonical?: boolean
  /** Otherwise, up to this many states, one thread looks again for a counterexample that several have found. */
  readonly again: number
  /** The states on a page of a frontier: a thread gives whole pages away. */
  readonly page: number
  /** The fewest pages that it gives away: to expand a few takes less time than to send them. */
  readonly gift: number
  /** The places of the table at first, and the most that it can have, as powers of two. */
  readonly log2: number
  readonly most: number
  /** The bytes in which a thread is given states. They take no memory until they are used. */
  readonly transfer: number
  /** How much more time there is between two checkpoints than the last one has taken; and so many seconds at least. */
  readonly rest: number
  /** The states that a thread expands before its kernel begins; as many as one that is alone, unless given. */
  readonly kernel?: number
  /** The states of a probe, and the first states of an audit; see there for the defaults. */
  readonly probe?: number
  readonly audit?: number
}

/**
 * Makes the memory for a search.
 *
 * @param threads - the most that will search.
 */
export const share = (
  threads: number,
  sizes: Sizes,
  maxStates = Infinity,
  memory = Infinity,
  place: Place | undefined = undefined,
): SharedMemory => {
  const { log2, most, transfer } = sizes
  const words = new Int32Array(new SharedArrayBuffer(4 * (Word.threads + threads)))
  words[Word.level] = words[Word.members] = 1
  words[Word.log2] = log2
  words[Word.due] = clock()
  return {
    words,
    figures: new Float64Array(new SharedArrayBuffer(8 * FIGURES * threads)),
    room: new Float64Array(new SharedArrayBuffer(8)).fill(Infinity),
    decisions: new Int32Array(new SharedArrayBuffer(4 * DECISIONS)),
    transfers: Array.from({ length: threads }, () => new Uint8Array(new SharedArrayBuffer(transfer))),
    table: reserve(Math.max(log2, Math.min(most, Math.floor(Math.log2(memory / 8))))),
    sizes,
    maxStates,
    memory,
    place,
  }
}

/** The bytes that the table of fingerprints takes. */
export const tableBytes = ({ words }: SharedMemory): number => 8 * 2 ** (words[Word.log2] as number)

/** Tells how a thread stands. */
export const tell = (
  { figures }: SharedMemory,
  thread: number,
  progress: { readonly [figure in keyof typeof Figure]: number },
): void => {
  for (const [name, at] of Object.entries(Figure)) {
    figures[FIGURES * thread + at] = progress[name as keyof typeof Figure]
  }
}

/** The sum of what all threads, or all but one, have told. */
export const told = ({ figures }: SharedMemory, figure: keyof typeof Figure, but = -1): number =>
  figures.reduce(
    (sum, value, at) => at % FIGURES === Figure[figure] && Math.floor(at / FIGURES) !== but ? sum + value : sum,
    0,
  )
