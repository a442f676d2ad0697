/**
 * The messages of three-phase commit.
 *
 * @module
 */
import { Schema } from "effect"
import { commitmentMessages } from "../message.ts"

/**
 * The messages of three-phase commit.
 *
 * @category Three-phase commit
 */
export const ThreePhaseCommitMessage = Schema.TaggedUnion({
  ...commitmentMessages,
  /** The participant has prepared, and can commit. */
  Yes: {},
  /** The participant has aborted. */
  No: {},
  /** All have voted yes. */
  PreCommit: {},
  /** A backup that is not pre-committed moves the others back to the uncertain state. */
  FallBack: {},
  /** A participant acknowledges `PreCommit` or `FallBack`. */
  Ack: {},
  /** All of the receiver's predecessors have failed, so it must lead. */
  TakeOver: {},
})
