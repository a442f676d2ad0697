/**
 * The order that results imply when they name *versions*: the updates that they have seen.
 *
 * A *block* is a blind write, or the initial state, with all operations on its partition up to the next blind write.
 * Within its block, each operation has an interval of *ranks*: the k-th update has 2k, and a query after it has 2k + 1.
 * An order explains all results if it keeps each block together, starts each partition with its initial block, and has
 * an operation before another of its block whenever all its ranks are lower.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"

/** A blind write or the initial state, and the operations that follow it. */
export interface VersionBlock {
  /** Its index in {@link Versions.blocks}. */
  readonly number: number
  /** The initial block of its partition; undefined if it is that block. */
  readonly initial: VersionBlock | undefined
  /** Its blind write, which is its first member. */
  readonly write: number | undefined
  readonly members: Array<number>
}

/** Entries whose results conflict. */
export interface Wrong {
  readonly wrong: ReadonlyArray<number>
  /** Those that show the place of the conflict, but may not suffice for it. */
  readonly leads?: ReadonlyArray<number>
  /** Whether they are few, and certainly conflict without any other result. */
  readonly isComplete?: true
  /** If it is known: the entries that can affect whether some of them conflict. */
  readonly among?: ReadonlyArray<number>
}

/**
 * What to do if several updates could explain a result. If only times order the entries, the `earliest` is as good as any.
 * Under program order it is a `guess`, which can only confirm. A `relaxed` reading chooses none, and can only refute.
 */
export type Reading = "earliest" | "guess" | "relaxed"

/** The blocks and ranks of some entries. An entry without a block is left out of the order. */
export class Versions {
  readonly entries: ReadonlyArray<Entry>
  readonly reading: Reading
  readonly blocks: Array<VersionBlock> = []
  /** Whether another choice of updates might be ordered although this one cannot. */
  isGuessed = false
  /** Whether a rank depends on other results than those that {@link withEvidence} adds. */
  needsOtherResults = false

  // By entry.
  readonly blockOf: Array<VersionBlock | undefined>
  readonly low: Float64Array
  readonly high: Float64Array
  /** The entry whose result gives it its ranks, or -1 if its own does. */
  readonly #shownBy: Int32Array

  constructor(entries: ReadonlyArray<Entry>, reading: Reading) {
    this.entries = entries
    this.reading = reading
    this.blockOf = Array<VersionBlock | undefined>(entries.length).fill(undefined)
    this.low = new Float64Array(entries.length)
    this.high = new Float64Array(entries.length)
    this.#shownBy = new Int32Array(entries.length).fill(-1)
  }

  /** Starts a partition. */
  initialBlock(): VersionBlock {
    return this.#added(undefined, undefined)
  }

  /** The block of a blind write. One without a result needs a query that has seen it. */
  writeBlock(initial: VersionBlock, write: number, shownBy = -1): VersionBlock {
    const known = this.blockOf[write]
    if (known !== undefined) return known
    const block = this.#added(initial, write)
    this.place(write, block, 0, 0, this.entries[write].answer === undefined ? shownBy : -1)
    return block
  }

  place(entry: number, block: VersionBlock, low: number, high = low, shownBy = -1): void {
    block.members.push(entry)
    this.blockOf[entry] = block
    this.low[entry] = low
    this.high[entry] = high
    this.#shownBy[entry] = shownBy
  }

  /** Adds the results that give some entries their ranks, so that a conflict needs no other result. */
  withEvidence(entries: ReadonlyArray<number>): ReadonlyArray<number> {
    const all = new Set(entries)
    // Iteration includes the elements that it adds, which may need evidence too.
    for (const entry of all) if (this.#shownBy[entry] >= 0) all.add(this.#shownBy[entry])
    return [...all]
  }

  /** The members of a block, by their highest ranks. The predecessors of each member are a prefix of that list. */
  byHighRank({ members }: VersionBlock): ReadonlyArray<number> {
    // The difference of two infinite ranks is NaN.
    return members.length < 2 ? members : members.toSorted((one, other) => this.high[one] - this.high[other] || 0)
  }

  #added(initial: VersionBlock | undefined, write: number | undefined): VersionBlock {
    const block = { number: this.blocks.length, initial, write, members: [] }
    this.blocks.push(block)
    return block
  }
}

/**
 * Places the entries of one partition.
 *
 * @returns whether their results name versions, or a conflict that rules out every order.
 */
export type Placing = (versions: Versions, own: ReadonlyArray<number>) => boolean | Wrong
