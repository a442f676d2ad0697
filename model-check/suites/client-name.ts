/**
 * The naming convention for the clients of shipped systems.
 *
 * @module
 */

/** Whether a process is one of the clients `c1`, `c2`, …. */
export const isClient = (process: string): boolean => /^c\d/.test(process)
