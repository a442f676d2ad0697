/**
 * Trace events: what a real system logged about a step or a state. Anything that an event omits is unconstrained.
 *
 * @module
 */

type Values = { readonly [name: string]: unknown }

/**
 * A logical clock: a Lamport timestamp, or a vector clock with the number of known events of each process.
 *
 * @category Trace validation
 */
export type LogicalClock = number | bigint | { readonly [process: string]: number }

/**
 * One event of a logged trace. All fields are optional, and anything omitted is unconstrained.
 *
 * @category Trace validation
 */
export interface TraceEvent {
  /** The action that was taken. If it is absent or `null`, the event only observes the state. */
  readonly action?: string | null
  /** The known arguments of the action. Objects may be partial. */
  readonly parameters?: Values
  /** The known part of the state after the step: any of the variables, keys of a record, or fields of a value. */
  readonly state?: Values
  /** The IDs of the messages sent in this step. Across logs, the step precedes their receipt. */
  readonly sends?: ReadonlyArray<string>
  /** The IDs of the messages received in this step. */
  readonly receives?: ReadonlyArray<string>
  /** The machine's logical clock, if it has one. Vector clocks order events across logs. */
  readonly clock?: LogicalClock
  /** The wall-clock time, for human readers. It is not used for ordering. */
  readonly time?: unknown
  /**
   * The reading of the process's local clock, in ticks of the model. A trace that uses it must log it for every step
   * except crashes, and must log the start of each process: `{ action: "begin", parameters: { process: "s1" }, ticks:
   * 170 }`.
   */
  readonly ticks?: number
  /** Whether the received message had arrived earlier, and was queued until the process could handle it. */
  readonly waited?: boolean
}
