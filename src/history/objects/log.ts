/**
 * The specification of an append-only log.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of an {@link appendLog}.
 *
 * @category Data types
 */
export const LogOperation = Schema.TaggedUnion({
  Append: { value: Schema.Unknown },
  /** Reads the entries from this offset on. */
  Read: { from: Schema.Int },
})
/**
 * The type of {@link LogOperation}.
 *
 * @category Data types
 */
export type LogOperation = typeof LogOperation.Type

/**
 * The results of an {@link appendLog}.
 *
 * @category Data types
 */
export const LogResult = Schema.TaggedUnion({
  /** The 0-based offset of the new entry. */
  AppendOk: { offset: Schema.Int },
  ReadOk: { values: Schema.Array(Schema.Unknown) },
})
/**
 * The type of {@link LogResult}.
 *
 * @category Data types
 */
export type LogResult = typeof LogResult.Type

/**
 * The specification of an append-only log that starts empty, such as a Kafka partition.
 *
 * @example
 * ```ts
 * import { appendLog } from "touchstone/oracle"
 *
 * const { apply } = appendLog()
 * apply(["a"], { _tag: "Append", value: "b" }) // => [["a", "b"], { _tag: "AppendOk", offset: 1 }]
 * apply(["a", "b"], { _tag: "Read", from: 1 })[1] // => { _tag: "ReadOk", values: ["b"] }
 * ```
 *
 * @category Data types
 */
export const appendLog = (): SequentialObject<ReadonlyArray<unknown>, LogOperation, LogResult> =>
  withOperationSchemas({ operations: LogOperation.cases, results: LogResult.cases }, {
    initial: [],
    isQuery: ({ _tag }) => _tag === "Read",
    isTooLate: (state, operation, result) =>
      operation._tag === "Append"
        ? result?._tag === "AppendOk" && result.offset < state.length
        : result?._tag === "ReadOk" &&
          state.slice(operation.from).some((value, index) => encode(value) !== encode(result.values[index])),
    apply: (state, operation) =>
      operation._tag === "Append"
        ? [[...state, operation.value], { _tag: "AppendOk", offset: state.length }]
        : [state, { _tag: "ReadOk", values: state.slice(operation.from) }],
  })
