/**
 * The specification of a counting semaphore.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of a {@link countingSemaphore}.
 *
 * @category Locks
 */
export const SemaphoreOperation = Schema.TaggedUnion({
  /** Blocks until the permits are available, and takes them. */
  Acquire: { permits: Schema.Int },
  /** Takes the permits if they are available. */
  TryAcquire: { permits: Schema.Int },
  /** Returns permits. */
  Release: { permits: Schema.Int },
})
/**
 * The type of {@link SemaphoreOperation}.
 *
 * @category Locks
 */
export type SemaphoreOperation = typeof SemaphoreOperation.Type

/**
 * The results of a {@link countingSemaphore}.
 *
 * @category Locks
 */
export const SemaphoreResult = Schema.TaggedUnion({
  AcquireOk: {},
  TryAcquireOk: { acquired: Schema.Boolean },
  ReleaseOk: {},
})
/**
 * The type of {@link SemaphoreResult}.
 *
 * @category Locks
 */
export type SemaphoreResult = typeof SemaphoreResult.Type

/**
 * The specification of a counting semaphore. Its state is the number of free permits; releasing more than were acquired
 * is a violation.
 *
 * @param permits - the total number of permits.
 *
 * @example
 * ```ts
 * import { countingSemaphore } from "touchstone/oracle"
 *
 * const { step } = countingSemaphore(2)
 * step(1, { _tag: "Acquire", permits: 1 }, { result: { _tag: "AcquireOk" } }) // => [0]
 * step(0, { _tag: "Acquire", permits: 1 }, { result: { _tag: "AcquireOk" } }) // => []
 * ```
 *
 * @category Locks
 */
export const countingSemaphore = (
  permits: number,
): NondeterministicObject<number, SemaphoreOperation, SemaphoreResult> =>
  withResultTags(
    { operations: SemaphoreOperation.cases, results: SemaphoreResult.cases },
    {
      initial: wholeNumber("permits", permits),
      step: (left, operation, answer) => {
        if (operation._tag === "Release") {
          return left + operation.permits <= permits ? [left + operation.permits] : []
        }
        const enough = left >= operation.permits
        if (
          operation._tag === "TryAcquire" && answer?.result._tag === "TryAcquireOk" && answer.result.acquired !== enough
        ) {
          return []
        }
        if (enough) return [left - operation.permits]
        return operation._tag === "Acquire" ? [] : [left]
      },
    },
  )
