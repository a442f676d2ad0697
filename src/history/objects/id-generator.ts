/**
 * The specification of a generator of unique IDs.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of an {@link idGenerator}.
 *
 * @category Data types
 */
export const IdGeneratorOperation = Schema.TaggedUnion({ Generate: {} })
/**
 * The type of {@link IdGeneratorOperation}.
 *
 * @category Data types
 */
export type IdGeneratorOperation = typeof IdGeneratorOperation.Type

/**
 * The results of an {@link idGenerator}.
 *
 * @category Data types
 */
export const IdGeneratorResult = Schema.TaggedUnion({ GenerateOk: { id: Schema.Unknown } })
/**
 * The type of {@link IdGeneratorResult}.
 *
 * @category Data types
 */
export type IdGeneratorResult = typeof IdGeneratorResult.Type

/**
 * The specification of a generator that never returns an ID twice. IDs may be any values, in any order. The state is the
 * sorted encodings of those that were returned.
 *
 * @example
 * ```ts
 * import { idGenerator } from "touchstone/oracle"
 *
 * const { initial, step } = idGenerator()
 * const answer = { result: { _tag: "GenerateOk", id: 7 } } as const
 * const [state = initial] = step(initial, { _tag: "Generate" }, answer)
 * step(state, { _tag: "Generate" }, answer) // => []
 * ```
 *
 * @category Data types
 */
export const idGenerator = (): NondeterministicObject<ReadonlyArray<string>, IdGeneratorOperation, IdGeneratorResult> =>
  withResultTags<ReadonlyArray<string>, IdGeneratorOperation, IdGeneratorResult>({
    operations: IdGeneratorOperation.cases,
    results: IdGeneratorResult.cases,
  }, {
    initial: [],
    step: (ids, _, answer) => {
      // An ID that nobody received may as well be a new one.
      if (answer === undefined) return [ids]
      const id = encode(answer.result.id)
      return ids.includes(id) ? [] : [[...ids, id].toSorted()]
    },
  })
