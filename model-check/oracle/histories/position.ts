/**
 * Locates the operations of a violation in their history. The verdict itself lists only those of its partition.
 *
 * @module
 */
import type { Operations, RecordedOperation } from "./recorded-operation.ts"

/** In a history up to this length, a reader finds an operation without its index. */
const SHORT_HISTORY = 20

const histories = new WeakMap<object, Operations>()

/** Remembers the history on which a verdict was reached, and returns the verdict. */
export const withHistory = <Verdict extends object>(verdict: Verdict, operations: Operations): Verdict => {
  histories.set(verdict, operations)
  return verdict
}

/** Formats the index of an operation in the history of a verdict, if that history is known and long. */
export const positionsOf = (verdict: object) => (recorded: RecordedOperation): string => {
  const operations = histories.get(verdict) ?? []
  const index = operations.length > SHORT_HISTORY ? operations.indexOf(recorded) : -1
  return index < 0 ? "" : `   (index ${index})`
}
