/**
 * The lane style that the pages of orchestrated sagas share.
 *
 * @module
 */
import type { LaneStatus } from "../../suite-definition/narration.ts"

/** The lane style of an orchestrator in this phase. */
export const phaseStyle = (phase: string): LaneStatus => {
  if (phase === "done" || phase === "undone") return phase
  return phase === "idle" ? "free" : "waits"
}
