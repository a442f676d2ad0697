/**
 * A fast search for one linearization of several registers, where each read identifies its write.
 *
 * A write *holds* its register until all its reads have taken effect, so the set of linearized operations determines
 * the state. Reads, and writes that are never read, take effect as soon as they can. The only choice is which write
 * holds a register next, and most wrong choices show immediately, as a deadlock. The problem is still NP-complete
 * (Gibbons and Korach, *Testing shared memories*, 1997), so the search may give up, and never refutes a history.
 *
 * @module
 */
import { type Entry, predecessorsIn } from "../../../../src/history/entry-table.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { INITIAL_WRITE, readsFrom } from "./reads-from.ts"

/** The search gives up after this many dead ends without progress. */
const MAX_DEAD_ENDS = 20_000

interface Register {
  /** The reads of the current value that have not taken effect. */
  readonly readers: Set<Access>
}

/** A read or a write. */
interface Access {
  readonly entry: number
  invoked: number
  returned: number
  readonly register: Register
  readonly isWrite: boolean
  /** Its predecessors in program order, and the write that it read. */
  readonly after: Array<Access>
  readonly reads: Array<Access>
  isDone: boolean
}

/** The operations that must take effect, in the order of return; `undefined` unless each read identifies its write. */
const accessesOf = (
  object: SequentialObject<any, any, any>,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
): ReadonlyArray<Access> | undefined => {
  const entries = threads.flat()
  const accesses = Array<Access>(entries.length)
  for (const own of Map.groupBy(entries.keys(), (entry) => object.part?.(entries[entry].operation)).values()) {
    const sources = readsFrom(object, own.map((entry) => entries[entry]))
    if (sources === undefined || "wrong" in sources) return undefined
    const register: Register = { readers: new Set() }
    for (const entry of own) {
      const { invoked, operation, returned } = entries[entry]
      const isWrite = object.isQuery?.(operation) !== true
      accesses[entry] = { entry, invoked, returned, register, isWrite, after: [], reads: [], isDone: false }
    }
    for (const [index, source] of sources) {
      const read = accesses[own[index]]
      if (source === INITIAL_WRITE) register.readers.add(read)
      else {
        read.after.push(accesses[own[source]])
        accesses[own[source]].reads.push(read)
      }
    }
  }
  const isNeeded = ({ entry, reads }: Access): boolean => entries[entry].answer !== undefined || reads.length > 0
  let start = 0
  for (const { length } of threads) {
    const own = accesses.slice(start, start += length).filter(isNeeded)
    for (const [at, access] of own.entries()) {
      if (at > 0) access.after.push(own[at - 1])
      // A read that may be arbitrarily stale would otherwise keep the frontier from moving.
      for (const { invoked } of access.after) access.invoked = Math.max(access.invoked, invoked)
    }
  }
  for (const [later, all] of predecessorsIn(entries)) for (const one of all) accesses[later].after.push(accesses[one])
  // A write is due when its first read is, even if it timed out.
  for (const write of accesses) for (const read of write.reads) write.returned = Math.min(write.returned, read.returned)
  return accesses.filter(isNeeded).toSorted((one, other) =>
    one.returned - other.returned || one.invoked - other.invoked
  )
}

const isEnabled = ({ after, isWrite, register }: Access): boolean =>
  (!isWrite || register.readers.size === 0) && after.every(({ isDone }) => isDone)

/** A prefix of a linearization, which can be extended and undone. */
class Schedule {
  readonly order: Array<Access> = []
  /** The index of the first access that has not taken effect. */
  due = 0
  readonly #accesses: ReadonlyArray<Access>
  /** The earliest invocation from each access on. */
  readonly #earliest: Array<number>

  constructor(accesses: ReadonlyArray<Access>) {
    this.#accesses = accesses
    const earliest = this.#earliest = accesses.map(({ invoked }) => invoked)
    for (let at = earliest.length - 2; at >= 0; at--) earliest[at] = Math.min(earliest[at], earliest[at + 1])
  }

  /** Identifies the set of linearized accesses by the minimal ones outside it. */
  get key(): string {
    return this.#frontier().filter(({ after }) => after.every(({ isDone }) => isDone)).map(({ entry }) => entry).join()
  }

