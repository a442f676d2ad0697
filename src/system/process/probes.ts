/**
 * Processes that rely on the runtime's failure detector, because no message of their protocol resets their timers.
 *
 * @module
 */
import type { AnyProcess, PeerFailures } from "./process.ts"

/**
 * Makes the runtime probe the peers that a process monitors. A timer that the system's detector governs then fires only
 * after its peer has been silent for the timer's duration.
 */
export const withProbes = <P extends AnyProcess>(process: P, failures: PeerFailures = "crashRecovery"): P => ({
  ...process,
  probedTimers: Object.keys(process.timers).map((timer) => ({ timer, failures })),
})
