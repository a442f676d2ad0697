/**
 * Orphans: actors whose code runs after their simulation has ended, because they waited for something outside it.
 * Their I/O must still be refused, and their errors must not reach the test runner.
 *
 * @module
 */

let areExpected = false

/** Notes that something outside may wake an actor later. */
export const expectOrphans = (): void => void (areExpected = true)

/** Whether orphans were announced since the last call. */
export const takeOrphans = (): boolean => {
  const result = areExpected
  areExpected = false
  return result
}
