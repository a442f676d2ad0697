/**
 * The error of a failed assertion.
 *
 * @module
 */
import { Data, Effect, Inspectable, Result } from "effect"
import { legible } from "../text/string.ts"

/**
 * An assertion on a model, a system or a trace failed. The message has the reason and the trace.
 *
 * @category Errors
 */
export class NotAsExpected extends Data.TaggedError("NotAsExpected")<{ readonly message: string }> {
  constructor({ message }: { readonly message: string }) {
    super({ message: legible(message) })
  }

  /** `node:test` inspects an error, and Effect's default would show the whole trace as one escaped line. */
  override [Inspectable.NodeInspectSymbol](): string {
    return `${this._tag}: ${this.message}`
  }
}

/** Runs an Effect test as a promise, for any test runner. */
export const promised = async <A>(test: Effect.Effect<A, NotAsExpected>): Promise<A> => {
  const found = await Effect.runPromise(Effect.result(test))
  // A plain error, made here: its stack leads to the test, and every runner shows its message as lines.
  if (Result.isFailure(found)) throw new Error(found.failure.message)
  return found.success
}
