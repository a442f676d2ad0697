/**
 * Trials: repetitions of a call on inputs that are equal to its own, but differ in something that a state does not
 * record. A trial is hypothetical, so it interns no value and leaves no mark on the report.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { LimitReached } from "../memory.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import type { Location } from "../state/location.ts"

/** The result of a trial that throws, or that writes a value which the original call did not. */
const FAILED = Symbol("failed")

/** A completed call of a model's function. `K` identifies its inputs. */
export interface AuditedCall<K> {
  readonly callee: ModelCall
  /** It is compared with `===`. */
  readonly result: unknown
  /** The reads of the call, as the recorder logs them. Undefined once a trial has made others. */
  readonly log?: ReadonlyArray<number> | undefined
  /** Lists the snapshots that the latest run has received. */
  readonly inputs: (add: (key: K, value: unknown, location: Location) => void) => void
  /** Runs the function again with some inputs replaced, and returns its result. */
  readonly repeat: (substitutes: ReadonlyMap<K, unknown>) => unknown
}

/**
 * Runs a trial, and returns its result.
 *
 * @param targets - receives the locations to which it writes another insertion order.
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
