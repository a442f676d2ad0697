/**
 * Waits for a call with a timeout.
 *
 * @module
 */
import { setTimeout } from "node:timers/promises"

/** The status of a call after at most `milliseconds`. If it is still `open`, its later outcome is ignored. */
export const statusWithin = (milliseconds: number, call: Promise<unknown>): Promise<"done" | "failed" | "open"> =>
  Promise.race([
    call.then(() => "done" as const, () => "failed" as const),
    setTimeout(milliseconds, "open" as const, { ref: false }),
  ])
