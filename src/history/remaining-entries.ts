/**
 * The operations that a search for a witness has yet to order, and those of them that may come next.
 *
 * @module
 */
import { partitionPoint } from "../model/values/lookup.ts"
import type { EntryTable } from "./entry-table.ts"

/**
 * The entries that are next in their threads, as a circular doubly linked list in response order. A removed node keeps
 * its links, so it can be restored (Knuth, *Dancing links*, 2000).
 */
export class RemainingEntries {
  /** The node before the first entry and after the last. */
  readonly sentinel: number
  /** By node: its successor. */
  readonly next: Int32Array
  /** By thread: the index of its next entry. */
  readonly done: Int32Array
  readonly #previous: Int32Array
  readonly #table: EntryTable
  readonly #parts: ReadonlyArray<unknown> | undefined
  readonly #expiry: number

  /** The parameters are as in `SearchOptions`. */
  constructor(table: EntryTable, parts: ReadonlyArray<unknown> | undefined, expiry: number) {
    const sentinel = this.sentinel = table.entries.length
    this.#table = table
    this.#parts = parts
    this.#expiry = expiry
    this.next = new Int32Array(sentinel + 1).fill(sentinel)
    this.#previous = this.next.slice()
    this.done = table.end.map((_, thread) => thread === 0 ? 0 : table.end[thread - 1])
    for (const entry of table.byReturn) {
      // Pending entries may be skipped, so a thread offers all up to its first completed one.
      if (entry <= table.nextCompleted[this.done[table.thread[entry]]]) this.#insert(entry, sentinel)
    }
  }

  /** Whether pending entries expire. */
  get expires(): boolean {
    return this.#expiry < Infinity
  }

  /** The remaining entry that returned first. */
  get due(): number {
    return this.next[this.sentinel]
  }

  /** The earliest response time of the remaining entries. An entry invoked after it cannot come next. */
  get limit(): number {
    return this.#table.returned[this.next[this.sentinel]]
  }

