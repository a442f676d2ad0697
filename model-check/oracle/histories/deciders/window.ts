/**
 * Refutes a long history by a short window of it.
 *
 * To refute a whole history, a search must try every order of everything before the violation. But a blind write makes
 * the past irrelevant: an operation that is invoked after it has returned can see only that write, and the updates that
 * overlap or follow it. So every linearization of the history contains one of these operations alone. A counter
 * has no blind writes, but a read of it serves as well.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { isSameValue } from "../../../../src/model/values/encoding.ts"
import type { Criterion, JudgedObject } from "../consistency.ts"
import { answerOf, completedAt, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"
import { countAfter, isCounter, withUnseenAdditions } from "./counters.ts"
import { quickVerdict } from "./fast-paths.ts"
import { withRepeatableUpdates } from "./repeatable-updates.ts"
import { runWhile } from "./run-while.ts"

/** Some consecutive operations of a partition, and the earlier ones that may still take effect among them. */
export interface Window {
  /** In invocation order. */
  readonly operations: Operations
  /** Those whose results count. The others may or may not take effect. */
  readonly answers: Operations
  /** The specification, if it differs from that of the history. */
  readonly object?: JudgedObject
  /** The operation whose result gives the initial state of that specification. */
  readonly premise?: RecordedOperation
}

/** A partition with fewer operations is searched and explained as a whole. */
export const MIN_WINDOWED = 256
/** A step limit that suffices for a window with about ten concurrent operations. */
export const WINDOW_STEPS = 100_000
/** A step counts as several if it takes more {@link Transitions.work} than this. */
const WORK_PER_STEP = 64
/** The numbers of operations on each side of a suspect, in the order in which they are tried. */
const RADII = [4, 16, 64, 256, 1_024]
/** Further suspects are near the first few. */
const MAX_SUSPECTS = 4

/** The specification, if windows apply to it. A user's `overwrites` is only a hint, so no verdict may rest on it. */
export const withBlindWrites = ({ byPart, isAtomic, object }: Criterion) =>
  isAtomic && byPart && isBuiltIn(object) && "apply" in object && object.overwrites !== undefined
    ? { ...object, overwrites: object.overwrites }
    : undefined

/**
 * The window of the operations from index `from` to `to`, extended back to an *anchor*.
 *
 * @param isBlind - whether an operation is a completed blind write.
 * @param isAnchor - whether the state after an operation is known.
 */
export const windowOf = (
  operations: Operations,
  [from, to]: readonly [number, number],
  isBlind: (recorded: RecordedOperation) => boolean,
  isAnchor = isBlind,
): Window & { readonly anchor: RecordedOperation | undefined } => {
  const firstInvoked = operations[Math.max(0, from)].invoked
  let start = Math.max(0, from)
  while (start >= 0 && !(isAnchor(operations[start]) && completedAt(operations[start]) < firstInvoked)) start--
  // Without an anchor, the window starts in the initial state.
  const [since, overwrittenAt] = start < 0
    ? [-Infinity, -Infinity]
    : [operations[start].invoked, completedAt(operations[start])]
  const until = operations[to + 1]?.invoked ?? Infinity
  const inside = operations.filter((one, at) => at <= to && completedAt(one) >= since)
  // A result that came later may depend on an operation after the window. That of a blind write depends on nothing.
  const isKnown = (one: RecordedOperation): boolean =>
    isBlind(one) || (isCompleted(one) && one.invoked > overwrittenAt && completedAt(one) < until)
  return { operations: inside, answers: inside.filter(isKnown), anchor: operations[start] }
}

/** A window of a counter's history, which starts with the value that its anchor has seen. */
export const counterWindow = (object: JudgedObject, all: Operations, range: readonly [number, number]): Window => {
  const { anchor, answers, operations } = windowOf(all, range, () => false, (one) => countAfter(one) !== undefined)
  return {
    operations: operations.filter((one) => one !== anchor),
    answers,
    object: { ...object, ...anchor && { initial: countAfter(anchor) } },
    ...anchor && { premise: anchor },
  }
}

