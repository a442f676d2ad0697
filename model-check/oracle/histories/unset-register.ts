/**
 * Recognises a common mistake in tests: a register without an initial value starts at `undefined`, whereas databases and
 * files say `null` for a missing value.
 *
 * @module
 */
import { registersOf } from "../../../src/history/registers.ts"
import type { JudgedObject } from "./consistency.ts"
import type { InconsistentHistory } from "./history-verdict.ts"
import { answerOf, type Operations } from "./recorded-operation.ts"

const hasNull = (fields: unknown): boolean => Object.values(Object(fields)).includes(null)

const withoutNull = (fields: any): unknown =>
  hasNull(fields)
    ? Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, value ?? undefined]))
    : fields

/** The first `null` of an inconsistent history, if the history is consistent once `null` means the initial value. */
export const nullForUndefined = (
  object: JudgedObject,
  operations: Operations,
  isConsistent: (operations: Operations) => boolean,
): InconsistentHistory<any, any>["slip"] => {
  const registers = registersOf(object)
  if (registers === undefined || registers.initial(operations[0].operation) !== undefined) return undefined
  const recorded = operations.find((one) => hasNull(answerOf(one)?.result) || one.operation.expected === null)
  const isOnlyCause = recorded !== undefined && isConsistent(operations.map(({ operation, outcome, ...others }) => ({
    ...others,
    operation: withoutNull(operation),
    outcome: outcome._tag === "Ok" ? { ...outcome, result: withoutNull(outcome.result) } : outcome,
  })))
  const reason = "the register starts at undefined, which differs from null; pass null as its initial value"
  return isOnlyCause ? { recorded, reason } : undefined
}
