/**
 * Processes that can safely lose their disk, such as a client that only stores its sequence numbers.
 *
 * @module
 */
import type { AnyProcess, StateOf } from "./process.ts"

/** Gives a process its `afterDataLoss` function, which must be idempotent. */
export const survivingDataLoss = <P extends AnyProcess>(
  process: P,
  afterDataLoss: (state: StateOf<P>, time: number) => StateOf<P>,
): P => ({ ...process, afterDataLoss })

/** Declares the `recoveryTicks` of a process without persisted fields. */
export const recoveringWithin = <P extends AnyProcess>(process: P, recoveryTicks: number): P => ({
  ...process,
  recoveryTicks,
})
