/**
 * Fast linearizability checking for queues, after Henzinger, Sezgin and Vafeiadis, *Aspect-oriented linearizability
 * proofs* (CONCUR 2013).
 *
 * If each value is enqueued once, every dequeue identifies its enqueue. One value precedes another if it was enqueued
 * or dequeued before it. The history is not linearizable if this order has a cycle, or if a dequeue found the queue
 * empty while it never was. Otherwise this module constructs a linearization.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { SequentialObject } from "../../../../src/history/sequential-object.ts"
import { ANY_RESULT } from "../../../../src/history/transitions.ts"
import { ValueInterner } from "../../../../src/history/value-interner.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import type { ZoneVerdict } from "./zones.ts"

/** A queue element: the entries of its enqueue and, unless it is still queued, its dequeue. */
interface Item {
  readonly put: number
  readonly taken: number | undefined
  /** Whether the result of a dequeue names it. */
  readonly isSeen: boolean
  /** The interval of the enqueue, followed by that of the dequeue. */
  readonly from: number
  readonly until: number
  readonly takenFrom: number
  readonly takenUntil: number
  /** The preceding dequeue of the same process in the same interval, as in a drain operation. */
  readonly after: number | undefined
}

/** A dequeue that found the queue empty, and its linearization point. */
interface EmptyDequeue {
  readonly entry: number
  readonly at: number
}

const entriesOf = (items: ReadonlyArray<Item>): ReadonlyArray<number> =>
  items.flatMap(({ put, taken }) => taken === undefined ? [put] : [put, taken])

/**
 * Sorts the items topologically into queue order. An item follows those that were certainly enqueued or dequeued before
 * it, and its `after`. Returns `undefined` if there is a cycle.
 */
const queueOrder = (items: ReadonlyArray<Item>): ReadonlyArray<Item> | undefined => {
  /**
   * Releases an item once no remaining item precedes it in one interval order: that of the enqueues, or of the
   * dequeues.
   */
  const gate = (from: (item: Item) => number, until: (item: Item) => number) => {
    const waiting = items.toSorted((one, other) => from(one) - from(other))
    const byEnd = items.toSorted((one, other) => until(one) - until(other))
    let [next, first] = [0, 0]
    return (isEmitted: (item: Item) => boolean, pass: (item: Item) => void): void => {
      while (first < byEnd.length && isEmitted(byEnd[first])) first++
      const limit = first === byEnd.length ? Infinity : until(byEnd[first])
      for (; next < waiting.length && from(waiting[next]) <= limit; next++) pass(waiting[next])
    }
  }
  const gates = [
    gate(({ from }) => from, ({ until }) => until),
    gate(({ takenFrom }) => takenFrom, ({ takenUntil }) => takenUntil),
  ]
  const passed = new Map<Item, number>()
  const ready: Array<Item> = []
  const emitted = new Set<Item>()
  const found: Array<Item> = []
  const pass = (item: Item): void => {
    const count = (passed.get(item) ?? 0) + 1
    passed.set(item, count)
    // An item must pass each gate, and its predecessor in a batch.
    if (count === gates.length + 1) ready.push(item)
  }
  const taken = new Set(items.map((item) => item.taken))
  const followers = new Map<number | undefined, Item>()
  for (const item of items) {
    if (item.after !== undefined && taken.has(item.after)) followers.set(item.after, item)
    else pass(item)
  }
  while (found.length < items.length) {
    for (const open of gates) open((item) => emitted.has(item), pass)
    const next = ready.pop()
    if (next === undefined) return undefined
    emitted.add(next)
    found.push(next)
    const follower = next.taken === undefined ? undefined : followers.get(next.taken)
    if (follower !== undefined) pass(follower)
  }
  return found
}

/** The first item to be dequeued ahead of one that was certainly enqueued before it, with that one. */
const firstOvertaking = (items: ReadonlyArray<Item>): readonly [overtaken: Item, early: Item] | undefined => {
  const byEnd = items.toSorted((one, other) => one.until - other.until)
  let [next, latest, pair] = [0, byEnd[0], undefined as readonly [Item, Item] | undefined]
  for (const item of items.toSorted((one, other) => one.from - other.from)) {
    for (; next < byEnd.length && byEnd[next].until < item.from; next++) {
      if (byEnd[next].takenFrom > latest.takenFrom) latest = byEnd[next]
    }
    const overtakes = next > 0 && item.takenUntil < latest.takenFrom
    if (overtakes && item.takenUntil < (pair?.[1].takenUntil ?? Infinity)) pair = [latest, item]
  }
  return pair
}

