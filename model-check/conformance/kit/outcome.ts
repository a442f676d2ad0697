/**
 * Calls of the implementation under test.
 *
 * @module
 */
import { Effect } from "effect"
import { currentActor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import { isError } from "../../simulation/base/reflection.ts"
import { atPlace } from "../../simulation/base/source-place.ts"
import type { Network } from "../../simulation/remote/connection.ts"
import { isProgrammingError } from "../../simulation/reporting/warnings.ts"
import { currentLog } from "./incidents.ts"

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

/** Redis has no error codes. These messages are about a malformed command or Lua script. */
const REDIS_MALFORMED =
  /^ERR (syntax error|wrong number of arguments|unknown command|Error compiling script|.*nonexistent global variable)/

/** A script may also fail on purpose, and a key of the wrong type may be the user's data. */
const REDIS_SUSPECT = /^(ERR .*user_script:\d|WRONGTYPE )/

/** The SQLSTATEs of a syntax error, and of an undefined column, table or function. */
const SQL_MALFORMED: ReadonlySet<unknown> = new Set(["42601", "42703", "42P01", "42883"])

/** Whether a server has rejected the text of a script, command or statement. No method refuses in that way. */
export const isMalformed = (error: unknown): boolean =>
  isError(error) && (REDIS_MALFORMED.test(error.message) || SQL_MALFORMED.has(Reflect.get(error, "code")))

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
    currentLog().errors.push(error)
    const outcome = { ok: false, error } as const
    if (isMalformed(error) || (isError(error) && REDIS_SUSPECT.test(error.message))) {
      network?.warn({ kind: "programmingError", target: CALLEE, message: `${CALLEE} ${described(outcome)}`, error })
    }
    return outcome
  }
}

/** `returns 1`, or `throws Error: … at file:line`. */
export const described = (outcome: Outcome<unknown>): string => {
  if (outcome.ok) return outcome.value === undefined ? "returns nothing" : `returns ${shown(outcome.value)}`
  const { error } = outcome
  return `throws ${shown(error)}${error instanceof Error ? atPlace(error.stack) : ""}`
}
