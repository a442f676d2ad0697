/**
 * The specification of a set.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link setOfValues}.
 *
 * @category Data types
 */
export const SetOperation = Schema.TaggedUnion({
  Add: { value: Schema.Unknown },
  Remove: { value: Schema.Unknown },
  Has: { value: Schema.Unknown },
})
/**
 * The type of {@link SetOperation}.
 *
 * @category Data types
 */
export type SetOperation = typeof SetOperation.Type

/**
 * The results of a {@link setOfValues}.
 *
 * @category Data types
 */
export const SetResult = Schema.TaggedUnion({
  /** Whether it was not in the set before. */
  AddOk: { added: Schema.Boolean },
  /** Whether it was in the set before. */
  RemoveOk: { removed: Schema.Boolean },
  HasOk: { has: Schema.Boolean },
})
/**
 * The type of {@link SetResult}.
 *
 * @category Data types
 */
export type SetResult = typeof SetResult.Type

/**
 * The specification of a set with add, remove and membership test, which starts empty. Each operation touches one
 * value, so each value's history is checked separately. The state is the sorted encodings of the members.
 *
 * @example
 * ```ts
 * import { setOfValues } from "touchstone/oracle"
 *
 * const { apply, initial } = setOfValues()
 * const [state] = apply(initial, { _tag: "Add", value: 1 })
 * apply(state, { _tag: "Add", value: 1 })[1] // => { _tag: "AddOk", added: false }
 * apply(state, { _tag: "Has", value: 1 })[1] // => { _tag: "HasOk", has: true }
 * ```
 *
 * @category Data types
 */
export const setOfValues = (): SequentialObject<ReadonlyArray<string>, SetOperation, SetResult> =>
  withOperationSchemas(
    { operations: SetOperation.cases, results: SetResult.cases },
    {
      initial: [],
      part: ({ value }) => encode(value),
      isQuery: ({ _tag }) => _tag === "Has",
      apply: (state, operation) => {
        const value = encode(operation.value)
        const has = state.includes(value)
        switch (operation._tag) {
          case "Add":
            return [has ? state : [...state, value].toSorted(), { _tag: "AddOk", added: !has }]
          case "Remove":
            return [state.filter((member) => member !== value), { _tag: "RemoveOk", removed: has }]
          case "Has":
            return [state, { _tag: "HasOk", has }]
        }
      },
    },
  )
