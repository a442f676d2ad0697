/**
 * The errors with which a check fails.
 *
 * @module
 */
import { Data, Runtime } from "effect"
import type { ModelError } from "../../../src/model/errors.ts"
import { UnsupportedRuntime } from "../../../src/model/validation/runtime-support.ts"
import { show } from "../../../src/model/values/show.ts"
import { CheckpointFailed } from "../../engine/checkpoint/checkpoint-failed.ts"
import { ClusterFailed } from "../../engine/cluster/runners.ts"
import type { Report } from "../../engine/report.ts"
import { ExitStatus } from "./exit-status.ts"

/**
 * The memory limit is too small to start a search.
 *
 * @category Errors
 */
export class MemoryTooSmall extends Data.TaggedError("MemoryTooSmall")<{
  /** The limit, in bytes. */
  readonly memory: number
  /** The bytes that the process already uses, plus the minimum that a search needs. */
  readonly needed: number
  /** Whether the limit is the default: the process's current usage plus 90% of free memory. */
  readonly isGuessed?: boolean
}> {
  override get message(): string {
    const [memory, needed] = [this.memory, this.needed].map((bytes) => `${Math.ceil(bytes / 2 ** 20)} MiB`)
    return this.isGuessed === true
      ? `not enough free memory: the process can use ${memory} but needs at least ${needed}; ` +
        "if more is available, set the limit with --memory or the memory option"
      : `a memory limit of ${memory} is too small: allow at least ${needed}`
  }
}

/**
 * The `onProgress` callback of a check threw.
 *
 * @category Errors
 */
export class ProgressThrew extends Data.TaggedError("ProgressThrew")<{ readonly cause: unknown }> {
  override get message(): string {
    return `onProgress threw: ${this.cause instanceof Error ? this.cause.message : show(this.cause)}`
  }
}

/**
 * A check failed to finish. `Effect.catchReason` matches the `reason` by its tag, and `report` holds the partial
 * results.
 *
 * @example
 * ```ts
 * import { Schema } from "effect"
 * import { check, range, variables } from "touchstone"
 * import { Effect } from "effect"
 *
 * const { action, model } = variables({ n: Schema.Literals(range(0, 2)) })
 * const counter = model({ name: "counter", initial: { n: 0 }, actions: { increment: action((s) => ({ n: s.n + 1 })) } })
 *
 * const wrong = check(counter).pipe(
 *   Effect.map(({ verdict }) => verdict as string),
 *   Effect.catchReason("CheckFailed", "ValueOutsideDomain", ({ value, variable }) => Effect.succeed(`${variable} = ${value}`)),
 * )
 * Effect.runSync(wrong) // => "n = 3"
 * ```
 *
 * @category Errors
 */
export class CheckFailed extends Data.TaggedError("CheckFailed")<{
  readonly reason: ModelError | MemoryTooSmall | ProgressThrew | CheckpointFailed | ClusterFailed | UnsupportedRuntime
  readonly report: Report
}> {
  /** Under `runMain`, the program exits with the same code as `touchstone check`. */
  override get [Runtime.errorExitCode](): number {
    return ExitStatus.notCarriedOut
  }

  override get message(): string {
    return this.reason.message
  }
}
