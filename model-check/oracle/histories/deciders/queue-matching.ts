/**
 * Checks the history of a built-in queue in which values repeat.
 *
 * The general search guesses the order of concurrent enqueues, and learns only a whole backlog later that it was wrong. This
 * search follows the order of the queue instead of time: each step matches the next enqueue with the next dequeue, so a wrong
 * guess shows immediately. It is exponential in the concurrency, but linear in the length.
 *
 * A step removes a *ready* enqueue and a ready dequeue, which no remaining operation of the same kind precedes. No remaining
 * dequeue may have returned before the enqueue was invoked. A dequeue that found the queue empty must also follow all removed
 * operations, and precede all remaining ones. It is removed as soon as that is possible, which never loses a linearization.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import type { Entry } from "../../../../src/history/entry-table.ts"
import type { AnyObject } from "../../../../src/history/guarded-object.ts"
import { hasFields, ValueCodes } from "../../../../src/history/registers.ts"
import type { ZoneVerdict } from "./zones.ts"

/** The values of a dequeue that found the queue empty, and of one without a result. Other values are integers. */
const [EMPTY, ANY] = [0.5, 1.5]
/** The work of a configuration, apart from one unit for each ready operation. */
const BASE_WORK = 16

interface Call {
  readonly entry: number
  readonly value: number
  readonly invoked: number
  readonly returned: number
}

/** The remaining enqueues, or the remaining dequeues. */
interface Side {
  /** All calls of this kind, in invocation order. */
  readonly calls: ReadonlyArray<Call>
  /** The index of the first call that has not been ready yet. */
  readonly next: number
  /** In response order. */
  readonly ready: ReadonlyArray<Call>
}

/** A configuration, and the step that has led to it. */
interface Matching {
  readonly puts: Side
  readonly takes: Side
  /** The latest invocation among the removed calls. */
  readonly time: number
  readonly step?: { readonly from: Matching; readonly put: Call | undefined; readonly take: Call }
}

/** The earliest response among the remaining calls. */
const deadlineOf = ({ ready }: Pick<Side, "ready">): number => ready.length === 0 ? Infinity : ready[0].returned

/** The side after a call was removed, in which later ones may have become ready. */
const without = ({ calls, next, ready: before }: Side, removed?: Call): Side => {
  const ready = before.filter((call) => call !== removed)
  for (; next < calls.length && calls[next].invoked <= deadlineOf({ ready }); next++) {
    const call = calls[next]
    ready.splice(ready.findLastIndex(({ returned }) => returned <= call.returned) + 1, 0, call)
  }
  return { calls, next, ready }
}

const keyOf = ({ next, ready }: Side): string => `${next} ${ready.map(({ entry }) => entry).join()}`

/** The configuration before the first step; `undefined` if a result is malformed. */
const initialMatching = (entries: ReadonlyArray<Entry>): Matching | undefined => {
  const [codes, puts, takes] = [new ValueCodes(), [] as Array<Call>, [] as Array<Call>]
  for (const [entry, { answer, invoked, operation, returned }] of entries.entries()) {
    // That time stands for an unknown outcome.
    if (answer !== undefined && returned === Infinity) return undefined
    const { _tag, value } = Object(operation)
    const result = answer?.result
    const call = (value: number): Call => ({ entry, value, invoked, returned: answer ? returned : Infinity })
    const isBare = (tag: string): boolean => hasFields(result, 1) && result["_tag"] === tag
    if (_tag === "Enqueue") {
      if (answer !== undefined && !isBare("EnqueueOk")) return undefined
      puts.push(call(codes.of(value)))
    } else if (answer === undefined || isBare("Empty")) takes.push(call(answer === undefined ? ANY : EMPTY))
    else if (hasFields(result, 2) && result["_tag"] === "DequeueOk" && "value" in result) {
      takes.push(call(codes.of(result["value"])))
    } else return undefined
  }
  const sideOf = (calls: Array<Call>): Side =>
    without({ calls: calls.toSorted((one, other) => one.invoked - other.invoked), next: 0, ready: [] })
  return { puts: sideOf(puts), takes: sideOf(takes), time: -Infinity }
}

