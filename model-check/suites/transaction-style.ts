/**
 * The lane styles and the sentences that the pages of commit protocols share.
 *
 * @module
 */
import type { Sentences, StepDetails } from "../suite-definition/protocol-page.ts"
import { countInFlight } from "./step-effects.ts"

/**
 * The lane style of a process, according to its decision.
 *
 * @param isUncertain - whether it has voted yes, and so can no longer decide alone.
 */
export const transactionStyle = (decision: string, isUncertain: boolean): "done" | "undone" | "waits" | "free" => {
  if (decision === "committed") return "done"
  if (decision === "aborted") return "undone"
  return isUncertain ? "waits" : "free"
}

/** The name of the coordinator process. */
export const COORDINATOR = "coordinator"

/** The name of a process in the middle of a sentence. */
export const called = (process: string): string => process === COORDINATOR ? "the coordinator" : process

/** The name of a process at the start of a sentence. */
export const subject = (process: string): string => process === COORDINATOR ? "The coordinator" : process

/** The lane order: the coordinator stands between the first participant and the others. */
export const aroundCoordinator = (
  [coordinator = "", first = "", ...others]: ReadonlyArray<string>,
) => [first, coordinator, ...others]

/** The sentences that are the same in all protocols with one coordinator. */
export const coordinatedWords: Sentences = {
  start: ({ after }) =>
    countInFlight(after, COORDINATOR, ["Prepare"]) > 0
      ? "The coordinator requests all votes." :
      "No vote has been requested yet.",
  Prepare: ({ process }) => `${process} receives the request.`,
  lose: ({ message, process }) => `“${message._tag}” to ${called(process)} is lost.`,
  stop: ({ process }) => `${subject(process)} crashes permanently.`,
}

/** Whether a participant logs the vote that it is given. */
export const isVoteLogged = ({ after, args, process }: StepDetails): boolean =>
  after.state[process].vote === (args["yes"] ? "yes" : "no")
