/**
 * The specification of a mutex.
 *
 * Correctness depends on the order in which operations took effect, not on the order of responses: the response to an
 * unlock may arrive after another client has acquired the lock.
 *
 * For a lock that expires, see {@link leased}. For one that is released when its owner crashes, record at the crash
 * that another process invokes `Unlock` for that owner, without a result. The lock may then become free at any later
 * time. Never reuse an owner's name.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { withCompactForm } from "../compact-form.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { Answer, NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link mutex}. `owner` identifies the caller: a process, a connection or a token.
 *
 * @category Locks
 */
export const MutexOperation = Schema.TaggedUnion({
  /** Waits until the lock is free, and takes it. */
  Lock: { owner: Schema.String },
  /** Takes it if it is free. */
  TryLock: { owner: Schema.String },
  Unlock: { owner: Schema.String },
})
/**
 * The type of {@link MutexOperation}.
 *
 * @category Locks
 */
export type MutexOperation = typeof MutexOperation.Type

/**
 * The results of a {@link mutex}.
 *
 * @category Locks
 */
export const MutexResult = Schema.TaggedUnion({
  LockOk: {},
  TryLockOk: { locked: Schema.Boolean },
  /** `unlocked` says whether the caller held the lock. Omit it if the lock does not report that. */
  UnlockOk: { unlocked: Schema.optionalKey(Schema.Boolean) },
})
/**
 * The type of {@link MutexResult}.
 *
 * @category Locks
 */
export type MutexResult = typeof MutexResult.Type

/**
 * The owner of a {@link mutex}, and its hold count. The lock starts free.
 *
 * @category Locks
 */
export interface MutexState {
  readonly owner: string | null
  readonly times: number
}

const FREE: MutexState = { owner: null, times: 0 }

/**
 * The specification of a lock with mutual exclusion.
 *
 * @param options - `reentrant`: whether the owner may lock it again, and must then unlock it as many times; false by
 *   default.
 *
 * @example
 * ```ts
 * import { mutex } from "touchstone/oracle"
 *
 * const { initial, step } = mutex()
 * const [taken = initial] = step(initial, { _tag: "Lock", owner: "a" }, { result: { _tag: "LockOk" } })
 * step(taken, { _tag: "Lock", owner: "b" }, { result: { _tag: "LockOk" } }) // => []
 * step(taken, { _tag: "Unlock", owner: "a" }, { result: { _tag: "UnlockOk", unlocked: true } }) // => [{ owner: null, times: 0 }]
 * ```
 *
 * @category Locks
 */
export const mutex = (
  options: { readonly reentrant?: boolean } = {},
): NondeterministicObject<MutexState, MutexOperation, MutexResult> => {
  const { reentrant = false } = knownOptions("mutex", options, ["reentrant"])
  const schemas = { operations: MutexOperation.cases, results: MutexResult.cases }
  const object: ReturnType<typeof mutex> = withResultTags(
    schemas,
    {
      initial: FREE,
      owned: { by: ({ owner }) => owner, lost: () => FREE },
      ...(!reentrant && {
        locked: ({ _tag, owner }: MutexOperation, answer: Answer<MutexResult>) => {
          const isRelease = _tag === "Unlock"
          if (answer === undefined) return { _tag: isRelease ? "Left" : "Asked", owner }
          const { result } = answer
          // The fast path does not handle a result with the wrong tag.
          if (result?._tag !== `${_tag}Ok`) return undefined
          if (result._tag === "UnlockOk" && result.unlocked === undefined) return { _tag: "Left", owner }
          if (result._tag === "UnlockOk") return { _tag: result.unlocked ? "Unlocked" : "NotHeld", owner }
          return { _tag: result._tag === "LockOk" || result.locked ? "Locked" : "Taken", owner }
        },
      }),
      step: (state, operation, answer) => {
        const { owner } = operation
        const isOwn = state.owner === owner
        if (operation._tag === "Unlock") {
          if (answer?.result._tag === "UnlockOk" && (answer.result.unlocked ?? isOwn) !== isOwn) return []
          if (!isOwn) return [state]
          return [state.times > 1 ? { owner, times: state.times - 1 } : FREE]
        }
        const mayLock = state.owner === null || (reentrant && isOwn)
        if (operation._tag === "TryLock" && answer?.result._tag === "TryLockOk" && answer.result.locked !== mayLock) {
          return []
        }
        if (mayLock) return [{ owner, times: state.times + 1 }]
        return operation._tag === "Lock" ? [] : [state]
      },
    },
  )
  const isRejection = (result: MutexResult | undefined): boolean =>
    result?._tag === "TryLockOk" && result.locked === false
  return withCompactForm(() => withOperationSchemas(schemas, { ...object, isRejection }), object)
}
