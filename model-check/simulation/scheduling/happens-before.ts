/**
 * The happens-before order of an execution of isolated processes, and its races.
 *
 * @module
 */

/** The state that a step uses, one bit for each part. Steps with disjoint footprints commute. */
export type Footprint = bigint

/** The footprint of a step that commutes with none. */
export const EVERYTHING: Footprint = -1n

/** A step in the order. Sets of steps have one bit for each position in the execution. */
export interface OrderedStep {
  readonly footprint: Footprint
  /** The steps that happen before it. */
  readonly past: bigint
}

const bit = (position: number): bigint => 1n << BigInt(position)

/** Whether one of some steps is the step at a position, or happens after it. */
export const follows = (steps: ReadonlyArray<OrderedStep>, some: ReadonlyArray<number>, position: number): boolean =>
  some.some((one) => one === position || (steps[one].past & bit(position)) !== 0n)

/**
 * Orders the last step after the others.
 *
 * @param causes - the positions of the steps without which it could not be taken.
 * @returns its past, and the steps that race with it: those that precede it only because of a common footprint.
 */
export const orderLast = (
  steps: ReadonlyArray<OrderedStep>,
  causes: ReadonlyArray<number>,
): { readonly past: bigint; readonly races: ReadonlyArray<number> } => {
  const races: Array<number> = []
  let past = causes.reduce((all, cause) => all | steps[cause].past | bit(cause), 0n)
  // The steps that use one part are totally ordered, so only the latest of them can race.
  let parts = steps.at(-1)!.footprint
  for (let position = steps.length - 2; position >= 0 && parts !== 0n; position--) {
    const step = steps[position]
    if ((step.footprint & parts) === 0n) continue
    parts &= ~step.footprint
    if ((past & bit(position)) === 0n) races.push(position)
    past |= step.past | bit(position)
  }
  return { past, races }
}

/** The steps that can be taken instead of the one at `race`, in an execution in which the last step precedes it. */
export const initialsOfReversal = <Step extends OrderedStep>(steps: ReadonlyArray<Step>, race: number): Array<Step> => {
  const initials: Array<Step> = []
  let reversal = 0n
  for (let position = race + 1; position < steps.length; position++) {
    const step = steps[position]
    if (position < steps.length - 1 && (step.past & bit(race)) !== 0n) continue
    if ((step.past & reversal) === 0n) initials.push(step)
    reversal |= bit(position)
  }
  return initials
}