/** Moves the updates with unknown outcomes that precede a window's results into its specification, if there are any. */
export const relaxedWindow = (specification: JudgedObject, window: Window): Window | undefined => {
  const first = window.operations.findIndex(isCompleted)
  if (first <= 0) return undefined
  const object = isCounter(specification)
    ? withUnseenAdditions(window.object!)
    : withRepeatableUpdates(specification, window.operations.slice(0, first).map(({ operation }) => operation))
  return object && { ...window, operations: window.operations.slice(first), object }
}

/**
 * A small window around one of the suspects that is inconsistent, and so refutes the partition.
 *
 * @param operations - one partition, in invocation order.
 * @param steps - the step limit of each search.
 */
export const refutedWindow = (
  criterion: Criterion,
  operations: Operations,
  suspects: Operations,
  steps: number,
  hasTime = (): boolean => true,
): Window | undefined => {
  const { isAtomic, object } = criterion
  const overwrites = withBlindWrites(criterion)?.overwrites
  const isCount = isAtomic && criterion.byPart && isCounter(object)
  if (!(overwrites || isCount) || operations.length < MIN_WINDOWED) return undefined
  const isBlind = (one: RecordedOperation): boolean => isCompleted(one) && overwrites!(one.operation)
  let attempts = suspects.slice(0, MAX_SUSPECTS).map((suspect) => ({
    place: operations.indexOf(suspect),
    isExact: true,
  }))
  for (const radius of RADII) {
    const consistent: typeof attempts = []
    for (const { isExact, place } of attempts) {
      if (!hasTime()) return undefined
      const range = [place - radius, place + radius] as const
      const exact = isCount ? counterWindow(object, operations, range) : windowOf(operations, range, isBlind)
      const window = isExact ? exact : relaxedWindow(object, exact)
      const ending = window && endingOf(criterion, window, steps, hasTime)
      if (ending === "none") return window
      if (ending === "found") consistent.push({ place, isExact })
      // A larger window would be harder still, but a relaxed one may be easier. This loop will try it.
      else if (isExact) attempts.push({ place, isExact: false })
    }
    attempts = consistent
  }
  return undefined
}

const endingOf = (
  criterion: Criterion,
  { answers, object = criterion.object, operations }: Window,
  steps: number,
  hasTime: () => boolean,
) => {
  // Anchors are too rare here.
  if (answers.length > steps) return undefined
  const transitions = new Transitions(object)
  const threads = criterion.threadsOf(operations, new Set(answers), undefined)
  const quick = quickVerdict({ ...criterion, object }, transitions, threads)
  if (quick !== undefined) return "wrong" in quick ? "none" : "found"
  const search = criterion.search(transitions, threads)
  const maxWork = search.transitions.work + WORK_PER_STEP * steps
  runWhile(search, steps, () => hasTime() && search.transitions.work <= maxWork)
  return search.ending
}

/**
 * Extends a window by the last earlier write whose value an operation has seen, which shows that the value is stale.
 *
 * @param operations - the partition of the window.
 */
export const withSource = (
  criterion: Criterion,
  operations: Operations,
  window: Window,
  reader: RecordedOperation,
): Window | undefined => {
  const { apply, initial, overwrites } = withBlindWrites(criterion)!
  const [inside, result] = [new Set(window.operations), answerOf(reader)?.result]
  const source = operations.findLast((one) =>
    one.invoked < reader.invoked && overwrites(one.operation) && !inside.has(one) &&
    isSameValue(apply(apply(initial, one.operation)[0], reader.operation)[1], result)
  )
  if (source === undefined) return undefined
  return {
    operations: operations.filter((one) => one === source || inside.has(one)),
    answers: [source, ...window.answers],
  }
}
