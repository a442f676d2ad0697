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
import { Numbered } from "./numbered.ts"
import type { Answer, SequentialObject } from "./sequential-object.ts"
import { SOME_ANSWER } from "./transitions.ts"
import type { Entry } from "./witness.ts"
import type { ZoneVerdict } from "./zones.ts"

/** A queue element: the entries of its enqueue and, unless it is still queued, its dequeue. */
interface Item {
  readonly put: number
  readonly taken: number | undefined
  /** The interval of the enqueue, followed by that of the dequeue. */
  readonly from: number
  readonly until: number
  readonly takenFrom: number
  readonly takenUntil: number
  /** The preceding dequeue of the same process in the same interval, as in a drain operation. */
  readonly after: number | undefined
}

/** A dequeue that found the queue empty, and its linearization point. */
interface Empty {
  readonly entry: number
  readonly at: number
}

const entriesOf = (items: ReadonlyArray<Item>): ReadonlyArray<number> =>
  items.flatMap(({ put, taken }) => taken === undefined ? [put] : [put, taken])

/**
 * Sorts the items topologically into queue order. An item follows those that were certainly enqueued or dequeued before
 * it, and its `after`. Returns `undefined` if there is a cycle.
 */
const inOrder = (items: ReadonlyArray<Item>): ReadonlyArray<Item> | undefined => {
  /**
   * Releases an item once no remaining item precedes it in one interval order: that of the enqueues, or of the
   * dequeues.
   */
  const gate = (from: (item: Item) => number, until: (item: Item) => number) => {
    const waiting = items.toSorted((one, other) => from(one) - from(other))
    const over = items.toSorted((one, other) => until(one) - until(other))
    let [next, first] = [0, 0]
    return (isGone: (item: Item) => boolean, pass: (item: Item) => void): void => {
      while (first < over.length && isGone(over[first] as Item)) first++
      const limit = first === over.length ? Infinity : until(over[first] as Item)
      for (; next < waiting.length && from(waiting[next] as Item) <= limit; next++) pass(waiting[next] as Item)
    }
  }
  const gates = [
    gate(({ from }) => from, ({ until }) => until),
    gate(({ takenFrom }) => takenFrom, ({ takenUntil }) => takenUntil),
  ]
  const passed = new Map<Item, number>()
  const ready: Array<Item> = []
  const gone = new Set<Item>()
  const found: Array<Item> = []
  const pass = (item: Item): void => {
    const count = (passed.get(item) ?? 0) + 1
    passed.set(item, count)
    if (count === gates.length + 1) ready.push(item)
  }
  const taken = new Set(items.map((item) => item.taken))
  const followers = new Map<number | undefined, Item>()
  for (const item of items) {
    if (item.after !== undefined && taken.has(item.after)) followers.set(item.after, item)
    else pass(item)
  }
  while (found.length < items.length) {
    for (const open of gates) open((item) => gone.has(item), pass)
    const next = ready.pop()
    if (next === undefined) return undefined
    gone.add(next)
    found.push(next)
    const follower = next.taken === undefined ? undefined : followers.get(next.taken)
    if (follower !== undefined) pass(follower)
  }
  return found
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
    const { takenAt } = times[index] as typeof times[number]
    for (; put < items.length && (put <= index || (times[put] as typeof times[number]).putAt <= takenAt); put++) {
      order.push((items[put] as Item).put)
    }
    if (item.taken !== undefined) order.push(item.taken)
  })
  return order
}