/** Merges the enqueues and dequeues of the sorted items by their earliest linearization points. */
const operationsOn = (items: ReadonlyArray<Item>): ReadonlyArray<number> => {
  let [putAt, takenAt] = [-Infinity, -Infinity]
  const times = items.map(({ from, takenFrom }) => {
    putAt = Math.max(putAt, from)
    takenAt = Math.max(takenAt, takenFrom, putAt)
    return { putAt, takenAt }
  })
  const order: Array<number> = []
  let put = 0
  items.forEach((item, index) => {
    const { takenAt } = times[index]
    for (; put < items.length && (put <= index || times[put].putAt <= takenAt); put++) {
      order.push(items[put].put)
    }
    if (item.taken !== undefined) order.push(item.taken)
  })
  return order
}

/** Finds a linearization point for each empty dequeue, or the items that kept the queue non-empty throughout one. */
const placeEmptyDequeues = (
  items: ReadonlyArray<Item>,
  empty: ReadonlyArray<number>,
  entries: ReadonlyArray<Entry>,
): ReadonlyArray<EmptyDequeue> | { readonly wrong: ReadonlyArray<Item>; readonly dequeue: number } => {
  /** The maximal intervals in which the queue was certainly non-empty. */
  const nonEmpty: Array<{ readonly start: number; end: number; readonly items: Array<Item> }> = []
  const inside = items.filter(({ takenFrom, until }) => until < takenFrom)
  for (const item of inside.toSorted((one, other) => one.until - other.until)) {
    const last = nonEmpty.at(-1)
    if (last === undefined || last.end <= item.until) {
      nonEmpty.push({ start: item.until, end: item.takenFrom, items: [item] })
    } else {
      last.end = Math.max(last.end, item.takenFrom)
      last.items.push(item)
    }
  }
  const found: Array<EmptyDequeue> = []
  let next = 0
  for (const dequeue of empty.toSorted((one, other) => entries[one].invoked - entries[other].invoked)) {
    const { invoked, returned } = entries[dequeue]
    while (next < nonEmpty.length && nonEmpty[next].end <= invoked) next++
    const { end = invoked, items = [], start = invoked } = nonEmpty[next] ?? {}
    // If the queue was non-empty at the invocation, the dequeue must wait for the end of that interval.
    const at = start < invoked ? end : invoked
    if (at > returned) return { wrong: items, dequeue }
    found.push({ entry: dequeue, at })
  }
  return found.toSorted((one, other) => one.at - other.at)
}

/**
 * Finds dequeues of a value that outnumber the enqueues started by then, which no order can explain.
 *
 * @param threads - the operations of each process.
 * @param isShared - whether all processes share one queue. Otherwise each has a replica, and several may dequeue the
 *   same value.
 * @returns `undefined` if there are none.
 */
export const unmatchedDequeues = (
  { part, queued }: Pick<SequentialObject<any, any, any>, "part" | "queued">,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  isShared: boolean,
): ReadonlyArray<number> | undefined => {
  if (queued === undefined) return undefined
  const interner = new ValueInterner()
  const put = new Map<number, Array<number>>()
  /** The dequeues by value, and also by process if each has a replica. */
  const taken = new Map<number | string, Array<{ readonly entry: number; readonly until: number }>>()
  let entry = -1
  for (const [thread, own] of threads.entries()) {
    for (const { answer, invoked, operation, returned } of own) {
      entry++
      const effect = queued(operation, answer === ANY_RESULT ? undefined : answer)
      if (effect?._tag !== "Put" && effect?._tag !== "Taken") continue
      const value = interner.of(part === undefined ? effect.value : [part(operation), effect.value])
      if (effect._tag === "Put") put.getOrInsertComputed(value, () => []).push(invoked)
      else taken.getOrInsertComputed(isShared ? value : `${value} ${thread}`, () => []).push({ entry, until: returned })
    }
  }
  for (const from of put.values()) from.sort((one, other) => one - other)
  for (const [value, out] of taken) {
    const from = put.get(Number.parseInt(`${value}`)) ?? []
    out.sort((one, other) => one.until - other.until)
    // The nth dequeue to return needs n enqueues that were invoked by then.
    const without = out.findIndex(({ until }, index) => !((from[index] ?? Infinity) <= until))
    if (without >= 0) return out.slice(0, without + 1).map(({ entry }) => entry)
  }
  return undefined
}

