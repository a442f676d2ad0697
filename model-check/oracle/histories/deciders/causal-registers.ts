/**
 * Fast causal-consistency checking for registers, after Bouajjani, Enea, Guerraoui and Hamza, *On verifying causal
 * consistency* (POPL 2017).
 *
 * If each read identifies its write, ordering constraints follow. The writes that reached a process's replica before it
 * wrote must reach every replica before that write. And a write that had reached a reader's replica, but was not the
 * one read, must precede the one read there. These rules are applied to a fixed point; the history is consistent unless
 * some write must precede itself.
 *
 * A process's writes reach all replicas in order, so the predecessors of a write form a vector clock.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { INITIAL_WRITE, readsFrom } from "./reads-from.ts"
import type { ZoneVerdict } from "./zones.ts"

interface Write {
  readonly process: number
  /** Its index among the writes of its process. */
  readonly rank: number
  /** The vector clock of the writes that precede it at its own replica, and therefore at every replica. */
  readonly before: Int32Array
  /** The same at the replica that is being saturated. It is `before` itself, unless it exceeds that. */
  local: Int32Array
  /** The last pass over that replica in which `local` advanced. */
  changedIn: number
}

/** A write, or a read of the write `seen` (`undefined` for the initial value). */
interface Step {
  readonly entry: number
  readonly write: Write | undefined
  readonly seen: Write | undefined
  /** All writes to the same register, by process. */
  readonly others: ReadonlyArray<ReadonlyArray<Write>>
}

/** Finds, by binary search, the last of one process's writes that has reached a replica. */
const lastReceived = (writes: ReadonlyArray<Write>, reached: Int32Array): Write | undefined => {
  // The callback of `partitionPoint` would slow the whole check by a tenth.
  let [low, high] = [0, writes.length]
  while (low < high) {
    const middle = (low + high) >> 1
    const { process, rank } = writes[middle]
    if (rank < reached[process]) low = middle + 1
    else high = middle
  }
  return writes[low - 1]
}

/**
 * Derives ordering constraints from one process's reads, and adds them to the vector clocks of its writes.
 *
 * @param writes - the writes of each process.
 * @returns whether any of those clocks advanced. If the constraints are unsatisfiable: the write that must precede itself,
 *   or the read of the initial value that follows a write.
 */
const saturateReplica = (
  process: number,
  steps: ReadonlyArray<Step>,
  writes: ReadonlyArray<ReadonlyArray<Write>>,
  hasTime: () => boolean,
): boolean | Write | Step => {
  for (const own of writes) {
    for (const write of own) {
      write.local = write.before
      write.changedIn = 0
    }
  }
  let [pass, lastChange] = [0, 0]
  /** Adds a write and its predecessors to a vector clock. */
  const add = (vector: Int32Array, write: Write): void => {
    const clock = write.local
    for (let of = 0; of < vector.length; of++) vector[of] = Math.max(vector[of], clock[of])
    vector[write.process] = Math.max(vector[write.process], write.rank + 1)
  }
  let hasAdvanced = false
  while (hasTime()) {
    const reached = new Int32Array(writes.length)
    pass++
    const addEdge = (write: Write, earlier: Write): void => {
      const known = write.local
      const wanted = earlier.local
      let of = 0
      while (of < known.length && wanted[of] <= known[of]) of++
      if (of === known.length && earlier.rank < known[earlier.process]) return
      write.changedIn = lastChange = pass
      // What precedes an own write here precedes it everywhere. For the writes of others it holds only at this replica.
      if (write.process === process) hasAdvanced = true
      else if (known === write.before) write.local = known.slice()
      add(write.local, earlier)
    }
    for (const step of steps) {
      const { others, seen, write } = step
      if (write !== undefined) {
        for (const [of, own] of writes.entries()) {
          const last = own[reached[of] - 1]
          if (last !== undefined) addEdge(write, last)
        }
        add(reached, write)
      } else {
        if (seen !== undefined) add(reached, seen)
        for (const writes of others) {
          const last = lastReceived(writes, reached)
          if (last === undefined || last === seen) continue
          // A read of the initial value cannot follow any write to its register.
          if (seen === undefined) return step
          addEdge(seen, last)
        }
      }
    }
    if (lastChange < pass) return hasAdvanced
    while (lastChange === pass && hasTime()) {
      const previous = pass++
      // Ranks approximate the causal order, so one pass carries a change along a whole chain of writes.
      for (let rank = 0, ranks = reached.reduce((max, count) => Math.max(max, count), 0); rank < ranks; rank++) {
        for (let process = 0; process < reached.length; process++) {
          if (rank >= reached[process]) continue
          const write = writes[process]?.[rank]
          for (let of = 0; of < writes.length; of++) {
            const last = write.local[of] === 0 ? undefined : writes[of][write.local[of] - 1]
            if (last !== undefined && last.changedIn >= previous) addEdge(write, last)
          }
          // The write precedes itself.
          if (write.local[process] > rank) return write
        }
      }
    }
  }
  return false
}

