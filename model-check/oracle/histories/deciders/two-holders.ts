/**
 * Finds two overlapping holders of a lock in a long history.
 *
 * It looks for consecutive acquisitions that cannot both have succeeded, given the times of all operations. That is
 * fast, and yields a small core. Without the times, many other operations might have released the lock in between.
 *
 * @module
 */
import { Transitions } from "../../../../src/history/transitions.ts"
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import type { Criterion } from "../consistency.ts"
import { answerOf, completedAt, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"

/** A successful acquisition, and the state of the lock after it. */
interface Acquisition {
  readonly recorded: RecordedOperation
  readonly held: unknown
}

/** The maximum number of consecutive acquisitions that are examined together to bound when a lease started. */
const NEIGHBOURS = 6
/** The step limit for ordering those acquisitions. */
const MAX_STEPS = 500

/** Indexes operations, which are in invocation order, to find those that overlap an interval. */
const overlapping = (operations: Operations): (from: number, until: number) => Operations => {
  const [completed, pending] = [operations.filter(isCompleted), operations.filter((one) => !isCompleted(one))]
  let latest = -Infinity
  /** The prefix maxima of the completion times, which end a backward scan. */
  const latestCompletion = completed.map((one) => latest = Math.max(latest, completedAt(one)))
  return (from, until) => {
    const found = pending.filter(({ invoked }) => invoked <= until)
    const end = partitionPoint(completed.length, (at) => completed[at].invoked <= until)
    for (let at = end - 1; at >= 0 && latestCompletion[at] >= from; at--) {
      if (completedAt(completed[at]) >= from) found.push(completed[at])
    }
    return found
  }
}

/**
 * The operations that show two overlapping holders. The last is the second holder's acquisition.
 *
 * @param operations - the operations that did not fail, in invocation order.
 * @param hasTime - whether to continue.
 * @returns `undefined` if the object is not a lock, the violation is of another kind, or time runs out.
 */
export const twoHolders = (
  { byPart, isRealTime, object, search, threadsOf }: Criterion,
  operations: Operations,
  hasTime: () => boolean = () => true,
): Operations | undefined => {
  if (!isRealTime || !byPart || !("step" in object) || object.owned === undefined) return undefined
  const { initial, owned, step, timed } = object
  const { recorded, threads } = threadsOf(operations, new Set(operations.filter(isCompleted)), undefined)
  const during = new Map(threads.flat().map((entry, index) => [recorded[index], entry.during]))
  const after = (state: unknown, one: RecordedOperation): ReadonlyArray<unknown> =>
    step(state, one.operation, answerOf(one), during.get(one))
  // An acquisition is whatever leaves a free lock with an owner.
  const acquisitions = operations.filter(isCompleted).flatMap((recorded): ReadonlyArray<Acquisition> => {
    const states = after(initial, recorded)
    return states.length > 0 && states.every((state) => owned.by(state) !== null) ? [{ recorded, held: states[0] }] : []
  }).toSorted((one, other) => completedAt(one.recorded) - completedAt(other.recorded))

  const acquiring = new Set(acquisitions.map(({ recorded }) => recorded))
  // One acquisition never enables another.
  const between = overlapping(operations.filter((one) => !acquiring.has(one)))
  /** Whether an operation may have released the lock between two acquisitions. */
  const isReleased = ({ held, recorded: first }: Acquisition, { recorded: second }: Acquisition): boolean => {
    // Evaluate at the instant of acquisition, so that lease expiry is not mistaken for a release.
    const from = during.get(first)?.from
    const then = from === undefined ? undefined : { from, until: from }
    return between(first.invoked, completedAt(second)).some((one) =>
      step(held, one.operation, answerOf(one), then).some((state) => owned.by(state) === null)
    )
  }
  /** Whether `other` can be the next acquisition: the lock is reentrant, has expired, or was released. */
  const mayFollow = (one: Acquisition, other: Acquisition): boolean =>
    completedAt(other.recorded) >= one.recorded.invoked &&
    (after(one.held, other.recorded).length > 0 || isReleased(one, other))
  const places = new Map(operations.map((one, place) => [one, place]))
  /** Whether no order explains these results, whatever the concurrent operations returned. */
  const isInconsistent = (answers: Operations): boolean => {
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
