/**
 * The error type for user errors on the command line.
 *
 * @module
 */
import { Data } from "effect"

/** The command cannot be carried out. The message says what is wrong and how to fix it. */
export class UsageError extends Data.TaggedError("Refused")<{ readonly message: string }> {
  constructor(message: string) {
    super({ message })
  }
}