/** Sorts all operations topologically, in causal order. */
const causalOrder = (steps: ReadonlyArray<ReadonlyArray<Step>>): ReadonlyArray<number> => {
  const order: Array<number> = []
  const next = steps.map(() => 0)
  const made = new Int32Array(steps.length)
  const has = ({ process, rank }: Write): boolean => rank < made[process]
  for (let length = -1; length < order.length;) {
    length = order.length
    for (const [process, own] of steps.entries()) {
      for (let step = own[next[process]]; step !== undefined; step = own[next[process]]) {
        const { entry, seen, write } = step
        if (seen !== undefined && !has(seen)) break
        if (write?.before.some((count, of) => count > made[of]) === true) break
        if (write !== undefined) made[process]++
        order.push(entry)
        next[process]++
      }
    }
  }
  return order
}

/**
 * Checks causal consistency without a search. It applies if every operation either overwrites its part of the object or
 * is read-only, and each result identifies the write that it saw.
 *
 * @param threads - the operations of each process. Writes without a result may or may not have taken effect.
 * @param hasTime - whether to continue; this check is slower than the other fast paths.
 * @returns `undefined` if it does not apply, or time runs out.
 * @throws KeepsState
 */
export const checkCausalRegisters = (
  object: SequentialObject<any, any, any>,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  hasTime: () => boolean = () => true,
): ZoneVerdict | undefined => {
  const entries = threads.flat()
  const sources = readsFrom(object, entries)
  if (sources === undefined || "wrong" in sources) return sources
  const seen = new Set(sources.values())
  const writes = threads.map((): Array<Write> => [])
  const writeByEntry = new Map<number, Write>()
  const parts = new Map<string | undefined, ReadonlyArray<Array<Write>>>()
  const partOf = ({ operation }: Entry): ReadonlyArray<Array<Write>> =>
    parts.getOrInsertComputed(object.part?.(operation), () => threads.map(() => []))
  let entry = 0
  for (const [process, thread] of threads.entries()) {
    for (const recorded of thread) {
      const number = entry++
      // A pending write that no read observed can be omitted.
      if (sources.has(number) || (recorded.answer === undefined && !seen.has(number))) continue
      const own = writes[process]
      const before = new Int32Array(threads.length)
      const write = { process, rank: own.length, before, local: before, changedIn: 0 }
      write.before[process] = own.length
      own.push(write)
      partOf(recorded)[process]?.push(write)
      writeByEntry.set(number, write)
    }
  }
  entry = 0
  const steps = threads.map((thread) =>
    thread.flatMap((recorded): ReadonlyArray<Step> => {
      const number = entry++
      const source = sources.get(number)
      const write = writeByEntry.get(number)
      if (source === undefined && write === undefined) return []
      return [{ entry: number, write, seen: writeByEntry.get(source ?? INITIAL_WRITE), others: partOf(recorded) }]
    })
  )
  for (let isNew = true; isNew;) {
    isNew = false
    for (const [process, own] of steps.entries()) {
      const follows = saturateReplica(process, own, writes, hasTime)
      if (typeof follows !== "boolean") {
        // These show the place. The conflict also needs the operations that make up the causal order.
        const around = steps.flat().filter((step) => [step, step.write, step.seen].includes(follows))
        return { wrong: around.map(({ entry }) => entry) }
      }
      isNew ||= follows
    }
  }
  return hasTime() ? { order: causalOrder(steps) } : undefined
}
