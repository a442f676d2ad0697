/**
 * Program order where times do not show it. With a coarse clock, a process invokes an operation at the very time at
 * which its previous one returned. The two are ordered all the same, although the fast paths, which compare only times,
 * take them for concurrent.
 *
 * @module
 */
import { predecessorsIn } from "../../../../src/history/entry-table.ts"
import type { Threads } from "../consistency.ts"
import { completedAt, inInvocationOrder, isCompleted, type RecordedOperation } from "../recorded-operation.ts"

type Entries = Threads["threads"]

/** The pairs of entries, which are numbered thread by thread, that are adjacent in program order and overlap in time. */
export const tiesIn = (threads: Entries): ReadonlyArray<readonly [earlier: number, later: number]> => {
  const ties: Array<readonly [number, number]> = []
  let entry = 0
  for (const thread of threads) {
    for (const [index, { invoked }] of thread.entries()) {
      if (index > 0 && thread[index - 1].returned >= invoked) ties.push([entry - 1, entry])
      entry++
    }
  }
  for (const [later, all] of predecessorsIn(threads.flat())) for (const earlier of all) ties.push([earlier, later])
  return ties
}

/** Whether an order of the entries that respects their times also respects program order. */
export const keepsProgramOrder = (threads: Entries, order: ReadonlyArray<number>): boolean => {
  const places = new Float64Array(threads.reduce((sum, { length }) => sum + length, 0)).fill(Infinity)
  order.forEach((entry, place) => places[entry] = place)
  return tiesIn(threads).every(([earlier, later]) => places[earlier] <= places[later])
}

/** The entries with the recorded intervals of their operations, in place of those that a consistency model gave them. */
export const inRecordedTimes = ({ recorded, threads }: Omit<Threads, "operations">): Entries => {
  const operations = recorded.values()
  return threads.map((thread) =>
    thread.map((entry) => {
      const operation = operations.next().value!
      return { ...entry, invoked: operation.invoked, returned: completedAt(operation) }
    })
  )
}

/** An order in which a history may be listed, with the position of each operation in it. */
export interface Listing {
  readonly by: "invocation" | "completion"
  readonly places: ReadonlyMap<RecordedOperation, number>
}

const placesIn = (history: ReadonlyArray<RecordedOperation>): Listing["places"] =>
  new Map(history.map((operation, place) => [operation, place]))

const isSorted = (times: ReadonlyArray<number>): boolean => times.every((time, at) => at === 0 || times[at - 1] <= time)

/** The plausible readings of a history's order, the likelier first. */
export const listingsOf = (history: ReadonlyArray<RecordedOperation>): ReadonlyArray<Listing> => {
  const invocation: Listing = { by: "invocation", places: placesIn(inInvocationOrder(history)) }
  const completion: Listing = { by: "completion", places: placesIn(history) }
  if (!isSorted(history.map(({ invoked }) => invoked))) return [completion, invocation]
  return isSorted(history.filter(isCompleted).map(completedAt)) ? [invocation, completion] : [invocation]
}

/**
 * The entries with distinct times, in which each response precedes the next invocation of its process. That also orders
 * some concurrent entries of different threads, so an order for the result is valid, but its absence proves nothing.
 *
 * The listing gives the order of either the invocations or the responses. The other event of a tie is put right beside
 * that one, which only widens its operation. So if the listing is true, no linearization of the real execution is lost.
 *
 * @returns `undefined` if the listing contradicts program order.
 */
export const withoutTies = ({ recorded, threads }: Threads, { by, places }: Listing): Entries[number] | undefined => {
  const entries = threads.flat().map((entry) => ({ ...entry, after: undefined }))
  // At equal times, an event without a tie in its process is as early (invocation) or as late (response) as possible.
  const ranks = { invoked: entries.map(() => -1), returned: entries.map(() => Number.MAX_SAFE_INTEGER) }
  for (const [earlier, later] of tiesIn(threads)) {
    const [first, second] = [places.get(recorded[earlier])!, places.get(recorded[later])!]
    if (by === "completion" && first > second) return undefined
    const place = by === "completion" ? first : second
    ranks.invoked[later] = Math.max(ranks.invoked[later], place)
    ranks.returned[earlier] = Math.min(ranks.returned[earlier], place - 0.5)
  }
  const events: Array<readonly [time: number, rank: number, entry: number, side: "invoked" | "returned"]> = []
  for (const [entry, { invoked, returned }] of entries.entries()) {
    events.push([invoked, ranks.invoked[entry], entry, "invoked"])
    if (returned < Infinity) events.push([returned, ranks.returned[entry], entry, "returned"])
  }
  events.sort((one, other) => one[0] - other[0] || one[1] - other[1])
  for (const [time, [, , entry, side]] of events.entries()) entries[entry][side] = time
  return entries
}
