/**
 * Finds two overlapping holders of a lock in a long history.
 *
 * It looks for consecutive acquisitions that cannot both have succeeded, given the times of all operations. That is
 * fast, and yields a small core. Without the times, many other operations might have released the lock in between.
 *
 * @module
 */
import { Transitions } from "../../../src/history/transitions.ts"
import type { Criterion } from "./consistency.ts"
import { completedAt, isCompleted, type RecordedOperation } from "./recorded-operation.ts"

/** A successful acquisition, and the state of the lock after it. */
interface Acquisition {
  readonly recorded: RecordedOperation<any, any>
  readonly held: unknown
}

/** The maximum number of consecutive acquisitions that are examined together to bound when a lease started. */
const NEIGHBOURS = 6
/** The step limit for ordering those acquisitions. */
const MAX_STEPS = 500

/**
 * The operations that show two overlapping holders. The last is the second holder's acquisition.
 *
 * @param operations - the operations that did not fail, in invocation order.
 * @param hasTime - whether to continue.
 * @returns `undefined` if the object is not a lock, the violation is of another kind, or time runs out.
 */
export const twoHolders = (
  { byPart, isRealTime, object, search, threadsOf }: Criterion,
  operations: ReadonlyArray<RecordedOperation<any, any>>,
  hasTime: () => boolean = () => true,
): ReadonlyArray<RecordedOperation<any, any>> | undefined => {
  if (!isRealTime || !byPart || !("step" in object) || object.owned === undefined) return undefined
  const { initial, owned, step, timed } = object
  const { recorded, threads } = threadsOf(operations, new Set(operations.filter(isCompleted)), undefined)
  const during = new Map(threads.flat().map((entry, index) => [recorded[index], entry.during]))
  const after = (state: unknown, one: RecordedOperation<any, any>): ReadonlyArray<unknown> =>
    step(state, one.operation, one.outcome._tag === "Ok" ? one.outcome : undefined, during.get(one))
  const acquisitions = operations.filter(isCompleted).flatMap((recorded): ReadonlyArray<Acquisition> => {
    const states = after(initial, recorded)
    return states.length > 0 && states.every((state) => owned.by(state) !== null) ? [{ recorded, held: states[0] }] : []
  }).toSorted((one, other) => completedAt(one.recorded) - completedAt(other.recorded))

  const byTaking = new Set(acquisitions.map(({ recorded }) => recorded))
  const others = operations.filter((one) => !byTaking.has(one)).toSorted((one, other) => one.invoked - other.invoked)
  /** The prefix maxima of the completion times in `others`. */
  const latestCompletion: Array<number> = []
  for (const one of others) {
    latestCompletion.push(
      Math.max(latestCompletion.at(-1) ?? -Infinity, isCompleted(one) ? completedAt(one) : -Infinity),
    )
  }
  const open = others.filter((one) => !isCompleted(one))
  /** The operations that overlap an interval, except acquisitions: one acquisition never enables another. */
  const between = (from: number, until: number): ReadonlyArray<RecordedOperation<any, any>> => {
    let [low, high] = [0, others.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((others[middle] as RecordedOperation).invoked <= until) low = middle + 1
      else high = middle
    }
    const found = open.filter(({ invoked }) => invoked <= until)
    for (let at = low - 1; at >= 0 && latestCompletion[at] >= from; at--) {
      const one = others[at]
      if (isCompleted(one) && completedAt(one) >= from) found.push(one)
    }
    return found
  }
  /** Whether an operation may have released the lock between two acquisitions. */
  const isReleased = ({ held, recorded: first }: Acquisition, { recorded: second }: Acquisition): boolean => {
    // Evaluate at the instant of acquisition, so that lease expiry is not mistaken for a release.
    const from = during.get(first)?.from
    const then = from === undefined ? undefined : { from, until: from }
    return between(first.invoked, completedAt(second)).some(({ operation, outcome }) =>
      step(held, operation, outcome._tag === "Ok" ? outcome : undefined, then)
        .some((state) => owned.by(state) === null)
    )
  }
  const mayFollow = (one: Acquisition, other: Acquisition): boolean =>
    completedAt(other.recorded) >= one.recorded.invoked &&
    (after(one.held, other.recorded).length > 0 || isReleased(one, other))
  const places = new Map(operations.map((one, place) => [one, place]))
  /** Whether no order explains these results, whatever the concurrent operations returned. */
  const isInconsistent = (answers: ReadonlyArray<RecordedOperation<any, any>>): boolean => {
    const concurrent = between(
      Math.min(...answers.map(({ invoked }) => invoked)),
      Math.max(...answers.map(completedAt)),
    )
    // Program order is taken from the order of the list.
    const inOrder = [...answers, ...concurrent].toSorted((one, other) => places.get(one)! - places.get(other)!)
    const orders = search(new Transitions(object), threadsOf(inOrder, new Set(answers), undefined))
    orders.run(MAX_STEPS)
    return orders.ending === "none"
  }
  for (const [index, second] of acquisitions.entries()) {
    const first = acquisitions[index - 1]
    if (first === undefined) continue
    if (!hasTime()) return undefined
    const both = [first.recorded, second.recorded]
    if (!mayFollow(first, second) && !mayFollow(second, first)) return both
    if (timed === undefined || isReleased(first, second)) continue
    // The first lease may have expired, unless the preceding acquisitions show that it started too late for that.
    for (let count = 3; count <= NEIGHBOURS && count <= index + 1; count *= 2) {
      const answers = acquisitions.slice(index + 1 - count, index + 1).map(({ recorded }) => recorded)
      if (!isInconsistent(answers)) continue
      while (isInconsistent(answers.slice(1))) answers.shift()
      return answers
    }
  }
  return undefined
}
