/**
 * The messages of presumed abort.
 *
 * @module
 */
import { Schema } from "effect"
import { commitmentMessages } from "../message.ts"

/**
 * The messages of presumed abort.
 *
 * @category Presumed abort
 */
export const PresumedAbortMessage = Schema.TaggedUnion({
  ...commitmentMessages,
  /** The participant has prepared, and can commit. */
  Yes: {},
  /** The participant has aborted, or does not know the transaction. */
  No: {},
  /** A participant has made no changes, and leaves the protocol. */
  ReadOnly: {},
  /** A participant has committed, and will not request the decision. */
  Ack: {},
})
