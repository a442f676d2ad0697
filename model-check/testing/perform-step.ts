/**
 * Performs one step of a model on a real system, and compares what the system returns with the model's next state.
 *
 * @module
 */
import { Effect } from "effect"
import type { Model } from "../../src/model/model.ts"
import type { Trace, TraceStep } from "../../src/model/trace.ts"
import type { Variables } from "../../src/model/variables/variable.ts"
import { NotAsExpected } from "../report/outcome/not-as-expected.ts"
import { traceLines } from "../report/trace/trace.ts"
import { mismatches, observable, type ObservedState } from "./observation.ts"

/**
 * The implementation of each action on a system `S`. Each returns the part of the state that it observed, or `{}`.
 *
 * @category Model-based testing
 */
export type ObservingActions<V extends Variables, A, S> = {
  readonly [action in keyof A]: (
    system: S,
    parameters: A[action],
  ) => ObservedState<V> | PromiseLike<ObservedState<V>> | Effect.Effect<ObservedState<V>, unknown>
}

/**
 * @param trace - gives the trace up to and including this step, for the error message.
 * @throws {@link NotAsExpected} if the system diverges from the model.
 */
export const performStep = async <V extends Variables, A, S>(
  model: Model<V, A>,
  actions: ObservingActions<V, A, S>,
  system: S,
  { action, parameters, state }: TraceStep & { readonly action: string },
  trace: () => Trace,
): Promise<void> => {
  const given = await actions[action as keyof A](system, parameters as A[keyof A])
  const seen = Effect.isEffect(given) ? await Effect.runPromise(given as Effect.Effect<ObservedState<V>>) : given
  const lines = [...mismatches(observable(model), state, seen)]
  if (lines.length === 0) return
  throw new NotAsExpected({
    message: [`${model.name}: the system diverges from the model`, ...traceLines(model, trace()), ...lines].join(
      "\n  ",
    ),
  })
}
