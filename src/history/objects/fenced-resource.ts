/**
 * The specification of a resource that checks fencing tokens, and so stays safe even if the lock fails.
 *
 * @module
 */
import { Schema } from "effect"
import { withCompactForm } from "../compact-form.ts"
import type { GuardedObject } from "../guarded-object.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link fencedResource}.
 *
 * @category Locks
 */
export const FencedResourceOperation = Schema.TaggedUnion({
  /** Accesses the resource with the token that came with the lock. */
  Access: { token: Schema.Int },
})
/**
 * The type of {@link FencedResourceOperation}.
 *
 * @category Locks
 */
export type FencedResourceOperation = typeof FencedResourceOperation.Type

/**
 * The results of a {@link fencedResource}.
 *
 * @category Locks
 */
export const FencedResourceResult = Schema.TaggedUnion({
  AccessOk: { accepted: Schema.Boolean },
})
/**
 * The type of {@link FencedResourceResult}.
 *
 * @category Locks
 */
export type FencedResourceResult = typeof FencedResourceResult.Type

/**
 * The specification of a resource that rejects stale fencing tokens (Kleppmann, *How to do distributed locking*, 2016).
 * Its state is the highest token that it has seen.
 *
 * @example
 * ```ts
 * import { fencedResource } from "touchstone/oracle"
 *
 * const { apply, initial } = fencedResource()
 * const [state] = apply(initial, { _tag: "Access", token: 34 })
 * apply(state, { _tag: "Access", token: 33 }) // => [34, { _tag: "AccessOk", accepted: false }]
 * ```
 *
 * @category Locks
 */
export const fencedResource = (): SequentialObject<number, FencedResourceOperation, FencedResourceResult> => {
  const schemas = { operations: FencedResourceOperation.cases, results: FencedResourceResult.cases }
  const object: ReturnType<typeof fencedResource> = {
    initial: -Infinity,
    apply: (greatest, { token }) => [Math.max(greatest, token), { _tag: "AccessOk", accepted: token >= greatest }],
  }
  // Only the compact form has the hints, since they may be wrong for a copy with another `apply`.
  const withHints = (): typeof object & Pick<GuardedObject, "isRejection"> => ({
    ...object,
    isTooLate: (greatest: number, { token }: FencedResourceOperation, result: FencedResourceResult) =>
      result?.accepted === true && token < greatest,
    isRejection: (result: FencedResourceResult) => result?.accepted === false,
  })
  return withCompactForm(() => withOperationSchemas(schemas, withHints()), withOperationSchemas(schemas, object))
}
