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
 */
export const callbackEffect = <A, E, R>(
  name: string,
  call: () => Effect.Effect<A, E, R> | PromiseLike<A>,
): Effect.Effect<A, E, R> =>
  Effect.uninterruptibleMask((restore): Effect.Effect<any, any, any> => {
    const work = call()
    if (Effect.isEffect(work)) return restore(work)
    if (!Predicate.isPromiseLike(work)) {
      return Effect.die(invalid(`${name} has returned ${show(work)}; return an Effect or a promise`))
    }
    // An async function that returns an Effect has not done that work yet.
    return Effect.flatMap(
      Effect.promise(() => work),
      (result) => Effect.isEffect(result) ? restore(result) : Effect.succeed(result),
    )
  })
