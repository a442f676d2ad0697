/**
 * Fault profiles: the random settings of one walk of a system. Each profile makes one pattern of faults frequent, since
 * a bug that needs a pattern several times is rarely found by an even mix.
 *
 * @module
 */
import type { Random } from "./random.ts"

/** The probabilities with which a walk disturbs the system. */
interface Disturbances {
  /** The probability that a phase partitions off some processes, in one direction or in both. */
  readonly partition: number
  /**
   * The probability that a broadcast misses a recipient, whose message is then lost or delayed. It is applied to each
   * message in turn, until one message of the broadcast has been missed.
   */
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

const PROFILES: ReadonlyArray<Disturbances> = [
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
export interface Profile extends Disturbances {
  /** The probability that a random message is delivered instead of the oldest. */
  readonly reordering: number
  /** The probability that an input is tried before any message delivery. */
  readonly busyInput: number
  /** The probability that an input is tried before a timeout, when no message can be delivered. */
  readonly idleInput: number
  /** The probability that a step ends a fault: a restart, or the healing of a partition. */
  readonly recovery: number
  /**
   * The maximum length of a phase, in steps. A phase is a period in which the partition, if any, stays the same. The
   * same number limits the delay of a message, which for a missed or partitioned one counts from the end of the phase.
   */
  readonly span: number
  /** The number of undisturbed steps at the start. */
  readonly onset: number
  /**
   * The probability that an input has the walk's preferred arguments, for example so that all participants vote the
   * same way.
   */
  readonly habit: number
  /** The seed that determines the preferred arguments, and which inputs are frequent. */
  readonly inputSeed: number
}

/** A random profile. */
export const randomProfile = (random: Random): Profile => ({
  ...random.oneOf(PROFILES),
  reordering: random.oneOf([0.05, 0.5, 1]),
  busyInput: random.oneOf([0.02, 0.06, 0.2]),
  idleInput: random.oneOf([0.3, 0.7, 1]),
  recovery: random.oneOf([0.05, 0.3, 0.9]),
  span: random.oneOf([16, 48, 96, 192]),
  onset: random.below(random.oneOf([8, 16, 32, 64])),
  habit: random.oneOf([0, 0.7, 1]),
  inputSeed: random.seed(),
})
