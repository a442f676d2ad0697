/**
 * The processes that the faults of a system may hit.
 *
 * @module
 */
import type { Fault, PlannedFault } from "./fault.ts"

/** The faults that take a process down. A paused process keeps its timers, connections and unsent messages. */
export const CRASHES = ["crashStop", "crashRecovery", "replacement"] as const

/** The processes that one of these kinds of fault may hit. */
export const affectedBy = (faults: ReadonlyArray<PlannedFault>, ...kinds: ReadonlyArray<Fault>): ReadonlySet<string> =>
  new Set(faults.flatMap(({ kind, of }) => kinds.includes(kind) ? of : []))
