/**
 * Shared lane styles for the pages of commit protocols.
 *
 * @module
 */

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
