/**
 * Runs a check as a stream of progress updates.
 *
 * @module
 */
import { Effect, Option, Stream } from "effect"
import type { AnyModel, PlainStateOf } from "../../src/model/model.ts"
import type { Progress, Report } from "../engine/report.ts"
import type { CheckFailed } from "../report/outcome/check-failed.ts"
import { type CheckOptions, startCheck } from "./check.ts"

/**
 * Checks a model as {@link check} does, and emits the progress after each time slice. The last element is the report,
 * and is the only one with a `verdict`. Closing the stream cancels the check.
 *
 * @param options - the options of `check`, except `onProgress`.
 *
 * @example
 * ```ts
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { checkStream } from "touchstone"
 * import { Effect, Stream } from "effect"
 *
 * const seen = await Effect.runPromise(Stream.runCollect(checkStream(TwoPhase({ rms: 3 }))))
 * seen.at(-1)?.distinct // => 288
 * ```
 *
 * @category Checking
 */
export const checkStream = <M extends AnyModel>(
  model: M,
  options: Omit<CheckOptions, "onProgress"> = {},
): Stream.Stream<Progress | Report<PlainStateOf<M>>, CheckFailed> =>
  Stream.unwrap(
    Effect.map(startCheck(model, options), ({ advance, conclude, end, search }) =>
      Stream.paginate(undefined, () =>
        Effect.gen(function*() {
          const isOver = yield* advance
          const element = isOver ? (yield* conclude) as Report<PlainStateOf<M>> : search.progress()
          return [[element], isOver ? Option.none() : Option.some(undefined)] as const
        })).pipe(Stream.ensuring(end))),
  )