  /** Whether an entry has been neither taken nor skipped. */
  has(entry: number): boolean {
    return entry >= this.done[this.#table.thread[entry]]
  }

  /** Whether neither real time nor a predecessor in another thread keeps an entry from coming next. */
  isReady(entry: number, limit: number): boolean {
    const { invoked, predecessors } = this.#table
    if (invoked[entry] > limit) return false
    if (predecessors.size === 0) return true
    return predecessors.get(entry)?.every((earlier) => !this.has(earlier)) ?? true
  }

  /** The completed entries that are ready. */
  ready(): ReadonlyArray<number> {
    const { earliestObserver, entries, rank } = this.#table
    const { limit, next, sentinel } = this
    const stubborn = this.#stubborn(limit)
    const found: Array<number> = []
    for (let entry = this.due; entry !== sentinel && earliestObserver[rank[entry]] <= limit; entry = next[entry]) {
      if (!this.isReady(entry, limit) || stubborn?.has(this.#parts?.[entry]) === false) continue
      if (entries[entry].answer !== undefined) found.push(entry)
    }
    return found
  }

  /** The first entry worth trying, starting at `from` in response order; or the sentinel. */
  candidate(from: number): number {
    const { completed, earliest, earliestObserver, rank } = this.#table
    const { expires, limit, next, sentinel } = this
    const stubborn = this.#stubborn(limit)
    for (let entry = from; entry !== sentinel; entry = next[entry]) {
      // A scan of the later threads and of the expired entries would take time in proportion to the history.
      if (
        expires && (rank[entry] < completed ? earliestObserver[rank[entry]] > limit : this.#isExpired(entry, limit))
      ) {
        entry = this.#firstUnexpired(limit)
        if (entry === sentinel) break
      }
      if (earliest[rank[entry]] > limit) break
      if (stubborn?.has(this.#parts?.[entry]) === false) continue
      if (this.isReady(entry, limit) && !this.#hasTwin(entry, limit)) return entry
    }
    return sentinel
  }

  /** Removes an entry, and the pending ones before it in its thread. */
  take(pick: number): void {
    const { entries, rank, thread } = this.#table
    for (let entry = this.done[thread[pick]]; entry <= pick; entry++) this.#remove(entry)
    this.done[thread[pick]] = pick + 1
    if (entries[pick].answer === undefined) return
    for (let entry = pick + 1; entry <= this.#lastOffered(pick); entry++) {
      let place = this.next[this.#previous[pick]]
      while (rank[place] < rank[entry]) place = this.next[place]
      this.#insert(entry, place)
    }
  }

  /** Undoes the last {@link take}, given the entry that was next in its thread before. */
  putBack(pick: number, done: number): void {
    const { entries, thread } = this.#table
    if (entries[pick].answer !== undefined) {
      for (let entry = this.#lastOffered(pick); entry > pick; entry--) this.#remove(entry)
    }
    this.done[thread[pick]] = done
    for (let entry = pick; entry >= done; entry--) this.#restore(entry)
  }

  #isExpired(entry: number, limit: number): boolean {
    const { completed, invoked, rank } = this.#table
    return rank[entry] >= completed && invoked[entry] + this.#expiry < limit
  }

  /** The first remaining pending entry that has not expired, or the sentinel. */
  #firstUnexpired(limit: number): number {
    const { byReturn, completed } = this.#table
    let rank = completed +
      partitionPoint(byReturn.length - completed, (at) => this.#isExpired(byReturn[completed + at], limit))
    while (rank < byReturn.length && !this.has(byReturn[rank])) rank++
    return rank < byReturn.length ? byReturn[rank] : this.sentinel
  }

  /**
   * The partitions of a stubborn set (Valmari 1990): that of the entry which is due, and those of whatever blocks an entry
   * on one of them. In any witness, the first entry on these partitions can be moved to the front.
   */
  #stubborn(limit: number): ReadonlySet<unknown> | undefined {
    const parts = this.#parts
    if (parts === undefined) return undefined
    const { earliest, end, invoked, predecessors, rank, thread } = this.#table
    const stubborn = new Set([parts[this.due]])
    for (const part of stubborn) {
      for (let head = this.due; head < parts.length && earliest[rank[head]] <= limit; head = this.next[head]) {
        for (let entry = head; entry < end[thread[head]] && invoked[entry] <= limit; entry++) {
          if (parts[entry] !== part) continue
          stubborn.add(parts[head])
          for (const earlier of predecessors.get(head) ?? []) stubborn.add(parts[earlier])
          break
        }
      }
    }
    return stubborn
  }

  /** Whether an equal entry that returned earlier is ready. The two can be swapped in any witness. */
  #hasTwin(entry: number, limit: number): boolean {
    const { rank, thread, twin: twinOf } = this.#table
    const first = rank[this.due]
    for (let twin = twinOf[entry]; twin >= 0; twin = twinOf[twin]) {
      // The entries that returned before the one that is due are no candidates.
      if (rank[twin] < first || this.#isExpired(twin, limit)) return false
      if (this.done[thread[twin]] === twin && this.isReady(twin, limit)) return true
    }
    return false
  }

  /** The last entry of its thread that becomes available once the completed entry `pick` is taken. */
  #lastOffered(pick: number): number {
    const { end, nextCompleted, thread } = this.#table
    return pick + 1 < end[thread[pick]] ? nextCompleted[pick + 1] : pick
  }

  #insert(entry: number, before: number): void {
    const previous = this.#previous[before]
    this.next[entry] = before
    this.#previous[entry] = previous
    this.#restore(entry)
  }

  #remove(entry: number): void {
    const next = this.next[entry]
    const previous = this.#previous[entry]
    this.next[previous] = next
    this.#previous[next] = previous
  }

  /** Relinks the most recently removed entry. */
  #restore(entry: number): void {
    this.next[this.#previous[entry]] = entry
    this.#previous[this.next[entry]] = entry
  }
}
