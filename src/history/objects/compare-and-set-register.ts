/**
 * The specification of a compare-and-set (CAS) register.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import { withRegisters } from "../registers.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link compareAndSetRegister}.
 *
 * @category Data types
 */
export const CompareAndSetOperation = Schema.TaggedUnion({
  Read: {},
  Write: { value: Schema.Unknown },
  /** Writes `value` if the register has the value `expected`. */
  CompareAndSet: { expected: Schema.Unknown, value: Schema.Unknown },
})
/**
 * The type of {@link CompareAndSetOperation}.
 *
 * @category Data types
 */
export type CompareAndSetOperation = typeof CompareAndSetOperation.Type

/**
 * The results of a {@link compareAndSetRegister}.
 *
 * @category Data types
 */
export const CompareAndSetResult = Schema.TaggedUnion({
  ReadOk: { value: Schema.Unknown },
  WriteOk: {},
  /** `written` says whether the register had the expected value. */
  CompareAndSetOk: { written: Schema.Boolean },
})
/**
 * The type of {@link CompareAndSetResult}.
 *
 * @category Data types
 */
export type CompareAndSetResult = typeof CompareAndSetResult.Type

/**
 * The specification of a register with read, write and compare-and-set (CAS).
 *
 * Record a compare-and-set that found another value as `Ok` with `written: false`, not as `Failed`: its result says
 * something about the register.
 *
 * @param initial - the initial value.
 *
 * @example
 * ```ts
 * import { compareAndSetRegister } from "touchstone/oracle"
 *
 * const { apply } = compareAndSetRegister(0)
 * apply(3, { _tag: "CompareAndSet", expected: 3, value: 4 }) // => [4, { _tag: "CompareAndSetOk", written: true }]
 * apply(3, { _tag: "CompareAndSet", expected: 0, value: 4 }) // => [3, { _tag: "CompareAndSetOk", written: false }]
 * ```
 *
 * @category Data types
 */
export const compareAndSetRegister = (
  initial: unknown,
): SequentialObject<unknown, CompareAndSetOperation, CompareAndSetResult> => {
  const object: SequentialObject<unknown, CompareAndSetOperation, CompareAndSetResult> = {
    initial,
    isQuery: ({ _tag }) => _tag === "Read",
    overwrites: ({ _tag }) => _tag === "Write",
    apply: (state, operation) => {
      switch (operation._tag) {
        case "Read":
          return [state, { _tag: "ReadOk", value: state }]
        case "Write":
          return [operation.value, { _tag: "WriteOk" }]
        case "CompareAndSet": {
          const written = encode(state) === encode(operation.expected)
          return [written ? operation.value : state, { _tag: "CompareAndSetOk", written }]
        }
      }
    },
  }
  withOperationSchemas({ operations: CompareAndSetOperation.cases, results: CompareAndSetResult.cases }, object)
  const tags = { read: "Read", write: "Write", compareAndSet: "CompareAndSet" }
  return withRegisters({ ...tags, keys: [], initial: () => initial }, object)
}