/**
 * Lets the pending dequeues take the items that no result names, in order. No other assignment is better: a pending
 * dequeue has no deadline, and the enqueue that returned first needs its dequeue soonest.
 */
const withPendingDequeues = (
  items: ReadonlyArray<Item>,
  pending: ReadonlyArray<number>,
  entries: ReadonlyArray<Entry>,
): ReadonlyArray<Item> => {
  const left = items.filter(({ isSeen }) => !isSeen).toSorted((one, other) => one.until - other.until)
  const dequeues = pending.toSorted((one, other) => entries[one].invoked - entries[other].invoked)
  const takers = new Map(left.slice(0, dequeues.length).map((item, at) => [item, dequeues[at]]))
  return items.map((item) => {
    const taken = takers.get(item)
    return taken === undefined ? item : { ...item, taken, takenFrom: Math.max(item.from, entries[taken].invoked) }
  })
}

/** Matches each enqueue with its dequeue, and lists the empty dequeues. Returns `undefined` if only a search can. */
const matchItems = (
  object: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
  follows: (entry: number) => boolean,
): { readonly items: ReadonlyArray<Item>; readonly empty: ReadonlyArray<number> } | undefined => {
  const { apply, initial, queued } = object
  if (queued === undefined) return undefined
  const interner = new ValueInterner()
  const put = new Map<number, number>()
  const taken = new Map<number, number>()
  const empty: Array<number> = []
  const pending: Array<number> = []
  for (const [index, { answer, operation }] of entries.entries()) {
    const effect = answer === ANY_RESULT ? undefined : queued(operation, answer)
    if (effect === undefined) return undefined
    if (effect._tag === "Put") {
      const value = interner.of(effect.value)
      if (put.has(value)) return undefined
      put.set(value, index)
    } else if (effect._tag === "Taken") taken.set(interner.of(effect.value), index)
    else if (effect._tag === "Empty") empty.push(index)
    else pending.push(index)
  }
  /** Whether a result is valid for its operation. Invalid results are left to the general search. */
  const isValidResult = (index: number, state: unknown): boolean => {
    const { answer, operation } = entries[index]
    return answer === undefined || interner.of(apply(state, operation)[1]) === interner.of(answer.result)
  }
  const areValidResults = empty.every((index) => isValidResult(index, initial)) &&
    Array.from(put).every(([value, index]) => {
      const out = taken.get(value)
      const { operation } = entries[index]
      return isValidResult(index, initial) && (out === undefined || isValidResult(out, apply(initial, operation)[0]))
    })
  if (!areValidResults) return undefined
  const items = Array.from(put).flatMap(([value, index]): ReadonlyArray<Item> => {
    const { answer, invoked, returned } = entries[index]
    const out = taken.get(value)
    // A pending enqueue whose value was never dequeued can be omitted.
    if (out === undefined && answer === undefined) return []
    const other = out === undefined ? { invoked: Infinity, returned: Infinity } : entries[out]
    return [{
      put: index,
      taken: out,
      isSeen: out !== undefined,
      from: invoked,
      // A value is enqueued before it is dequeued, which narrows both intervals.
      until: Math.min(returned, other.returned),
      takenFrom: Math.max(invoked, other.invoked),
      takenUntil: other.returned,
      after: out !== undefined && follows(out) ? out - 1 : undefined,
    }]
  })
  // In a user's specification, a pending dequeue may take several items, or only a certain one.
  if (!isBuiltIn(object) && pending.length > 0 && items.some(({ isSeen }) => !isSeen)) return undefined
  return { items: withPendingDequeues(items, pending, entries), empty }
}

/** The items of each segment between two empty dequeues. Each is enqueued and dequeued within its segment. */
const segmentsOf = (
  items: ReadonlyArray<Item>,
  emptyDequeues: ReadonlyArray<EmptyDequeue>,
): ReadonlyArray<ReadonlyArray<Item>> => {
  const segments = Array.from({ length: emptyDequeues.length + 1 }, (): Array<Item> => [])
  for (const item of items) {
    const time = Math.min(item.until, item.takenFrom)
    const index = partitionPoint(emptyDequeues.length, (at) => emptyDequeues[at].at <= time)
    const [start, end] = [emptyDequeues[index - 1]?.at ?? -Infinity, emptyDequeues[index]?.at ?? Infinity]
    segments[index].push({
      ...item,
      from: Math.max(item.from, start),
      until: Math.min(item.until, end),
      takenFrom: Math.max(item.takenFrom, start),
      takenUntil: Math.min(item.takenUntil, end),
    })
  }
  return segments
}

