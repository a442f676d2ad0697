/**
 * What the search can assume of the built-in counter. Without it, each dead end tries every subset of the additions
 * whose outcome is unknown.
 *
 * @module
 */
import { isBuiltIn } from "../../../../src/history/built-in.ts"
import { CounterOperation } from "../../../../src/history/objects/shared-counter.ts"
import { operationSchemasOf, withOperationSchemas } from "../../../../src/history/operation-schemas.ts"
import type { Answer } from "../../../../src/history/sequential-object.ts"
import type { JudgedObject } from "../consistency.ts"
import { answerOf, type Operations, type RecordedOperation } from "../recorded-operation.ts"

/** Whether an object is the built-in counter. */
export const isCounter = (object: JudgedObject): boolean =>
  isBuiltIn(object) && "apply" in object && typeof object.initial === "number" &&
  operationSchemasOf(object)?.operations === CounterOperation.cases

/** The value of a counter immediately after an operation, if its result shows it. */
export const countAfter = (recorded: RecordedOperation<any, any>): number | undefined => {
  const value: unknown = Object(answerOf(recorded)?.result).value
  return typeof value === "number" ? value : undefined
}

const neverSubtracts = ({ operation: { _tag, amount } }: RecordedOperation<any, any>): boolean =>
  _tag === "Read" || (typeof amount === "number" && amount >= 0)

/** If the object is a counter that only grows, lets the search prune the states that exceed an outstanding result. */
export const withMonotonicity = (object: JudgedObject, operations: Operations): JudgedObject =>
  isCounter(object) && operations.every(neverSubtracts)
    ? withOperationSchemas(operationSchemasOf(object)!, {
      ...object,
      isTooLate: (count: number, _: unknown, result: any) => typeof result?.value === "number" && count > result.value,
    })
    : object

/**
 * Relaxes a counter that only grows, so that it may also grow between operations. That covers any additions with
 * unknown outcomes, and still rejects a result that is too low. Returns `undefined` for any other counter.
 */
export const withUnseenAdditions = (counter: JudgedObject): JudgedObject | undefined =>
  "isTooLate" in counter
    ? {
      initial: counter.initial,
      step: (count: number, operation: unknown, answer: Answer<any>) => {
        const [least] = counter.apply(count, operation)
        const seen = typeof answer?.result?.value === "number" ? answer.result.value : least
        return seen < least ? [] : [seen]
      },
    }
    : undefined
