/**
 * The longest valid order of a long register history that a window has refuted.
 *
 * The general search needs several times the memory of the fast path to get as far as the violation. So the fast path
 * orders the operations until shortly before it, and the general search continues from there.
 *
 * @module
 */
import { Transitions } from "../../../../src/history/transitions.ts"
import type { Criterion } from "../consistency.ts"
import { completedAt, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"
import type { Refutation } from "../violation.ts"
import { registerWitnesses } from "./long-registers.ts"
import { type Window, WINDOW_STEPS, withBlindWrites } from "./window.ts"

/** The number of operations at the end of the fast path's order that the general search may rearrange. */
const MARGIN = 64

/** The start of a linearization of the results before a time, if the fast path finds one. */
const orderBefore = (
  { object }: Criterion,
  operations: Operations,
  time: number,
  hasTime: () => boolean,
): Operations | undefined => {
  const running = new Set<RecordedOperation>()
  const prefix = operations.filter(({ invoked }) => invoked <= time).map((one) => {
    if (!isCompleted(one) || completedAt(one) < time) return one
    const copy: RecordedOperation = { ...one, outcome: { _tag: "Unknown" } }
    running.add(copy)
    return copy
  })
  const [{ order } = {}] = registerWitnesses(object, prefix, hasTime).values()
  const end = order?.findIndex((one) => running.has(one)) ?? 0
  return order?.slice(0, Math.max(0, (end < 0 ? order.length : end) - MARGIN))
}

/**
 * The longest order that a bounded search finds, and the operations that cannot follow it. Both are empty if the search
 * does not get to the violation.
 *
 * @param operations - one partition of reads and blind writes, in invocation order.
 * @param suspects - the operations at which the fast path failed.
 */
export const longestOrder = (
  criterion: Criterion,
  operations: Operations,
  suspects: Operations,
  window: Window,
  hasTime: () => boolean,
): Pick<Refutation, "longest" | "stuck"> => {
  const object = withBlindWrites(criterion)!
  const until = operations[operations.lastIndexOf(window.operations.at(-1)!) + 1]?.invoked ?? Infinity
  for (const time of new Set(suspects.map(completedAt).toSorted((one, other) => other - one))) {
    const start = orderBefore(criterion, operations, Math.min(time, until), hasTime)
    if (start === undefined) continue
    // Only operations that overlap the end of that order can be missing from it, apart from those without a result.
    const lastInvoked = start.reduce((last, { invoked }) => Math.max(last, invoked), -Infinity)
    const ordered = new Set(start.filter((one) => completedAt(one) >= lastInvoked))
    const rest = operations.filter((one) =>
      one.invoked <= until && completedAt(one) >= lastInvoked && !ordered.has(one)
    )
    const write = start.findLast(({ operation }) => object.overwrites(operation))
    const initial: unknown = write === undefined ? object.initial : object.apply(object.initial, write.operation)[0]
    const threads = criterion.threadsOf(rest, new Set(rest.filter((one) => completedAt(one) < until)), undefined)
    const search = criterion.search(new Transitions({ ...object, initial }), threads)
    search.run(WINDOW_STEPS)
    const [longest, stuck] = [search.longest, search.stuck].map((entries) => entries.map((at) => threads.recorded[at]))
    const isAtViolation = search.ending === "none" || stuck.some((one) => completedAt(one) >= time)
    if (isAtViolation && search.ending !== "found") return { longest: [...start, ...longest], stuck }
  }
  return { longest: [], stuck: [] }
}