/** The steps that are worth trying, the most urgent dequeue first. */
const successorsOf = (from: Matching): ReadonlyArray<Matching> => {
  const { puts, takes, time } = from
  const after = (put: Call | undefined, take: Call): Matching => ({
    puts: put === undefined ? puts : without(puts, put),
    takes: without(takes, take),
    time: Math.max(time, take.invoked, put?.invoked ?? time),
    step: { from, put, take },
  })
  const empty = takes.ready.filter(({ value }) => value === EMPTY)
  const possible = empty.find(({ invoked }) => Math.max(time, invoked) <= deadlineOf(puts))
  if (possible !== undefined) return [after(undefined, possible)]
  // Among ready calls with the same value, the one that returned first can go first in any linearization.
  const firstPuts = new Map<number, Call>()
  for (const put of puts.ready) if (put.invoked <= deadlineOf(takes)) firstPuts.getOrInsert(put.value, put)
  /** By value: the earliest invocation among the dequeues that were tried. */
  const tried = new Map<number, number>()
  return takes.ready.flatMap((take) => {
    const twin = tried.get(take.value)
    // The exception is a dequeue that was invoked so late that it would keep an empty one from following.
    if (twin !== undefined && (empty.length === 0 || twin <= Math.max(take.invoked, deadlineOf(puts)))) return []
    tried.set(take.value, take.invoked)
    if (take.value !== ANY) return firstPuts.has(take.value) ? [after(firstPuts.get(take.value), take)] : []
    // If neither has a result, both can be left out.
    return [...firstPuts.values()].filter(({ returned }) => returned < Infinity).map((put) => after(put, take))
  })
}

/** Gives each call the earliest point that its place in the queue allows. */
const linearizationOf = (last: Matching): ReadonlyArray<number> => {
  const path: Array<Matching> = []
  for (let at = last; at.step !== undefined; at = at.step.from) path.push(at)
  const points: Array<readonly [entry: number, time: number]> = []
  let putAt = -Infinity
  const enqueue = ({ entry, invoked }: Call): void => void points.push([entry, putAt = Math.max(putAt, invoked)])
  for (const { step, time } of path.toReversed()) {
    if (step!.put === undefined) putAt = time
    else enqueue(step!.put)
    points.push([step!.take.entry, time])
  }
  const { calls, next, ready } = last.puts
  for (const call of [...ready, ...calls.slice(next)]) if (call.returned < Infinity) enqueue(call)
  return points.toSorted((one, other) => one[1] - other[1]).map(([entry]) => entry)
}

/**
 * Checks one partition by the times of its entries.
 *
 * @param work - a limit on time and memory. A step takes about 16 units, and one more for each concurrent operation.
 * @returns `undefined` if the object is no built-in queue, if a result is malformed, or at a limit.
 */
export const checkByMatching = (
  object: AnyObject,
  entries: ReadonlyArray<Entry>,
  work: number,
  hasTime = (): boolean => true,
): ZoneVerdict | undefined => {
  const initial = isBuiltIn(object) && "queued" in object ? initialMatching(entries) : undefined
  if (initial === undefined) return undefined
  const [visited, stack] = [new Set<string>(), [initial]]
  let [left, furthest] = [work, initial]
  for (let matching = stack.pop(); matching !== undefined; matching = stack.pop()) {
    const { puts, takes } = matching
    if (deadlineOf(takes) === Infinity) return { order: linearizationOf(matching) }
    const size = visited.size
    if (visited.add(`${keyOf(puts)} ${keyOf(takes)}`).size === size) continue
    if (deadlineOf(takes) >= deadlineOf(furthest.takes)) furthest = matching
    const successors = successorsOf(matching)
    left -= (BASE_WORK + puts.ready.length + takes.ready.length) * Math.max(1, successors.length)
    if (left < 0 || !hasTime()) return undefined
    for (const successor of successors.toReversed()) stack.push(successor)
  }
  return {
    wrong: entries.flatMap(({ answer }, entry) => answer === undefined ? [] : [entry]),
    leads: [...furthest.puts.ready.slice(0, 1), furthest.takes.ready[0]].map(({ entry }) => entry),
  }
}