  take(access: Access): void {
    this.order.push(access)
    access.isDone = true
    access.register.readers.delete(access)
    for (const read of access.reads) access.register.readers.add(read)
    while (this.#accesses[this.due]?.isDone) this.due++
  }

  /** Returns to an earlier prefix. */
  undo({ due, length }: { readonly due: number; readonly length: number }): void {
    for (const access of this.order.splice(length).toReversed()) {
      access.isDone = false
      // A write takes effect only when its register has no readers left.
      if (access.isWrite) access.register.readers.clear()
      else access.register.readers.add(access)
    }
    this.due = due
  }

  /** Takes all accesses that hold no register, since they disable nothing. */
  propagate(): void {
    for (let length = -1; length < this.order.length;) {
      length = this.order.length
      for (const access of this.#frontier()) if (access.reads.length === 0 && isEnabled(access)) this.take(access)
    }
  }

  /** The writes to try, from last to first. Those that release their register sooner are tried first. */
  choices(): Array<Access> {
    const next = this.#frontier()
    const writes = Map.groupBy(next.filter(({ isWrite }) => isWrite), ({ register }) => register)
    const found: Array<readonly [Access, number]> = []
    for (const write of next.filter(isEnabled)) {
      // No other write of its register can come first.
      if (write.returned === this.#accesses[this.due].returned && writes.get(write.register)!.length === 1) {
        return [write]
      }
      const awaited = this.#awaitedBy(write)
      if (awaited === undefined) continue
      // It releases its register without a further choice.
      if (awaited.values().every(({ reads }) => reads.length === 0)) return [write]
      found.push([write, awaited.size])
    }
    return found.toSorted((one, other) => other[1] - one[1]).map(([write]) => write)
  }

  /** The accesses that real time allows next. */
  #frontier(): ReadonlyArray<Access> {
    const [accesses, found] = [this.#accesses, Array<Access>()]
    for (let at = this.due; at < accesses.length && this.#earliest[at] <= accesses[this.due].returned; at++) {
      if (!accesses[at].isDone && accesses[at].invoked <= accesses[this.due].returned) found.push(accesses[at])
    }
    return found
  }

  /** The accesses that the reads of a write wait for; `undefined` if one needs the register, which is a deadlock. */
  #awaitedBy(write: Access): ReadonlySet<Access> | undefined {
    const awaited = new Set(write.reads)
    const add = (access: Access): void => {
      if (!access.isDone && access !== write) awaited.add(access)
    }
    let at = this.due
    for (const { after, invoked, isWrite, register } of awaited) {
      if (isWrite && register === write.register) return undefined
      after.forEach(add)
      if (isWrite) register.readers.forEach(add)
      while (at < this.#accesses.length && this.#accesses[at].returned < invoked) add(this.#accesses[at++])
    }
    return awaited
  }
}

/**
 * Looks for a linearization that respects program order across partitions.
 *
 * @param threads - an entry without a result takes effect at its place in its thread, or never.
 * @returns indices into the concatenated threads, or `undefined`, which proves nothing.
 */
export const linearizeJointly = (
  object: SequentialObject<any, any, any>,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  hasTime: () => boolean = () => true,
): ReadonlyArray<number> | undefined => {
  const accesses = accessesOf(object, threads)
  if (accesses === undefined) return undefined
  const schedule = new Schedule(accesses)
  const { order } = schedule
  const stack: Array<{ readonly length: number; readonly due: number; readonly writes: Array<Access> }> = []
  const deadEnds = new Set<string>()
  let longest = 0
  for (schedule.propagate(); schedule.due < accesses.length; schedule.propagate()) {
    // Progress renews the budget, so that a long history may have many small dead ends.
    if (order.length > longest) deadEnds.clear()
    longest = Math.max(longest, order.length)
    if (deadEnds.size > MAX_DEAD_ENDS || !hasTime()) return undefined
    if (deadEnds.size === 0 || !deadEnds.has(schedule.key)) {
      stack.push({ length: order.length, due: schedule.due, writes: schedule.choices() })
    }
    for (;; stack.pop()) {
      const choice = stack.at(-1)
      if (choice === undefined) return undefined
      schedule.undo(choice)
      if (choice.writes.length > 0) break
      deadEnds.add(schedule.key)
    }
    schedule.take(stack.at(-1)!.writes.pop()!)
  }
  return order.map(({ entry }) => entry)
}
