/**
 * Program order where times do not show it. With a coarse clock, a process invokes an operation at the very time at
 * which its previous one returned. The two are ordered all the same, although the fast paths, which compare only times,
 * take them for concurrent.
 *
 * @module
 */
import type { Threads } from "./consistency.ts"

type Entries = Threads["threads"]

/** Whether an order of the entries, which are numbered thread by thread, keeps the order within each thread. */
export const keepsProgramOrder = (threads: Entries, order: ReadonlyArray<number>): boolean => {
  const threadOf = threads.flatMap((entries, thread) => entries.map(() => thread))
  const last = new Int32Array(threads.length).fill(-1)
  for (const entry of order) {
    if (entry < last[threadOf[entry]!]!) return false
    last[threadOf[entry]!] = entry
  }
  return true
}

/**
 * The entries with distinct times, in which each response precedes the next invocation of its thread. That also orders
 * some concurrent entries of different threads, so an order for the result is valid, but its absence proves nothing.
 *
 * Tied invocations keep the order of the history, which is usually the true one.
 */
export const withoutTies = ({ operations, recorded, threads }: Threads): Entries[number] => {
  const entries = threads.flat().map((entry) => ({ ...entry }))
  const places = new Map(operations.map((operation, place) => [operation, place]))
  const placeOf = (entry: number): number => places.get(recorded[entry]!)!
  // At equal times, an event without a tie in its thread is as early (invocation) or as late (response) as possible.
  const events: Array<readonly [time: number, rank: number, entry: number, side: "invoked" | "returned"]> = []
  let entry = 0
  for (const thread of threads) {
    for (const [index, { invoked, returned }] of thread.entries()) {
      events.push([invoked, thread[index - 1]?.returned === invoked ? placeOf(entry) : -1, entry, "invoked"])
      const rank = thread[index + 1]?.invoked === returned ? placeOf(entry + 1) : places.size
      if (returned < Infinity) events.push([returned, rank, entry, "returned"])
      entry++
    }
  }
  events.sort((one, other) => one[0] - other[0] || one[1] - other[1])
  for (const [time, [, , entry, side]] of events.entries()) entries[entry]![side] = time
  return entries
}
