/**
 * Calls that arrive out of order. A proxy tracks one call per caller, but a caller that has restarted or timed out
 * makes its next call while the previous one may still be in flight.
 *
 * @module
 */

type Identified = { readonly id: number }

/** Whether a later call of the same caller is outstanding. Replacing that call would leave it without an outcome. */
export const isOvertaken = (call: Identified, outstanding: Identified | undefined): boolean =>
  outstanding !== undefined && call.id < outstanding.id
