/**
 * A *trial* repeats a call on equal inputs that differ in something that states do not record, such as insertion order.
 * It is not part of the search, so it interns no values and does not affect the report.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { LimitReached } from "../memory.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import type { Location } from "../state/location.ts"

/** The result of a trial that throws. A trial also throws if it writes a value that is not interned yet. */
const FAILED = Symbol("failed")

/** The reads of a memoised call. */
export interface Reads {
  /**
   * The ID of the call's decision tree, which identifies the call. The callee would be ambiguous, because a group of
   * action instances has the same callee as its first instance.
   */
  readonly tree: number
  /** The reads in order, as pairs of a key and a value ID (see `Recorder.log`). */
  readonly log: ReadonlyArray<number>
}

/** A completed call of a model's function. `K` identifies its inputs. */
export interface AuditedCall<K> {
  readonly callee: ModelCall
  /** The result of the original call. The result of each trial is compared with it by `===`. */
  readonly result: unknown
  /** The reads of the original call. Undefined once a trial has made different reads, or was aborted. */
  readonly reads?: Reads | undefined
  /** Calls `add` for each input value that the latest run of the function received. */
  readonly inputs: (add: (key: K, value: unknown, location: Location) => void) => void
  /** Runs the function again with some inputs replaced, and returns its result. */
  readonly repeat: (substitutes: ReadonlyMap<K, unknown>) => unknown
  /** Whether a different result has the same effect as the original one. If absent, every difference counts. */
  readonly hasSameEffect?: (result: unknown) => boolean
}

/**
 * Runs a trial, and returns its result.
 *
 * @param targets - collects the locations to which the trial writes a value in a different insertion order.
 */
export const runTrial = (orders: InsertionOrders, targets: Set<Location>, trial: () => unknown): unknown => {
  const outer = orders.reordered
  orders.reordered = targets
  try {
    return trial()
  } catch (cause) {
    if (cause instanceof LimitReached) throw cause
    return FAILED
  } finally {
    orders.reordered = outer
  }
}
