/**
 * Results that exceed the transport's limit. Without a substitute, their client would retry forever.
 *
 * @module
 */
import type { AnyProcess, Tagged } from "./process.ts"

/** Makes a client receive the result `ResultTooLarge` in a `Response` that the transport cannot carry. */
export const reportingLargeResults = <P extends AnyProcess>(client: P): P => ({
  ...client,
  whenTooLarge: (message: Tagged, reason: string) =>
    message._tag === "Response"
      ? { ...message, result: { _tag: "ResultTooLarge", error: `the operation was executed, but ${reason}` } }
      : message,
})
