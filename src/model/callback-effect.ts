/**
 * Calls a user's function that returns an Effect or a promise.
 *
 * @module
 */
import { Effect, Predicate } from "effect"
import { invalid } from "./validation/definition.ts"
import { show } from "./values/show.ts"

/**
 * Runs the work that a callback returns. A promise cannot be interrupted, so an interruption waits for it: the lock or
 * the backend that it uses must not be released earlier. A rejection is a defect, as in `Effect.promise`.
 *
 * @param name - the callback, for the error if it returns anything else.
 * @param onInterrupt - asks the work to stop, before the wait.
 */
export const callbackEffect = <A, E, R>(
  name: string,
  call: () => Effect.Effect<A, E, R> | PromiseLike<A>,
  onInterrupt?: () => void,
): Effect.Effect<A, E, R> =>
  Effect.uninterruptibleMask((restore): Effect.Effect<any, any, any> => {
    const work = call()
    const stop = Effect.sync(() => onInterrupt?.())
    if (Effect.isEffect(work)) return Effect.onInterrupt(restore(work), () => stop)
    if (!Predicate.isPromiseLike(work)) {
      return Effect.die(invalid(`${name} has returned ${show(work)}; return an Effect or a promise`))
    }
    // A query builder runs its query again whenever it is awaited.
    const promise = Promise.resolve(work)
    const settled = Promise.allSettled([promise])
    const finished = Effect.flatMap(
      Effect.promise(() => promise),
      // An async function that returns an Effect has not done that work yet.
      (result) => Effect.isEffect(result) ? result : Effect.succeed(result),
    )
    return Effect.onInterrupt(restore(finished), () => Effect.andThen(stop, Effect.promise(() => settled)))
  })
