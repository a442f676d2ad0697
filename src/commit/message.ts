/**
 * The messages that all atomic commitment protocols share.
 *
 * @module
 */
import type { TransactionOutcome } from "./decision.ts"

/** The shared messages, to be spread into each protocol's union. */
export const commitmentMessages = {
  /** Requests a participant's vote. */
  Prepare: {},
  /** The decision is to commit. */
  Commit: {},
  /** The decision is to abort. */
  Abort: {},
  /** Requests the decision. */
  DecisionRequest: {},
} as const

/** The message that announces a decision. */
export const announcement = (
  decision: TransactionOutcome,
) => ({ _tag: decision === "committed" ? "Commit" : "Abort" } as const)
