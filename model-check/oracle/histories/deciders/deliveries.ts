/**
 * Checks the history of an at-least-once queue in which no value is enqueued twice, in one sweep over its events.
 *
 * Each enqueue takes effect as late as it can, and each dequeue as early. No order has fewer undelivered values at any time,
 * so a `Drained` can be placed at all only if it can be placed in this one.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { AtLeastOnceQueueOperation } from "../../../../src/history/objects/at-least-once-queue.ts"
import { operationSchemasOf } from "../../../../src/history/operation-schemas.ts"
import { encode } from "../../../../src/model/values/encoding.ts"
import type { JudgedObject } from "../consistency.ts"
import type { Operations } from "../recorded-operation.ts"
import type { Wrong } from "./versions.ts"
import type { ZoneVerdict } from "./zones.ts"

/** Whether an object is the built-in at-least-once queue. */
export const isAtLeastOnceQueue = (object: JudgedObject): boolean =>
  operationSchemasOf(object)?.operations === AtLeastOnceQueueOperation.cases

/**
 * Counts a dequeue with an unknown outcome as failed. Nobody has received its message, which the queue must therefore deliver
 * again; otherwise each timeout would excuse one loss. The specification cannot say this, since a dequeue that is still
 * running has no result either.
 */
export const withoutUnknownDeliveries = (object: JudgedObject, operations: Operations): Operations =>
  isAtLeastOnceQueue(object)
    ? operations.map((one) =>
      one.outcome._tag === "Unknown" && Object(one.operation)._tag === "Dequeue"
        ? { ...one, outcome: { _tag: "Failed", at: one.invoked } }
        : one
    )
    : operations

/** The moment at which an entry is placed. At equal times, it follows those of a lower rank. */
interface Event {
  readonly entry: number
  readonly time: number
  readonly rank: number
}

/** An invocation is concurrent with a response at the same time, so it comes first. */
const RANKS = { invocation: 0, response: 1 }

/** The events in their order, and the enqueue of each dequeued value; `undefined` if only a search can decide. */
const eventsOf = (entries: ReadonlyArray<Entry>) => {
  const enqueues = new Map<string, number>()
  for (const [entry, { answer, operation }] of entries.entries()) {
    const [{ _tag: tag, value }, { _tag: resultTag }] = [Object(operation), Object(answer?.result)]
    const isWellFormed = answer === undefined || resultTag === `${tag}Ok` ||
      (tag === "Dequeue" && resultTag === "Empty")
    if (!isWellFormed || (tag === "Enqueue" && enqueues.getOrInsert(encode(value), entry) !== entry)) return undefined
  }
  const events: Array<Event> = []
  const sources = new Map<number, number>()
  for (const [entry, { answer, invoked, operation, returned }] of entries.entries()) {
    const [{ _tag: tag }, result] = [Object(operation), Object(answer?.result)]
    if (tag !== "Dequeue" && answer === undefined) continue
    if (tag !== "Dequeue") events.push({ entry, time: returned, rank: RANKS.response })
    if (tag === "Enqueue") continue
    let time = invoked
    if (result._tag === "DequeueOk") {
      const source = enqueues.get(encode(result.value))
      if (source === undefined || entries[source].invoked > returned) {
        return { wrong: [entry], among: [entry], isComplete: true } satisfies Wrong
      }
      sources.set(entry, source)
      time = Math.max(invoked, entries[source].invoked)
    }
    events.push({ entry, time, rank: RANKS.invocation })
  }
  // The difference of two infinite times is NaN.
  return { events: events.toSorted((one, other) => one.time - other.time || one.rank - other.rank), sources }
}

/** A valid order of the entries, or the entries that show a lost or unknown value. */
export const checkDeliveries = (entries: ReadonlyArray<Entry>): ZoneVerdict | undefined => {
  const found = eventsOf(entries)
  if (found === undefined || found.events === undefined) return found
  const order = new Set<number>()
  /** The enqueues that are placed, and whose values are not delivered. */
  const undelivered = new Set<number>()
  /** The dequeues without a result yet, in a prefix of the history. Each may deliver one value. */
  const spare: Array<number> = []
  let hasUsedSpare = false
  /** The entries of `Drained` that were invoked, and are not placed. */
  const waiting: Array<number> = []
  for (const { entry, rank } of found.events) {
    const { answer, operation } = entries[entry]
    const [{ _tag: tag }, source] = [Object(operation), found.sources.get(entry)]
    if (order.has(entry)) continue
    if (tag === "Drained") {
      // Another choice of the values that the spare dequeues have delivered might have left more of them.
      if (rank === RANKS.response) return hasUsedSpare ? undefined : lossIn(entries, entry, undelivered, spare)
      waiting.push(entry)
    } else if (answer === undefined) spare.push(entry)
    else {
      if (tag === "Enqueue") undelivered.add(entry)
      if (source !== undefined) {
        order.add(source)
        undelivered.delete(source)
      }
      order.add(entry)
    }
    if (waiting.length === 0 || undelivered.size > spare.length) continue
    hasUsedSpare ||= undelivered.size > 0
    for (const placed of [...spare.splice(0, undelivered.size), ...waiting.splice(0)]) order.add(placed)
    undelivered.clear()
  }
  return { order: [...order] }
}

/** The evidence against a `Drained` that cannot be placed. */
const lossIn = (
  entries: ReadonlyArray<Entry>,
  drained: number,
  undelivered: ReadonlySet<number>,
  spare: ReadonlyArray<number>,
): Wrong => {
  const lost = [...undelivered].filter((enqueue) => entries[enqueue].returned < entries[drained].invoked)
  // Otherwise a series of different values has kept the queue from being empty.
  if (lost.length <= spare.length) return { wrong: [...entries.keys()], leads: [...undelivered, drained] }
  const wrong = [...lost.slice(0, spare.length + 1), drained]
  return { wrong, among: [...wrong, ...spare], isComplete: true }
}
