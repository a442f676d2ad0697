/**
 * The specification of a lock with fencing tokens (Kleppmann, *How to do distributed locking*, 2016).
 *
 * @module
 */
import { Schema } from "effect"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link fencedLock}. `owner` identifies the caller.
 *
 * @category Locks
 */
export const FencedLockOperation = Schema.TaggedUnion({
  /** Waits until the lock is free, and takes it. */
  Lock: { owner: Schema.String },
  Unlock: { owner: Schema.String },
})
/**
 * The type of {@link FencedLockOperation}.
 *
 * @category Locks
 */
export type FencedLockOperation = typeof FencedLockOperation.Type

/**
 * The results of a {@link fencedLock}.
 *
 * @category Locks
 */
export const FencedLockResult = Schema.TaggedUnion({
  /** Tokens increase strictly, possibly with gaps. */
  LockOk: { token: Schema.Int },
  /** `unlocked` says whether the caller held the lock. Omit it if the lock does not report that. */
  UnlockOk: { unlocked: Schema.optionalKey(Schema.Boolean) },
})
/**
 * The type of {@link FencedLockResult}.
 *
 * @category Locks
 */
export type FencedLockResult = typeof FencedLockResult.Type

/**
 * The owner of a {@link fencedLock}, and the highest token issued. For an unknown token, the lowest possible value.
 *
 * @category Locks
 */
export interface FencedLockState {
  readonly owner: string | null
  readonly token: number
}

/**
 * The specification of a lock with fencing tokens: mutual exclusion, and a higher token for each acquisition.
 *
 * @param token - all tokens must be greater than this.
 *
 * @example
 * ```ts
 * import { fencedLock } from "touchstone/oracle"
 *
 * const { initial, step } = fencedLock()
 * step(initial, { _tag: "Lock", owner: "a" }, { result: { _tag: "LockOk", token: 7 } }) // => [{ owner: "a", token: 7 }]
 * step({ owner: null, token: 7 }, { _tag: "Lock", owner: "b" }, { result: { _tag: "LockOk", token: 7 } }) // => []
 * ```
 *
 * @category Locks
 */
export const fencedLock = (
  token = 0,
): NondeterministicObject<FencedLockState, FencedLockOperation, FencedLockResult> =>
  withResultTags(
    { operations: FencedLockOperation.cases, results: FencedLockResult.cases },
    {
      initial: { owner: null, token },
      owned: { by: ({ owner }) => owner, lost: (state) => ({ ...state, owner: null }) },
      step: (state, { _tag, owner }, answer) => {
        if (_tag === "Unlock") {
          const isOwn = state.owner === owner
          if (answer?.result._tag === "UnlockOk" && (answer.result.unlocked ?? isOwn) !== isOwn) return []
          return [isOwn ? { ...state, owner: null } : state]
        }
        if (state.owner !== null) return []
        const given = answer?.result._tag === "LockOk" ? answer.result.token : state.token + 1
        return given > state.token ? [{ owner, token: given }] : []
      },
    },
  )
