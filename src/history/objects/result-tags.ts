/**
 * Matches results to operations by tag: the result of `Lock` must be `LockOk`.
 *
 * @module
 */
import { type OperationSchemas, withOperationSchemas } from "../operation-schemas.ts"
import type { NondeterministicObject } from "../sequential-object.ts"

interface Tagged {
  readonly _tag: string
}

/**
 * Wraps an object so that a result with the wrong tag is impossible. A deterministic object does not need this, because
 * its results are compared as a whole.
 */
export const withResultTags = <S, Operation extends Tagged, Result extends Tagged>(
  schemas: OperationSchemas,
  object: NondeterministicObject<NoInfer<S>, Operation, Result>,
): NondeterministicObject<S, Operation, Result> =>
  withOperationSchemas(schemas, {
    ...object,
    step: (state, operation, answer, during) =>
      answer === undefined || answer.result?._tag === `${operation._tag}Ok`
        ? object.step(state, operation, answer, during)
        : [],
  })
