/**
 * The texts of an execution whose scenario a kit has written. Its user has no `world`, and other options.
 *
 * @module
 */

/** The remedies that replace those for the author of a scenario. */
export interface KitWording {
  /** For real I/O. */
  readonly io: string
  /** For a real connection, which may be that of a database client. */
  readonly socket: string
  /** For waiting for a promise from outside the simulation. */
  readonly wait: string
  /** For executions that differ after the same choices. */
  readonly state: string
  /** Follows a remedy that names an option of a remote. */
  readonly remoteOption: string
  /** For a feature that a client supports only on a connection of its own. */
  readonly connection: string
  /** Whether a timer that neither the user's code nor a package has set is the kit's own, and is not reported. */
  readonly hidesOwnTimers: boolean
  /** Whether the ticks of every `setInterval`, including the user's, are left out of the report. */
  readonly hidesIntervals?: boolean
}
