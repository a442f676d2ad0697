/**
 * The purity check, which is applied to the first calls of each function. Memoisation is sound only if a function's
 * reads determine its result.
 *
 * @module
 */
import { NeverEqual } from "../../../src/model/errors.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { LimitReached } from "../memory.ts"
import { ArgumentTracker } from "./argument-tracking.ts"
import { impurityError } from "./call-errors.ts"
import type { MemoizedCall } from "./memoized-call.ts"
import type { Recorder } from "./recorder.ts"

/** The result and the read log of one call. */
interface Run {
  readonly result: number
  readonly log: ReadonlyArray<number>
}

const partsOf = (names: ReadonlyMap<number, string>): string => [...new Set(names.values())].join(" or ")

const isLike = (one: Run, other: Run): boolean => one.result === other.result && one.log.join() === other.log.join()

/**
 * Runs the function with placeholders for the state objects that an earlier run received but did not read. Returns
 * undefined if the function throws and a placeholder may be the cause.
 */
const withPlaceholders = (run: () => Run, { replaced }: ArgumentTracker): Run | undefined => {
  try {
    return run()
  } catch (cause) {
    // If no object was replaced by a placeholder, the error is genuine, and must be reported.
    if (replaced.size === 0 || cause instanceof LimitReached) throw cause
    return undefined
  }
}

/**
 * Checks that a call is pure by running it twice, and returns its result.
 *
 * The second run also detects comparisons of state objects with `===`. In that run, a single placeholder replaces all
 * the objects that the first run received but did not read (see `argument-tracking.ts`).
 *
 * @param run - runs the call on the recorder's loaded states.
 * @throws ImpureFunction if the runs differ; {@link NeverEqual} if only the placeholder makes them differ.
 */
export const checkPurity = (call: MemoizedCall, recorder: Recorder, run: () => number, trace: () => Trace): number => {
  assertInvariant(recorder.given === undefined, "purity checks are not nested")
  const tracker = recorder.given = new ArgumentTracker()
  const logged = (): Run => ({ result: run(), log: [...recorder.log] })
  try {
    const first = logged()
    if (tracker.unread.size > 0) call.stats.unread ??= partsOf(tracker.unread)
    let replaced = tracker.unread
    // Try twice, because the first try may replace the wrong objects. An object is identified by its position in the
    // run's sequence of accesses. Those positions can shift after the first run, because the checker accesses a written
    // object more often until its value is interned. The second try uses the positions from a later run.
    for (let tries = 0; tries < 2; tries++) {
      replaced = tracker.replaced = tracker.unread
      const second = withPlaceholders(logged, tracker)
      if (second !== undefined && isLike(first, second)) return first.result
      // The runs differ. Run once more without placeholders: if that run differs too, the function is impure.
      tracker.replaced = new Map()
      const third = second !== undefined && replaced.size === 0 ? second : logged()
      if (!isLike(first, third)) throw impurityError(call, first.result, third.result, trace())
    }
    const reason = "with ===, which is always false for two objects in the state; " +
      "compare their contents, for example with isDeepStrictEqual from node:util"
    throw new NeverEqual({ asked: call.callee, variable: partsOf(replaced), reason, trace: trace() })
  } finally {
    recorder.given = undefined
  }
}
