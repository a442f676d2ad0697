/**
 * Time slicing: an exploration runs in short slices, between which the caller can report progress or cancel it.
 *
 * A slice ends by throwing {@link Paused}. That can happen before any call of a user's function, since such a call can
 * take arbitrarily long. It can also happen after each *unit* of work, which expands or checks one state or step.
 *
 * The next slice restarts an interrupted unit, and must get the same result. So decision trees keep the paths that they
 * have learned, and the results of direct calls are cached until the unit is done.
 *
 * @module
 */
import { SLICE_WORK } from "./thresholds.ts"

/** Signals the end of a slice. Only the code that started the slice may catch it. */
export class Paused extends Error {}

/**
 * One error object is reused for all pauses, because capturing a stack trace costs more than many calls of a user's
 * function.
 */
const PAUSED = new Paused()

/** Does some work, which it repeats if the time slice ends. A repetition finds the earlier results in the caches. */
export function* resumable<A>(work: () => A): Generator<void, A> {
  for (;; yield) {
    try {
      return work()
    } catch (error) {
      if (!(error instanceof Paused)) throw error
    }
  }
}

/** Two readings of the clock are *quick* if they are less than this many milliseconds apart. */
const QUICK = 0.02
/**
 * After this many quick readings of the clock in a row, most calls of users' functions skip the deadline check. Such
 * calls are so short that reading the clock costs as much as the call.
 */
const QUICK_STREAK = 64
/** When calls are very short, the clock is read less often: this many calls pass between two deadline checks. */
const UNWATCHED = 7

/** The current time slice of one exploration. */
export class Slice {
  /**
   * Identifies the current unit of work, such as the expansion of one state. It is negative if time slicing is off. No
   * unit is ever restarted then.
   */
  unit = -1
  #deadline = Infinity
  /**
   * Counts the progress in this slice: calls of users' functions, and completed units of work. The slice cannot end
   * while the count is 0, so every slice makes progress.
   */
  #done = 0
  #work = 0
  /** When {@link beforeCall} last read the clock. */
  #checkedAt = 0
  /** Counts how many times in a row the clock has advanced by less than `QUICK` milliseconds between readings. */
  #streak = 0
  /** The number of calls that may still skip the deadline check before the clock is read again. */
  #unwatched = 0

  /** Whether `unit` is the current unit of work. A restarted unit keeps its ID. */
  isCurrent(unit: number): boolean {
    return unit === this.unit && unit >= 0
  }

  /** Starts a slice that ends at `deadline`, a `performance.now()` time. */
  begin(deadline: number): void {
    this.#deadline = deadline
    this.#done = this.#streak = this.#unwatched = 0
    if (this.unit < 0) this.unit = 0
  }

  /**
   * Ends the slice as soon as possible, so that the caller can report a finding before another user function runs. Does
   * nothing if the slice has no deadline.
   */
  cut(): void {
    if (this.#deadline < Infinity) this.#deadline = this.#unwatched = 0
  }

  /** Runs `work` with the deadline suspended, so that it is never paused. */
  uninterrupted(work: () => void): void {
    const deadline = this.#deadline
    this.#deadline = Infinity
    try {
      work()
    } finally {
      this.#deadline = deadline
    }
  }

  /** Clears the deadline, so that calls made between slices are never paused. */
  end(): void {
    this.#deadline = Infinity
  }

  /**
   * Call this before each call of a user's function. It ends the slice if the deadline has passed.
   *
   * @throws {@link Paused}
   */
  beforeCall(): void {
    if (this.#done++ === 0 || this.#deadline === Infinity || this.#unwatched-- > 0) return
    const now = performance.now()
    this.#streak = now - this.#checkedAt < QUICK ? this.#streak + 1 : 0
    this.#checkedAt = now
    this.#unwatched = this.#streak >= QUICK_STREAK ? UNWATCHED : 0
    if (now > this.#deadline) throw PAUSED
  }

  /**
   * Call this after each unit of work, such as the expansion of one state. `work` is the unit's cost. The deadline is
   * checked whenever the accumulated cost exceeds `SLICE_WORK`.
   *
   * @throws {@link Paused}; the unit still counts as completed.
   */
  done(work: number): void {
    this.unit++
    this.#done++
    this.#work += work
    if (this.#work > SLICE_WORK) {
      this.#work = 0
      this.#checkDeadline()
    }
  }

  #checkDeadline(): void {
    if (this.#deadline !== Infinity && performance.now() > this.#deadline) throw PAUSED
  }
}