/**
 * Inserts each empty dequeue at the first place of a valid order where the queue is empty, and which its times allow.
 *
 * @returns `undefined` if one has no such place.
 */
const withEmptyDequeues = (
  sorted: ReadonlyArray<Item>,
  empty: ReadonlyArray<number>,
  entries: ReadonlyArray<Entry>,
  follows: (entry: number) => boolean,
): ReadonlyArray<number> | undefined => {
  const others = operationsOn(sorted)
  const puts = new Set(sorted.map(({ put }) => put))
  /** By place: the earliest response from there on. */
  const deadlines = new Float64Array(others.length + 1).fill(Infinity)
  for (let at = others.length - 1; at >= 0; at--) {
    deadlines[at] = Math.min(deadlines[at + 1], entries[others[at]].returned)
  }
  const waiting = new Set(empty.toSorted((one, other) => entries[one].invoked - entries[other].invoked))
  const order = new Set<number>()
  let [size, latest] = [0, -Infinity]
  for (const [at, deadline] of deadlines.entries()) {
    for (const dequeue of size === 0 ? waiting : []) {
      const { invoked, returned } = entries[dequeue]
      if (invoked > deadline) break
      if (returned < latest) return undefined
      if (follows(dequeue) && !order.has(dequeue - 1)) continue
      order.add(dequeue)
      waiting.delete(dequeue)
    }
    if (at === others.length) break
    order.add(others[at])
    size += puts.has(others[at]) ? 1 : -1
    latest = Math.max(latest, entries[others[at]].invoked)
  }
  return waiting.size === 0 ? [...order] : undefined
}

/**
 * Checks the history of a queue without a search. It applies if no value was enqueued twice.
 *
 * @param entries - a history in which {@link unmatchedDequeues} finds nothing.
 * @param follows - whether an entry follows the previous one although their times are equal.
 * @returns `undefined` if it does not apply.
 */
export const checkQueueHistory = (
  object: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
  follows: (entry: number) => boolean = () => false,
): ZoneVerdict | undefined => {
  const matched = matchItems(object, entries, follows)
  if (matched === undefined) return undefined
  const { empty, items } = matched
  const all = entries.flatMap(({ answer }, index) => answer === undefined ? [] : [index])
  const emptyDequeues = placeEmptyDequeues(items, empty, entries)
  const wrong = (items: ReadonlyArray<Item>, ...others: ReadonlyArray<number>): ZoneVerdict => ({
    // That an item was never dequeued follows only from all results together.
    wrong: items.some(({ isSeen }) => !isSeen) ? all : [...entriesOf(items), ...others],
  })
  if ("wrong" in emptyDequeues) {
    const { dequeue, wrong: inside } = emptyDequeues
    const missed = inside.find(({ takenFrom }) => takenFrom > entries[dequeue].returned)!
    return { ...wrong(inside, dequeue), leads: [missed.put, dequeue] }
  }
  // A drain may span an empty dequeue, so its items may belong to other segments. A failure is then inconclusive.
  const isSplitAmbiguous = emptyDequeues.length > 0 && items.some(({ after }) => after !== undefined)
  const unordered = (some: ReadonlyArray<Item>): ZoneVerdict => {
    const pair = firstOvertaking(some)
    return { ...wrong(some), ...pair && { leads: entriesOf(pair) } }
  }
  if (isSplitAmbiguous) {
    // Drains usually end a history, where their empty dequeues fit into any order of the items.
    const sorted = queueOrder(items)
    if (sorted === undefined) return unordered(items)
    const whole = withEmptyDequeues(sorted, empty, entries, follows)
    if (whole !== undefined) return { order: whole }
  }
  const order: Array<number> = []
  for (const [index, segment] of segmentsOf(items, emptyDequeues).entries()) {
    const ordered = queueOrder(segment)
    if (ordered === undefined) return isSplitAmbiguous ? undefined : unordered(segment)
    for (const entry of operationsOn(ordered)) order.push(entry)
    const dequeue = emptyDequeues[index]
    if (dequeue !== undefined) order.push(dequeue.entry)
  }
  if (isSplitAmbiguous) {
    const places = new Map(order.map((entry, place) => [entry, place]))
    const place = (entry: number | undefined): number => places.get(entry as number) as number
    if (items.some(({ after, taken }) => after !== undefined && place(after) > place(taken))) return undefined
  }
  return { order }
}
