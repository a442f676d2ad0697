/**
 * The specification of a counter.
 *
 * @module
 */
import { Schema } from "effect"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link sharedCounter}.
 *
 * @category Data types
 */
export const CounterOperation = Schema.TaggedUnion({
  Read: {},
  Add: { amount: Schema.Number },
  /** Adds, and returns the new value. */
  AddAndGet: { amount: Schema.Number },
})
/**
 * The type of {@link CounterOperation}.
 *
 * @category Data types
 */
export type CounterOperation = typeof CounterOperation.Type

/**
 * The results of a {@link sharedCounter}.
 *
 * @category Data types
 */
export const CounterResult = Schema.TaggedUnion({
  ReadOk: { value: Schema.Number },
  AddOk: {},
  AddAndGetOk: { value: Schema.Number },
})
/**
 * The type of {@link CounterResult}.
 *
 * @category Data types
 */
export type CounterResult = typeof CounterResult.Type

/**
 * The specification of a counter with read, add and add-and-get.
 *
 * @param initial - the initial value.
 *
 * @example
 * ```ts
 * import { sharedCounter } from "touchstone/oracle"
 *
 * sharedCounter().apply(2, { _tag: "AddAndGet", amount: 3 }) // => [5, { _tag: "AddAndGetOk", value: 5 }]
 * ```
 *
 * @category Data types
 */
export const sharedCounter = (initial = 0): SequentialObject<number, CounterOperation, CounterResult> =>
  withOperationSchemas(
    { operations: CounterOperation.cases, results: CounterResult.cases },
    {
      initial,
      isQuery: ({ _tag }) => _tag === "Read",
      apply: (state, operation) => {
        switch (operation._tag) {
          case "Read":
            return [state, { _tag: "ReadOk", value: state }]
          case "Add":
            return [state + operation.amount, { _tag: "AddOk" }]
          case "AddAndGet":
            return [state + operation.amount, { _tag: "AddAndGetOk", value: state + operation.amount }]
        }
      },
    },
  )