/** Finds a linearization point for each empty dequeue, or the items that kept the queue non-empty throughout one. */
const whenEmpty = (
  items: ReadonlyArray<Item>,
  empty: ReadonlyArray<number>,
  entries: ReadonlyArray<Entry>,
): ReadonlyArray<Empty> | { readonly wrong: ReadonlyArray<Item>; readonly look: number } => {
  /** The maximal intervals in which the queue was certainly non-empty. */
  const full: Array<{ readonly start: number; end: number; readonly items: Array<Item> }> = []
  const inside = items.filter(({ takenFrom, until }) => until < takenFrom)
  for (const item of inside.toSorted((one, other) => one.until - other.until)) {
    const last = full.at(-1)
    if (last === undefined || last.end <= item.until) {
      full.push({ start: item.until, end: item.takenFrom, items: [item] })
    } else {
      last.end = Math.max(last.end, item.takenFrom)
      last.items.push(item)
    }
  }
  const found: Array<Empty> = []
  let next = 0
  for (
    const look of empty.toSorted((one, other) => (entries[one] as Entry).invoked - (entries[other] as Entry).invoked)
  ) {
    const { invoked, returned } = entries[look] as Entry
    while (next < full.length && (full[next]?.end as number) <= invoked) next++
    const { end = invoked, items = [], start = invoked } = full[next] ?? {}
    const at = start < invoked ? end : invoked
    if (at > returned) return { wrong: items, look }
    found.push({ entry: look, at })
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
export const takenFromNowhere = (
  { part, queued }: Pick<SequentialObject<any, any, any>, "part" | "queued">,
  threads: ReadonlyArray<ReadonlyArray<Entry>>,
  isShared: boolean,
): ReadonlyArray<number> | undefined => {
  if (queued === undefined) return undefined
  const numbered = new Numbered()
  const put = new Map<number, Array<number>>()
  /** The dequeues by value, and also by process if each has a replica. */
  const taken = new Map<number | string, Array<{ readonly entry: number; readonly until: number }>>()
  const add = <Key, Value>(to: Map<Key, Array<Value>>, key: Key, value: Value): void => {
    const list = to.get(key)
    if (list === undefined) to.set(key, [value])
    else list.push(value)
  }
  let entry = -1
  for (const [thread, own] of threads.entries()) {
    for (const { answer, invoked, operation, returned } of own) {
      entry++
      const what = queued(operation, answer === SOME_ANSWER ? undefined : answer as Answer<unknown>)
      if (what?._tag !== "Put" && what?._tag !== "Taken") continue
      const value = numbered.of(part === undefined ? what.value : [part(operation), what.value])
      if (what._tag === "Put") add(put, value, invoked)
      else add(taken, isShared ? value : `${value} ${thread}`, { entry, until: returned })
    }
  }
  for (const from of put.values()) from.sort((one, other) => one - other)
  for (const [value, out] of taken) {
    const from = put.get(Number.parseInt(`${value}`)) ?? []
    out.sort((one, other) => one.until - other.until)
    const without = out.findIndex(({ until }, index) => !((from[index] ?? Infinity) <= until))
    if (without >= 0) return out.slice(0, without + 1).map(({ entry }) => entry)
  }
  return undefined
}

/**
 * Checks the history of a queue without a search. It applies if no value was enqueued twice, and every dequeue that
 * took a value has a result.
 *
 * @param entries - a history in which {@link unmatchedDequeues} finds nothing.
 * @param follows - whether an entry follows the previous one although their times are equal.
 * @returns `undefined` if it does not apply.
 */
export const judgeQueue = (
  { apply, initial, queued }: SequentialObject<any, any, any>,
  entries: ReadonlyArray<Entry>,
  follows: (entry: number) => boolean = () => false,
): ZoneVerdict | undefined => {
  if (queued === undefined) return undefined
  const numbered = new Numbered()
  const put = new Map<number, number>()
  const taken = new Map<number, number>()
  const empty: Array<number> = []
  let isAnyUnknown = false
  for (const [index, { answer, operation }] of entries.entries()) {
    const what = answer === SOME_ANSWER ? undefined : queued(operation, answer as Answer<unknown>)
    if (what === undefined) return undefined
    if (what._tag === "Put") {
      const value = numbered.of(what.value)
      if (put.has(value)) return undefined
      put.set(value, index)
    } else if (what._tag === "Taken") {
      taken.set(numbered.of(what.value), index)
    } else if (what._tag === "Empty") empty.push(index)
    else isAnyUnknown = true
  }
  /** Whether a result is valid for its operation. Invalid results are left to the general search. */
  const isAnswer = (index: number, state: unknown): boolean => {
    const { answer, operation } = entries[index] as Entry
    return answer === undefined || numbered.of(apply(state, operation)[1]) === numbered.of(answer.result)
  }
  const areAnswers = empty.every((index) => isAnswer(index, initial)) && Array.from(put).every(([value, index]) => {
    const out = taken.get(value)
    const { operation } = entries[index] as Entry
    return isAnswer(index, initial) && (out === undefined || isAnswer(out, apply(initial, operation)[0]))
  })
  if (!areAnswers) return undefined
  const items = Array.from(put).flatMap(([value, index]): ReadonlyArray<Item> => {
    const { answer, invoked, returned } = entries[index] as Entry
    const out = taken.get(value)
    // A pending enqueue whose value was never dequeued can be omitted.
    if (out === undefined && answer === undefined) return []
    const other = out === undefined ? { invoked: Infinity, returned: Infinity } : entries[out] as Entry
    return [{
      put: index,
      taken: out,
      from: invoked,
      until: Math.min(returned, other.returned),
      takenFrom: Math.max(invoked, other.invoked),
      takenUntil: other.returned,
      after: out !== undefined && follows(out) ? out - 1 : undefined,
    }]
  })
  // A pending dequeue may have taken any of the remaining items.
  if (isAnyUnknown && items.some(({ taken }) => taken === undefined)) return undefined
  const all = entries.flatMap(({ answer }, index) => answer === undefined ? [] : [index])
  const looks = whenEmpty(items, empty, entries)
  const wrong = (items: ReadonlyArray<Item>, ...others: ReadonlyArray<number>): ZoneVerdict => ({
    wrong: items.some(({ taken }) => taken === undefined) ? all : [...entriesOf(items), ...others],
  })
  if ("wrong" in looks) return wrong(looks.wrong, looks.look)
  /** The items of each segment between two empty dequeues. Each is enqueued and dequeued within its segment. */
  const between = Array.from({ length: looks.length + 1 }, (): Array<Item> => [])
  for (const item of items) {
    const time = Math.min(item.until, item.takenFrom)
    let [low, high] = [0, looks.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((looks[middle] as Empty).at <= time) low = middle + 1
      else high = middle
    }
    const [start, end] = [looks[low - 1]?.at ?? -Infinity, looks[low]?.at ?? Infinity]
    between[low]?.push({
      ...item,
      from: Math.max(item.from, start),
      until: Math.min(item.until, end),
      takenFrom: Math.max(item.takenFrom, start),
      takenUntil: Math.min(item.takenUntil, end),
    })
  }
  // A drain may span an empty dequeue, so its items may belong to other segments. A failure is then inconclusive.
  const mayBeElsewhere = looks.length > 0 && items.some(({ after }) => after !== undefined)
  const order: Array<number> = []
  for (const [index, items] of between.entries()) {
    const ordered = inOrder(items)
    if (ordered === undefined) return mayBeElsewhere ? undefined : wrong(items)
    for (const entry of operationsOn(ordered)) order.push(entry)
    const look = looks[index]
    if (look !== undefined) order.push(look.entry)
  }
  if (mayBeElsewhere) {
    const places = new Map(order.map((entry, place) => [entry, place]))
    const place = (entry: number | undefined): number => places.get(entry as number) as number
    if (items.some(({ after, taken }) => after !== undefined && place(after) > place(taken))) return undefined
  }
  return { order }
}
