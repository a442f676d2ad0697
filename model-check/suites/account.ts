/**
 * A replicated object with an operation that throws.
 *
 * @module
 */
import { tryApply } from "../../src/history/failed-operation.ts"
import type { SequentialObject } from "../../src/index.ts"

/** An account, which throws on an overdraft. An operation is the amount to add, or `read`. */
export const account: SequentialObject<number, number | "read", number> = {
  initial: 0,
  apply: (balance, operation) => {
    const after = operation === "read" ? balance : balance + operation
    if (after < 0) throw new RangeError("overdraft")
    return [after, after]
  },
}

/** An object as the clients of a replicated service see it: an exception is a result. */
export const withFailures = (object: SequentialObject<any, any, any>): SequentialObject<any, any, any> => ({
  ...object,
  apply: (state, operation) => tryApply(object, state, operation),
})

/** Whether a session table holds the result of an operation that threw. */
export const hasFailure = ({ answers }: { readonly answers: object }): boolean =>
  Object.values(answers).some(({ result }) => result?._tag === "OperationFailed")
