/**
 * The specification of a grow-only set that is read as a whole, as in Jepsen's set tests.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import type { NondeterministicObject } from "../sequential-object.ts"
import { growOnlySets } from "../set-linearizability.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link growOnlySet}.
 *
 * @category Data types
 */
export const GrowOnlySetOperation = Schema.TaggedUnion({ Add: { value: Schema.Unknown }, Read: {} })
/**
 * The type of {@link GrowOnlySetOperation}.
 *
 * @category Data types
 */
export type GrowOnlySetOperation = typeof GrowOnlySetOperation.Type

/**
 * The results of a {@link growOnlySet}.
 *
 * @category Data types
 */
export const GrowOnlySetResult = Schema.TaggedUnion({
  AddOk: {},
  /** All members, in any order. */
  ReadOk: { values: Schema.Array(Schema.Unknown) },
})
/**
 * The type of {@link GrowOnlySetResult}.
 *
 * @category Data types
 */
export type GrowOnlySetResult = typeof GrowOnlySetResult.Type

/** The sorted, distinct encodings of the values. */
const encodings = (values: ReadonlyArray<unknown>): ReadonlyArray<string> =>
  [...new Set(values.map((value) => encode(value)))].toSorted()

/**
 * The specification of a grow-only set (G-Set) that starts empty, as in Jepsen's set tests. Its state is the sorted
 * encodings of its members.
 *
 * @example
 * ```ts
 * import { growOnlySet } from "touchstone/oracle"
 *
 * const { initial, step } = growOnlySet()
 * const [state = initial] = step(initial, { _tag: "Add", value: 1 }, undefined)
 * step(state, { _tag: "Read" }, { result: { _tag: "ReadOk", values: [1] } }).length // => 1
 * step(state, { _tag: "Read" }, { result: { _tag: "ReadOk", values: [] } }).length // => 0
 * ```
 *
 * @category Data types
 */
export const growOnlySet = (): NondeterministicObject<
  ReadonlyArray<string>,
  GrowOnlySetOperation,
  GrowOnlySetResult
> => {
  const object: ReturnType<typeof growOnlySet> = withResultTags({
    operations: GrowOnlySetOperation.cases,
    results: GrowOnlySetResult.cases,
  }, {
    initial: [],
    isQuery: ({ _tag }) => _tag === "Read",
    step: (state, operation, answer) => {
      if (operation._tag === "Add") {
        const value = encode(operation.value)
        return [state.includes(value) ? state : [...state, value].toSorted()]
      }
      const isSeen = answer?.result._tag !== "ReadOk" || encode(encodings(answer.result.values)) === encode(state)
      return isSeen ? [state] : []
    },
  })
  growOnlySets.add(object)
  return object
}
