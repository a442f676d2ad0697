/**
 * Errors that a shipped protocol catches in a user's callback, such as the `apply` of a replicated object.
 *
 * A deployment must survive them, but a check must not hide them: a service whose operations all fail satisfies most
 * invariants. So the protocol continues with a fallback, and in a model the step also carries the error to the checker.
 *
 * @module
 */
import { abandonIfPromise } from "./user-code.ts"
import { showThrown } from "./values/show.ts"

/** The kinds of {@link CaughtError}, the most serious first. */
export const CAUGHT_KINDS = ["programming-error", "dropped-update", "dropped-input", "exception"] as const

/**
 * An error in one of your callbacks that a shipped protocol has caught and survived.
 *
 * @category Reports
 */
export interface CaughtError {
  /**
   * - `programming-error`: a `TypeError`, a `ReferenceError`, a stack overflow, or an invalid return value. It fails a
   *   check, unless the model is {@link expectingFailures};
   * - `dropped-update`: an operation that is declared read-only returned a changed state, so it failed;
   * - `dropped-input`: a wire of a composed process called an input that its role ignored, so the reply was lost;
   * - `exception`: anything else that was thrown, such as the rejection of an overdraft.
   */
  readonly kind: "programming-error" | "dropped-update" | "dropped-input" | "exception"
  /** The name of the callback, such as `apply`. */
  readonly callback: string
  /** The text of the error. */
  readonly error: string
}

/** A caught error with the value that was thrown, which cannot leave its thread. */
export interface Caught extends CaughtError {
  readonly cause?: unknown
}

/** The outcome of a callback that may reject its request. A check reports one that never succeeds. */
export interface Attempt {
  readonly callback: string
  readonly hasSucceeded: boolean
}

/** The errors and attempts of the running handler, if a model runs it. Handlers are synchronous, so one variable is enough. */
let collected: Array<Caught | Attempt> | undefined

let calls = 0

/** The number of callbacks that the handlers of models have run. A check repeats each step that raises it. */
export const callbackCalls = (): number => calls

/** Runs a handler, and adds the errors that it catches to a list. */
export const collectingCaught = <A>(caught: Array<Caught | Attempt>, handler: () => A): A => {
  const outer = collected
  collected = caught
  try {
    return handler()
  } finally {
    collected = outer
  }
}

/** Attaches an error to the step of the running handler. It has no effect in a deployment. */
export const recordCaught = (caught: Caught): void => {
  collected?.push(caught)
}

/** Like {@link recordCaught}, for an attempt. */
export const recordAttempt = (attempt: Attempt): void => {
  collected?.push(attempt)
}

/**
 * Whether an exception is of the kind `programming-error`. Names are compared too, since a test runner may run the
 * callback in another realm, which has its own classes.
 */
export const isProgrammingError = (thrown: unknown): boolean => {
  const { message, name } = Object(thrown)
  return [TypeError, ReferenceError].some((type) => thrown instanceof type || name === type.name) ||
    (name === "RangeError" && /call stack size/.test(message))
}

/**
 * Calls a user's callback in a handler. The error belongs to the handler's step, so the handler must return `next`.
 *
 * @param callback - its name, for reports.
 * @param call - calls it, and throws a `TypeError` if its return value is invalid.
 * @param fallback - the value with which the protocol continues, given the text of the exception.
 */
export const tryCallback = <A, B>(callback: string, call: () => A, fallback: (error: string) => B): A | B => {
  if (collected !== undefined) calls++
  try {
    return synchronous(callback, call())
  } catch (cause) {
    const error = showThrown(cause)
    collected?.push({ kind: isProgrammingError(cause) ? "programming-error" : "exception", callback, error, cause })
    return fallback(error)
  }
}

/**
 * Passes on the return value of a callback.
 *
 * @throws TypeError if it is a promise.
 */
export const synchronous = <A>(callback: string, returned: A): A => {
  if (abandonIfPromise(returned)) throw new TypeError(`${callback} is async, but a step must be synchronous`)
  return returned
}

/** Describes a caught error in one sentence. */
export const describeCaught = ({ callback, error, kind }: CaughtError): string =>
  kind === "dropped-update" || kind === "dropped-input"
    ? `${callback} ${error}`
    : `${callback} threw, and the protocol continued: ${error}`
