/**
 * Operations and results that exceed the transport's limits. Their client would otherwise retry forever.
 *
 * @module
 */
import type { AnyProcess, Tagged } from "./process.ts"

/**
 * Makes a client receive the result `ResultTooLarge` in a `Response` that the transport cannot carry. An operation that
 * it cannot carry is rejected, even while the client knows no server to send it to.
 */
export const reportingLargeResults = <P extends AnyProcess>(client: P): P => ({
  ...client,
  whenTooLarge: (message: Tagged, reason: string) =>
    message._tag === "Response"
      ? { ...message, result: { _tag: "ResultTooLarge", error: `the operation was executed, but ${reason}` } }
      : message,
  postponedMessage: (input: string, { operation }: { readonly operation: unknown }) =>
    input === "ask" ? { _tag: "Request", view: 0, sequence: 0, operation } : undefined,
})
