/**
 * The operations of one search for a witness, as tables that stay the same while it runs.
 *
 * @module
 */
import { concatenated } from "../model/values/lookup.ts"
import { RegisterTransitions } from "./register-transitions.ts"
import type { Recorded, Transitions } from "./transitions.ts"

/** An operation to linearize. Without a result, it may or may not have taken effect, with any result. */
export interface Entry extends Recorded {
  /** The earliest time at which it can take effect. Only the order of times matters. */
  readonly invoked: number
  /**
   * The latest time at which it can take effect, if it has a result. It precedes every operation invoked after that.
   */
  readonly returned: number
  /** Entries of other threads that precede it, although the times do not say so. Each has a result. */
  readonly after?: ReadonlyArray<Entry> | undefined
}

/** The {@link Entry.after} of the entries that have one, with indices for entries. */
export const predecessorsIn = (entries: ReadonlyArray<Entry>): ReadonlyMap<number, ReadonlyArray<number>> => {
  const predecessors = new Map<number, ReadonlyArray<number>>()
  if (entries.every(({ after }) => after === undefined)) return predecessors
  const indices = new Map(entries.map((entry, index) => [entry, index]))
  entries.forEach(({ after }, index) => {
    if (after !== undefined) predecessors.set(index, after.map((entry) => indices.get(entry)!))
  })
  return predecessors
}

/** Entries are numbered thread by thread. The *rank* of one is its position in response order. */
export class EntryTable {
  readonly entries: ReadonlyArray<Entry>
  readonly byInvocation: ReadonlyArray<number>
  /** The pending entries come last, in invocation order. */
  readonly byReturn: ReadonlyArray<number>
  /** The number of entries with a result. */
  readonly completed: number
  /** By thread: the index after its last entry. */
  readonly end: Int32Array

  // By entry.
  readonly thread: Int32Array
  readonly invoked: Float64Array
  readonly returned: Float64Array
  readonly rank: Int32Array
  readonly kind: Int32Array
  /** The first completed entry at or after it in its thread, or else the thread's last entry. */
  readonly nextCompleted: Int32Array
  /** The previous entry of the same kind in response order, if the two are interchangeable when both are ready; else -1. */
  readonly twin: Int32Array
  readonly predecessors: ReadonlyMap<number, ReadonlyArray<number>>

  /** By rank: the earliest invocation time among the entries of that rank or higher. */
  readonly earliest: Float64Array
  /**
   * The same without the pending updates. They come last in response order and stay ready, so a scan that cannot use them
   * would otherwise never stop early.
   */
  readonly earliestObserver: Float64Array

  constructor(transitions: Transitions | RegisterTransitions, threads: ReadonlyArray<ReadonlyArray<Entry>>) {
    const entries = this.entries = concatenated(threads)
    const count = entries.length
    this.completed = entries.reduce((sum, { answer }) => sum + Number(answer !== undefined), 0)
    this.end = new Int32Array(threads.length)
    this.thread = new Int32Array(count)
    this.invoked = new Float64Array(count)
    this.returned = new Float64Array(count + 1).fill(Infinity)
    this.rank = new Int32Array(count + 1).fill(count)
    this.kind = transitions instanceof RegisterTransitions
      ? transitions.kinds
      : new Int32Array(entries.map((entry) => transitions.kindOf(entry)))
    this.nextCompleted = new Int32Array(count)
    this.twin = new Int32Array(count)
    this.predecessors = predecessorsIn(entries)
    this.earliest = new Float64Array(count + 1).fill(Infinity)
    this.earliestObserver = this.earliest.slice()

    const isFree = this.#indexThreads(threads)
    // Unlike that of a typed array, this sort merges runs that are already in order, as the threads are.
    this.byInvocation = entries.map((_, entry) => entry)
      .toSorted((one, other) => this.invoked[one] - this.invoked[other] || one - other)
    // The difference of two infinite times is NaN.
    this.byReturn = this.byInvocation.toSorted((one, other) => this.returned[one] - this.returned[other] || 0)
    this.#indexResponses(transitions, isFree)
  }

  /** Fills the tables by thread and entry. Returns whether each entry is *free*: real time implies all its successors. */
  #indexThreads(threads: ReadonlyArray<ReadonlyArray<Entry>>): Uint8Array {
    const isFree = new Uint8Array(this.entries.length)
    let end = 0
    for (let thread = 0; thread < threads.length; thread++) {
      const { length } = threads[thread]
      this.end[thread] = end += length
      let completed = end - 1
      let laterInvoked = Infinity
      for (let entry = end - 1; entry >= end - length; entry--) {
        const { answer, invoked, returned } = this.entries[entry]
        if (answer !== undefined) {
          completed = entry
          this.returned[entry] = returned
        }
        this.thread[entry] = thread
        this.nextCompleted[entry] = completed
        this.invoked[entry] = invoked
        isFree[entry] = entry === end - 1 || laterInvoked > this.returned[entry] ? 1 : 0
        laterInvoked = Math.min(laterInvoked, invoked)
      }
    }
    for (const earlier of this.predecessors.values()) for (const entry of earlier) isFree[entry] = 0
    return isFree
  }

  /** Fills the tables that follow response order. */
  #indexResponses(transitions: Transitions | RegisterTransitions, isFree: Uint8Array): void {
    const { byReturn, earliest, earliestObserver, invoked, kind } = this
    const lastOfKind = new Map<number, number>()
    for (let rank = 0; rank < byReturn.length; rank++) {
      const entry = byReturn[rank]
      this.rank[entry] = rank
      // Letting the twin go first delays this entry, and so a successor that real time would allow earlier.
      this.twin[entry] = isFree[entry] === 1 ? lastOfKind.get(kind[entry]) ?? -1 : -1
      lastOfKind.set(kind[entry], entry)
    }
    for (let rank = byReturn.length - 1; rank >= 0; rank--) {
      const entry = byReturn[rank]
      const observes = this.entries[entry].answer !== undefined || transitions.isQuery(kind[entry])
      earliest[rank] = Math.min(earliest[rank + 1], invoked[entry])
      earliestObserver[rank] = Math.min(earliestObserver[rank + 1], observes ? invoked[entry] : Infinity)
    }
  }
}
