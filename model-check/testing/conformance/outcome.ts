/**
 * Calls of the implementation under test.
 *
 * @module
 */
import { Effect } from "effect"
import { currentActor } from "../simulation/actor.ts"
import type { Network } from "../simulation/remote/connection.ts"
import { shown } from "../simulation/remote/payload.ts"
import { atPlace } from "../simulation/source-place.ts"
import { isProgrammingError } from "../simulation/warnings.ts"

/**
 * The return type of an implementation's method: a value, a promise, or an Effect that needs no services.
 *
 * @category Options and results
 */
export type Async<A> = A | PromiseLike<A> | Effect.Effect<A, unknown>

/** How a call ended. One that failed may or may not have taken effect. */
export type Outcome<A> =
  | { readonly ok: true; readonly value: A }
  | { readonly ok: false; readonly value?: undefined; readonly error: unknown }

const CALLEE = "the implementation"

/**
 * Calls a method, and waits for its promise or runs its Effect. Fibers switch only where they wait: preempting them
 * after every operation would spend the budget on orders that no other process can observe.
 */
export const attempt = async <A>(call: () => Async<A>): Promise<Outcome<A>> => {
  const network = currentActor()?.environment as Network | undefined
  try {
    const result = await call()
    const value = (Effect.isEffect(result) ? await Effect.runPromise(result) : result) as A
    network?.answered(CALLEE)
    return { ok: true, value }
  } catch (error) {
    // Any other error is a legitimate way to refuse, or the result of a fault.
    network?.answered(CALLEE, isProgrammingError(error) ? { error } : undefined)
    return { ok: false, error }
  }
}

/** `returns 1`, or `throws Error: … at file:line`. */
export const described = (outcome: Outcome<unknown>): string => {
  if (outcome.ok) return outcome.value === undefined ? "returns nothing" : `returns ${shown(outcome.value)}`
  const { error } = outcome
  return `throws ${shown(error)}${error instanceof Error ? atPlace(error.stack) : ""}`
}
