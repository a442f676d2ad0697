/**
 * A fault mix holds the random settings for one walk of a system. Each mix makes one pattern of faults
 * frequent. Some bugs need the same pattern several times, which equal rates of all faults rarely produce.
 *
 * @module
 */
import type { Random } from "./random.ts"

/** The probabilities with which a walk disturbs the system. */
interface Disturbances {
  /** The probability that a phase of the walk has a network partition, which may be one-way. */
  readonly partition: number
  /** The probability that a message of a broadcast is lost or delayed. This hits at most one message per broadcast. */
  readonly miss: number
  /** The probability that a message is delayed for many steps. */
  readonly delay: number
  /** The probability that a process crashes just after its step. */
  readonly crash: number
  /** The probability that a step is one of the model's faults. */
  readonly fault: number
  /** The probability that a random timer fires early. */
  readonly earlyTimeout: number
}

const MILD: Disturbances = { partition: 0.1, miss: 0, delay: 0.01, crash: 0, fault: 0.03, earlyTimeout: 0.005 }

const PATTERNS: ReadonlyArray<Disturbances> = [
  { ...MILD, partition: 0, earlyTimeout: 0 },
  { ...MILD, miss: 0.4, earlyTimeout: 0.04 },
  { ...MILD, crash: 0.1, delay: 0.1, earlyTimeout: 0.02 },
  { ...MILD, delay: 0.35, earlyTimeout: 0.04 },
  { ...MILD, partition: 0.9 },
  { ...MILD, fault: 0.3 },
  { ...MILD, partition: 0.7, delay: 0.3, earlyTimeout: 0.12 },
  { partition: 0.6, miss: 0.1, delay: 0.1, crash: 0.02, fault: 0.1, earlyTimeout: 0.03 },
]

/** The settings of a walk. */
export interface FaultMix extends Disturbances {
  /** The probability that a random message is delivered instead of the oldest. */
  readonly reordering: number
  /** The probability that an input is tried before any message delivery. */
  readonly busyInput: number
  /** The probability that an input is tried before a timeout, when no message can be delivered. */
  readonly idleInput: number
  /** The probability that a step ends a fault: a restart, or the healing of a partition. */
  readonly recovery: number
  /**
   * The maximum length of a phase and of a message delay, in steps. A phase is a period in which the network partition
   * stays the same. If a partition or a faulty broadcast blocks a message, its delay starts at the end of the phase.
   */
  readonly span: number
  /** The number of undisturbed steps at the start. */
  readonly onset: number
  /**
   * Each walk prefers certain arguments for an input, for example so that all participants vote the same way. This is
   * the probability that an input uses them.
   */
  readonly habit: number
  /** The seed that determines the preferred arguments, and which inputs are frequent. */
  readonly inputSeed: number
}

/** A random mix. */
export const randomFaultMix = (random: Random): FaultMix => ({
  ...random.oneOf(PATTERNS),
  reordering: random.oneOf([0.05, 0.5, 1]),
  busyInput: random.oneOf([0.02, 0.06, 0.2]),
  idleInput: random.oneOf([0.3, 0.7, 1]),
  recovery: random.oneOf([0.05, 0.3, 0.9]),
  span: random.oneOf([16, 48, 96, 192]),
  onset: random.below(random.oneOf([8, 16, 32, 64])),
  habit: random.oneOf([0, 0.7, 1]),
  inputSeed: random.seed(),
})
