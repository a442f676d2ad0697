/**
 * When the application may end a transaction at a process, and how the process responds afterwards. No model has these
 * responses, so a test compares them with those of a process that has finished the transaction and kept it.
 *
 * @module
 */
import type { Ending } from "../system/process/process.ts"
import type { TransactionOutcome } from "./decision.ts"
import { announcement } from "./message.ts"

/** The reason why a prepared participant must keep its transaction. */
export const IS_UNCERTAIN = "has voted yes, and does not know the outcome yet"

/** The reason why a coordinator must keep its transaction. */
export const IS_UNDECIDED = "has not decided yet"

/** A peer may have missed the announcement, and would stay prepared forever without a response. */
const tellOutcome: Ending["respond"] = (outcome, { _tag }) =>
  _tag === "DecisionRequest" && outcome !== "" ? announcement(outcome as TransactionOutcome) : undefined

/** For a participant with a `vote` and a `decision`. If it ends before it votes, it has aborted. */
export const participantEnding: Ending = {
  unfinished: ({ decision, vote }) => vote === "yes" && decision === "none" ? IS_UNCERTAIN : undefined,
  outcome: ({ decision }) => decision === "committed" ? "committed" : "aborted",
  respond: tellOutcome,
}

/** For the coordinator of two-phase commit. */
export const coordinatorEnding: Ending = {
  unfinished: ({ aborted, committed }) => committed || aborted ? undefined : IS_UNDECIDED,
  outcome: ({ committed }) => committed ? "committed" : "aborted",
  respond: tellOutcome,
}
