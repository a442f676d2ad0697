/**
 * The exit codes of the command.
 *
 * @module
 */

/** The exit codes. With several configurations, the highest code wins. */
export const ExitStatus = { asExpected: 0, notAsExpected: 1, notCarriedOut: 2 } as const
