/**
 * The clock model that trace validation needs for traces with logged clock readings.
 *
 * @module
 */

import type { AnyState } from "./actions/action.ts"

/** An inclusive range. */
interface Bounds {
  readonly min: number
  readonly max: number
}

/**
 * How the clocks of a model may run during trace validation, where time advances only with the logged readings.
 *
 * @category Time
 */
export interface LoggedClocks {
  /** Whether processes read their clocks, in addition to setting timers. */
  readonly areRead: boolean
  /** The number of local ticks per tick of real time. */
  readonly rate: Bounds
  /** The maximum clock skew, in ticks. */
  readonly skew: number
  /** The message delay in ticks of real time, if it is bounded. */
  readonly delay: Bounds | undefined
  /** Whether an unlogged partition, or an unlogged pause of the receiver, can delay a message further. */
  readonly mayHoldUp: boolean
  /** Whether messages from one process to another are never delayed further, although others may be. */
  readonly isTimely?: (from: string, to: string) => boolean
  /** The variable that holds each process's clock reading. */
  readonly variable: string
  /** The process that takes a step, if these arguments determine it. */
  readonly processOf: (action: string, parameters: { readonly [name: string]: unknown }) => string | undefined
  /** Whether this action starts a process that was not running before. */
  readonly isStart: (action: string) => boolean
  /** Describes what a process should have done before its clock reached the current reading, if anything. */
  readonly missed: (state: AnyState, process: string) => string | undefined
}
