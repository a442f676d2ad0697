/**
 * The interface of schedulers, which choose the steps of a walk one at a time.
 *
 * @module
 */

/** A state in which a scheduler chooses the next step. Its vector starts at `words[base]`. */
export interface ChoicePoint {
  /** The action instances that may be enabled. */
  readonly open: Int32Array
  readonly words: Int32Array
  readonly base: number
  /** 53 bits of the fingerprint of the state. */
  readonly fingerprint: number
  /** The hash of an action instance's name and arguments. It is the same for all walkers of a model. */
  readonly hashOf: (instance: number) => number
  /** Whether the walk may take an action instance. */
  readonly isEnabled: (instance: number) => boolean
  /** Whether an action instance is enabled and changes the state. */
  readonly changes: (instance: number) => boolean
  /** Whether the step of an enabled action instance is a fault. */
  readonly isFault: (instance: number) => boolean
}

/** A scheduler returns this to end the walk. The last state is then checked for deadlock. */
export const NO_STEP = -1

/** Chooses the next action instance of a walk, or {@link NO_STEP}. */
export type Scheduler = (point: ChoicePoint) => number
