/**
 * Runs a check as a stream of progress updates.
 *
 * @module
 */
import { Effect, Option, Stream } from "effect"
import { rejectingAwait } from "../../src/model/awaitable.ts"
import type { AnyModel, PlainStateOf } from "../../src/model/model.ts"
import type { Progress, Report } from "../engine/report.ts"
import type { CheckFailed } from "../report/outcome/check-failed.ts"
import { type CheckOptions, WholeCheck } from "./check.ts"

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
  rejectingAwait(
    Stream.suspend(() => {
      const whole = new WholeCheck(model, options)
      const next = Effect.map(whole.step(), (report) => {
        const element = report as Report<PlainStateOf<M>> | undefined ?? whole.progress
        return [
          element === undefined ? [] : [element],
          report === undefined ? Option.some(undefined) : Option.none(),
        ] as const
      })
      return Stream.paginate(undefined, () => next).pipe(Stream.ensuring(whole.end()))
    }),
    "await cannot run checkStream(…), which is a Stream; await check(…), or iterate over Stream.toAsyncIterable(…)",
  )
